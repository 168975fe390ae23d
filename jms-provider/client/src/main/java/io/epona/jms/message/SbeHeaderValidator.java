package io.epona.jms.message;

import io.epona.protocol.wire.MessageHeaderDecoder;
import jakarta.jms.JMSException;

/** Validates the SBE header of a message or of a group of values. */
final class SbeHeaderValidator {
    private SbeHeaderValidator() {}

    /** Accepts version 1 of the template and all later ones, since a block may only grow. */
    static void require(MessageHeaderDecoder header, int templateId, int minBlockLength) throws JMSException {
        if (header.schemaId() != MessageHeaderDecoder.SCHEMA_ID
                || header.templateId() != templateId
                || header.blockLength() < minBlockLength) {
            throw MessageExceptionFactory.malformed("unexpected SBE header: schema=" + header.schemaId()
                    + " template=" + header.templateId() + " expectedTemplate=" + templateId + " blockLength="
                    + header.blockLength());
        }
    }
}
