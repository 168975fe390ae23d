package io.epona.tools.inspect;

import static io.epona.protocol.row.Column.Omit.IF_EMPTY;
import static io.epona.protocol.row.Column.Omit.IF_NULL;

import io.epona.protocol.row.Column;
import io.epona.protocol.row.Inline;
import io.epona.protocol.row.Row;
import java.util.Map;

/**
 * A message as a line of an export.
 *
 * @param destination a {@code queue://} or {@code topic://} name
 * @param state how a queue, a topic or an XA branch holds the message; null as it is decoded
 */
public record ExportedMessage(
        String destination,
        @Inline Row state,
        @Inline Headers headers,
        @Inline Properties properties,
        @Inline Body body)
        implements Row {
    /** Stands for a message that fails its checksum. All its components are null. */
    public static final ExportedMessage DAMAGED = new ExportedMessage(null, null, null, null, null);

    /** @param correlationIdBytes in Base64, for an id that is not text */
    public record Headers(
            @Column(omit = IF_NULL) String messageId,
            @Column(omit = IF_NULL) String correlationId,
            @Column(omit = IF_NULL) String correlationIdBytes,
            @Column(omit = IF_NULL) String type,
            @Column(omit = IF_NULL) String replyTo,
            @Column(omit = IF_NULL) Long timestamp,
            @Column(omit = IF_EMPTY) long expiration,
            @Column(omit = IF_EMPTY) long deliveryTime,
            @Column(value = "delayed", omit = IF_EMPTY) boolean isDelayed,
            int priority,
            @Column("persistent") boolean isPersistent)
            implements Row {}

    /**
     * @param values typed values by name; null if there are none, or they are malformed
     * @param malformed the encoded properties in Base64, if they cannot be decoded, or {@code values} lacks a name that
     *     has an unpaired surrogate
     * @param envelope in Base64
     */
    public record Properties(
            @Column(value = "properties", omit = IF_NULL) Map<String, Object> values,

            @Column(value = "propertiesBase64", omit = IF_NULL)
            String malformed,

            @Column(omit = IF_NULL) String envelope)
            implements Row {
        static final Properties NONE = new Properties(null, null, null);

        public int count() {
            return values == null ? 0 : values.size();
        }
    }

    /**
     * @param content text, Base64, or a map or list of typed values; null if there is none, or it is malformed
     * @param malformed the stored body in Base64, if it cannot be decoded, or a key has an unpaired surrogate
     */
    public record Body(
            @Column("bodyKind") String kind,
            @Column(value = "compressed", omit = IF_EMPTY) boolean isCompressed,
            @Column(value = "body", omit = IF_NULL) Object content,
            @Column(value = "bodyBase64", omit = IF_NULL) String malformed)
            implements Row {}

    public boolean isDamaged() {
        return headers == null;
    }

    /** Returns the same content with another destination and state. */
    public ExportedMessage with(String newDestination, Row newState) {
        return new ExportedMessage(newDestination, newState, headers, properties, body);
    }

    public boolean hasEnvelope() {
        return properties.envelope() != null;
    }

    public ExportedMessage withoutEnvelope() {
        return new ExportedMessage(
                destination, state, headers, new Properties(properties.values(), properties.malformed(), null), body);
    }
}
