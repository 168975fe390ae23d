package io.epona.bridge.provider;

import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageEOFException;
import jakarta.jms.MessageFormatException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.InflaterInputStream;

/** Reads the parts of a Classic message's body that JMS does not show. */
final class ClassicBodies {
    private ClassicBodies() {}

    /** A factory that the bridge does not know may wrap Classic's client. */
    static boolean isClassic(Message message) {
        return JavaxAdapter.unwrap(message).getClass().getName().startsWith(ClientPackages.CLASSIC + "command.");
    }

    /** See {@link Provider#untypedBody}. OpenWire clients for other languages can give a plain message a body. */
    static byte[] untyped(Message message) throws JMSException {
        if (JavaxAdapter.unwrap(message).getClass().getSimpleName().endsWith("BlobMessage")) {
            throw new MessageFormatException("body of a blob message is stored outside the broker");
        }
        byte[] content = content(message);
        return content == null || content.length == 0 ? null : content;
    }

    /** The client links the failed read to the exception, and nothing at the regular end of a stream. */
    static boolean isTruncation(MessageEOFException end) throws JMSException {
        // The cause is the original of an exception that has been adapted from javax.jms.
        return end.getLinkedException() != null
                || end.getCause() != null && Reflection.call(end.getCause(), "getLinkedException") != null;
    }

    /** Uncompressed; null for none. */
    static byte[] content(Message message) throws JMSException {
        Object content = Reflection.call(message, "getContent");
        if (content == null) {
            return null;
        }
        InputStream stored = new ByteArrayInputStream(
                (byte[]) Reflection.call(content, "getData"), (Integer) Reflection.call(content, "getOffset"), (Integer)
                        Reflection.call(content, "getLength"));
        try (InputStream in =
                (Boolean) Reflection.call(message, "isCompressed") ? new InflaterInputStream(stored) : stored) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw Reflection.failure(e);
        }
    }
}
