package io.epona.tools.inspect;

import io.epona.broker.message.EncodedMessage;
import io.epona.protocol.wire.MessageEncoder;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;
import java.util.function.ToLongFunction;

/** The optional numeric headers of a message, as a dump shows them, an export writes them and an import reads them. */
public enum NumericHeader {
    TIMESTAMP("timestamp", "timestampMs", EncodedMessage::timestampMs, MessageEncoder::timestampMs),
    EXPIRATION("expiration", "expirationMs", EncodedMessage::expirationMs, MessageEncoder::expirationMs),
    DELIVERY_TIME("deliveryTime", "deliveryTimeMs", EncodedMessage::deliveryTimeMs, MessageEncoder::deliveryTimeMs);

    private final String exportName;
    private final String dumpName;
    private final ToLongFunction<EncodedMessage> getter;
    private final ObjLongConsumer<MessageEncoder> setter;

    NumericHeader(
            String exportName,
            String dumpName,
            ToLongFunction<EncodedMessage> getter,
            ObjLongConsumer<MessageEncoder> setter) {
        this.exportName = exportName;
        this.dumpName = dumpName;
        this.getter = getter;
        this.setter = setter;
    }

    /** Adds the headers that a message has. A value of 0 means none, except for the timestamp, which has a flag. */
    static void putAll(EncodedMessage message, Function<NumericHeader, String> name, Map<String, Object> fields) {
        for (NumericHeader header : values()) {
            long value = header.getter.applyAsLong(message);
            if (value != 0 || header == TIMESTAMP && message.hasTimestamp()) {
                fields.put(name.apply(header), value);
            }
        }
    }

    public String exportName() {
        return exportName;
    }

    String dumpName() {
        return dumpName;
    }

    public void encode(MessageEncoder encoder, long value) {
        setter.accept(encoder, value);
    }
}
