package io.epona.jms.message;

import io.epona.jms.destination.EponaDestination;
import io.epona.jms.destination.EponaQueue;
import io.epona.jms.destination.EponaTemporaryQueue;
import io.epona.jms.destination.EponaTemporaryTopic;
import io.epona.jms.destination.EponaTopic;
import io.epona.jms.destination.TemporaryOwner;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.DestinationKind;
import jakarta.jms.JMSException;
import java.util.Arrays;

/**
 * Decodes destinations, reusing the previous object if the destination is the same, so that the messages of a queue
 * share it. Not thread-safe.
 */
final class DecodedDestinationCache {
    private final TemporaryOwner owner;
    private DestinationKind lastKind = DestinationKind.NONE;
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
    EponaDestination decode(DestinationKind kind, ByteArraySlice name) throws JMSException {
        if (kind != lastKind || !hasLastName(name)) {
            last = create(kind, name);
            lastKind = kind;
            lastName = name.copy();
        }
        return last;
    }

    private boolean hasLastName(ByteArraySlice name) {
        int end = name.offset() + name.length();
        return Arrays.equals(name.array(), name.offset(), end, lastName, 0, lastName.length);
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

    private EponaDestination create(DestinationKind kind, ByteArraySlice name) throws JMSException {
        return switch (kind) {
            case NONE -> null;
            case QUEUE -> queue(name.text());
            case TOPIC -> topic(name.text());
            default -> throw MessageExceptionFactory.malformed("unknown destination kind: kind=" + kind);
        };
    }
}
