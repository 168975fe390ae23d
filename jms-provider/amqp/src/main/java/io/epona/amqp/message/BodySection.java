package io.epona.amqp.message;

import io.epona.gateway.message.GatewayMessage;
import io.epona.gateway.message.InvalidMessageException;
import io.epona.protocol.wire.BodyKind;
import java.nio.ByteBuffer;

/**
 * The form in which AMQP receivers get the body of a message that did not come from AMQP. Its sender chooses it with a
 * property.
 */
enum BodySection {
    /** As Qpid JMS sends the message's type. */
    DEFAULT,
    DATA,
    VALUE,
    /** The bytes are the encoded sections. */
    ENCODED,
    NONE;

    private static final String PROPERTY = "JMS_AMQP_BODY_SECTION";

    /** Takes the property out of the message, unless it does not fit the body. */
    static BodySection takeFrom(GatewayMessage message, ByteBuffer body) {
        if (!(message.properties().get(PROPERTY) instanceof String name)) {
            return DEFAULT;
        }
        BodyKind kind = message.bodyKind();
        BodySection section = switch (name) {
            case "data" -> kind == BodyKind.TEXT || isBinary(kind) ? DATA : DEFAULT;
            case "value" -> VALUE;
            case "encoded" -> kind == BodyKind.BYTES && isEncodedBody(body) ? ENCODED : DEFAULT;
            case "none" -> body.hasRemaining() ? DEFAULT : NONE;
            default -> DEFAULT;
        };
        if (section != DEFAULT) {
            message.properties().remove(PROPERTY);
        }
        return section;
    }

    private static boolean isBinary(BodyKind kind) {
        return kind == BodyKind.BYTES || kind == BodyKind.OBJECT;
    }

    /** Anything else would be a malformed message, or give the receiver other headers. */
    private static boolean isEncodedBody(ByteBuffer body) {
        try {
            return body.hasRemaining() && new MessageSections(body).body().remaining() == body.remaining();
        } catch (InvalidMessageException _) {
            return false;
        }
    }
}
