package io.epona.bridge.provider;

import jakarta.jms.MessageFormatException;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.buffer.ProtonBufferAllocator;
import org.apache.qpid.protonj2.codec.CodecFactory;
import org.apache.qpid.protonj2.codec.Decoder;
import org.apache.qpid.protonj2.codec.DecoderState;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.messaging.ApplicationProperties;
import org.apache.qpid.protonj2.types.messaging.Footer;

/** Decodes the AMQP that brokers store for a message beside its JMS form. */
public final class AmqpSections {
    private static final byte ENVELOPE_FORMAT = 1;

    /** The prefixes with which Artemis and Classic, too, show these as properties. */
    private static final String ANNOTATION = "JMS_AMQP_MA_";

    private static final String FOOTER = "JMS_AMQP_FT_";

    private AmqpSections() {}

    /** The values or sections, in their order. */
    public static List<Object> decode(byte[] encoded) throws MessageFormatException {
        Decoder decoder = CodecFactory.getDefaultDecoder();
        DecoderState state = decoder.newDecoderState();
        List<Object> values = new ArrayList<>();
        try (ProtonBuffer buffer = ProtonBufferAllocator.defaultAllocator().copy(encoded)) {
            while (buffer.isReadable()) {
                values.add(decoder.readObject(buffer, state));
            }
        } catch (StackOverflowError | OutOfMemoryError _) {
            throw new MessageFormatException("AMQP message is too large or too deeply nested to decode");
        }
        return values;
    }

    /** A byte array for a binary, and a string for a symbol; any other value is unchanged. */
    public static Object plain(Object value) {
        if (value instanceof Binary binary) {
            return binary.asByteArray();
        }
        return value instanceof Symbol ? value.toString() : value;
    }

    /**
     * The annotations, application properties and footer in the envelope that Epona's gateway has written, as
     * properties. A value may be of a type that JMS does not allow.
     */
    static Map<String, Object> propertiesOf(byte[] envelope) throws MessageFormatException {
        ByteBuffer in = ByteBuffer.wrap(envelope);
        if (in.get() != ENVELOPE_FORMAT) {
            throw new MessageFormatException("message has an envelope of an unknown format");
        }
        // Past the priority and the number of annotations.
        in.position(in.position() + Byte.BYTES + Integer.BYTES);
        Map<String, Object> properties = new LinkedHashMap<>();
        List<Object> annotations = decode(field(in));
        for (int i = 0; i < annotations.size(); i += 2) {
            properties.put(ANNOTATION + annotations.get(i), plain(annotations.get(i + 1)));
        }
        // JMS has a header or a property for each field of the properties section.
        field(in);
        ByteArrayOutputStream sections = new ByteArrayOutputStream();
        while (in.hasRemaining()) {
            sections.writeBytes(field(in));
            // In place of the bytes that are stored as the body.
            sections.writeBytes(new byte[in.getInt()]);
        }
        for (Object section : decode(sections.toByteArray())) {
            if (section instanceof ApplicationProperties application && application.getValue() != null) {
                application.getValue().forEach((name, value) -> properties.put(name, plain(value)));
            } else if (section instanceof Footer footer && footer.getValue() != null) {
                footer.getValue().forEach((name, value) -> properties.put(FOOTER + name, plain(value)));
            }
        }
        return properties;
    }

    private static byte[] field(ByteBuffer in) {
        byte[] bytes = new byte[in.getInt()];
        in.get(bytes);
        return bytes;
    }
}
