package io.epona.jms.message;

import io.epona.jms.destination.EponaDestination;
import io.epona.jms.destination.EponaQueue;
import io.epona.jms.destination.EponaTemporaryQueue;
import io.epona.jms.destination.EponaTemporaryTopic;
import io.epona.jms.destination.EponaTopic;
import io.epona.jms.destination.TemporaryOwner;
import io.epona.protocol.Protocol;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.text.Utf8;
import io.epona.protocol.wire.DestinationKind;

/**
 * Decodes destinations, reusing the previous object if the destination is the same, so that the messages of a queue
 * share it. Not thread-safe.
 */
final class DecodedDestinationCache {
    private final TemporaryOwner owner;
    private int lastKind = DestinationKind.NONE.value();
    private byte[] lastName = ByteArraySlice.EMPTY.array();
    private EponaDestination last;

    /** @param owner deletes temporary destinations; null if they cannot be deleted */
    DecodedDestinationCache(TemporaryOwner owner) {
        this.owner = owner;
    }

    /**
     * The destination, null if the kind is none.
     *
     * @throws IllegalArgumentException if the name is not valid
     */
    EponaDestination decode(EncodedMessage message, int kind, MessagePart name) {
        if (kind != lastKind || !message.has(name, lastName)) {
            byte[] bytes = message.bytes(name);
            last = create(DestinationKind.get((short) kind), Utf8.decode(bytes));
            lastKind = kind;
            lastName = bytes;
        }
        return last;
    }

    private EponaDestination queue(String name) {
        return isTemporary(name) ? new EponaTemporaryQueue(name, owner) : new EponaQueue(name);
    }

    private EponaDestination topic(String name) {
        return isTemporary(name) ? new EponaTemporaryTopic(name, owner) : EponaTopic.named(name);
    }

    private static boolean isTemporary(String name) {
        return name.startsWith(Protocol.TEMPORARY_PREFIX);
    }

    private EponaDestination create(DestinationKind kind, String name) {
        return switch (kind) {
            case QUEUE -> queue(name);
            case TOPIC -> topic(name);
            case NONE, NULL_VAL -> null;
        };
    }
}
