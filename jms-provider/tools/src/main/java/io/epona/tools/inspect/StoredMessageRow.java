package io.epona.tools.inspect;

import static io.epona.protocol.row.Column.Omit.IF_EMPTY;
import static io.epona.protocol.row.Column.Omit.IF_NULL;

import io.epona.protocol.row.Column;
import io.epona.protocol.row.Inline;
import io.epona.protocol.row.Row;

/**
 * A stored message, as a dump prints it.
 *
 * @param correlationId in Base64 if it was set as bytes
 */
record StoredMessageRow(
        String destinationKind,
        @Column("persistent") boolean isPersistent,
        int priority,
        @Inline Times times,
        String destination,
        @Column(omit = IF_NULL) String messageId,
        @Column(omit = IF_NULL) String correlationId,
        @Column(omit = IF_NULL) String type,
        @Column(omit = IF_NULL) String replyTo,
        int propertiesLength,
        @Inline Body body)
        implements Row {
    record Times(
            @Column(omit = IF_NULL) Long timestampMs,
            @Column(omit = IF_EMPTY) long expirationMs,
            @Column(omit = IF_EMPTY) long deliveryTimeMs)
            implements Row {}

    /**
     * @param length the size of the whole message
     * @param malformedBody in Base64; like {@code body}, null unless bodies are wanted
     */
    record Body(
            String bodyKind,
            int bodyLength,
            @Column(omit = IF_NULL) Integer compressedLength,
            long length,
            @Column(omit = IF_NULL) Long externalBody,
            @Column(omit = IF_NULL) String malformedBody,
            @Column(omit = IF_NULL) String body)
            implements Row {}
}
