package io.epona.jms.link;

import io.epona.protocol.Protocol;
import io.epona.protocol.wire.MessageHeaderEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.agrona.MutableDirectBuffer;

/**
 * The definition of an administrative request, with its arguments. The classes named {@code ...Requests} have a factory
 * method for each. Immutable.
 *
 * <p>Every request is resent if its response is lost with a connection, so the broker must tolerate its repetition.
 *
 * @param minVersion the first version of the wire protocol that has the request
 * @param response the type of the decoded response; {@link Void} if it has no data
 * @param description describes the request in errors
 * @param texts all variable-length fields of the request
 */
public record AdminRequest<R>(
        int minVersion,
        ShardRouting routing,
        Class<R> response,
        String description,
        List<String> texts,
        Encoding encoding) {
    /** Encodes a request. It runs again for each resend. */
    public interface Encoding {
        /** @return the length without the SBE header */
        int encode(int request, MutableDirectBuffer buffer, int offset, MessageHeaderEncoder header);
    }

    /** A request that every supported broker has. */
    public AdminRequest(
            ShardRouting routing, Class<R> response, String description, List<String> texts, Encoding encoding) {
        this(Protocol.MIN_VERSION, routing, response, description, texts, encoding);
    }

    /** Encodes a boolean field. */
    public static short flag(boolean isSet) {
        return (short) (isSet ? 1 : 0);
    }

    /** Lists the texts of a request that has properties. A null value is no text. */
    public static List<String> textsOf(Map<String, String> properties, String... others) {
        List<String> texts = new ArrayList<>(List.of(others));
        texts.addAll(properties.keySet());
        properties.values().stream().filter(Objects::nonNull).forEach(texts::add);
        return texts;
    }
}
