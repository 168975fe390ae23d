package io.epona.jms.message;

import io.epona.protocol.wire.MessageHeaderDecoder;
import jakarta.jms.JMSException;

/** Validates the SBE header of a message or of a group of values. */
final class SbeHeaderValidator {
    private SbeHeaderValidator() {}

    /** Accepts version 1 of the template and all later ones, since a block may only grow. Returns the block length. */
    static int require(MessageFieldReader fields, int templateId, int minBlockLength) throws JMSException {
        int schema = fields.uint16At(MessageHeaderDecoder.schemaIdEncodingOffset());
        int template = fields.uint16At(MessageHeaderDecoder.templateIdEncodingOffset());
        int blockLength = fields.uint16At(MessageHeaderDecoder.blockLengthEncodingOffset());
        if (schema != MessageHeaderDecoder.SCHEMA_ID || template != templateId || blockLength < minBlockLength) {
            throw MessageExceptionFactory.malformed("unexpected SBE header: schema=" + schema + " template=" + template
                    + " expectedTemplate=" + templateId + " blockLength=" + blockLength);
        }
        return blockLength;
    }
}
