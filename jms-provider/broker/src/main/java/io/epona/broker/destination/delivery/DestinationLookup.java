package io.epona.broker.destination.delivery;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.SendDestination;
import io.epona.broker.destination.TemporaryDestinations;
import io.epona.broker.destination.policy.DestinationAuthorizer;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.runtime.ProtocolViolationException;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.effect.JournalMessageRecord;
import io.epona.broker.storage.effect.MessageTargets;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.wire.DestinationKind;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Finds the destination that an encoded message names. Event loop only. */
public final class DestinationLookup {
    /** Looking into so few queues costs less than reading a message's properties. */
    private static final int FEW_QUEUES = 2;

    private final DestinationRegistry destinations;
    private final SentMessage.Parser parser;
    private final SentMessage parsed = new SentMessage();
    private final EncodedMessage encoded = new EncodedMessage();

    DestinationLookup(DestinationRegistry destinations, SentMessage.Parser parser) {
        this.destinations = destinations;
        this.parser = parser;
    }

    /**
     * Resolves and authorizes a message's destination, which may create it.
     *
     * @param previous that of the sender's previous message, which is already authorized; may be null
     */
    public SendDestination resolve(SentMessage message, SendDestination previous, DestinationAuthorizer sender)
            throws RequestRejectedException {
        if (previous != null && message.isFor(previous)) {
            return previous;
        }
        message.requireWellFormed();
        boolean isQueue = message.isForQueue();
        if (!isQueue && message.destinationKind() != DestinationKind.TOPIC.value()) {
            throw new RequestRejectedException(
                    ErrorCode.INVALID_DESTINATION,
                    "message destination is not a queue or topic: kind=" + message.destinationKind());
        }
        SendDestination known = message.findDestination(destinations.sendDestinations());
        String name = known != null ? known.nameText() : message.destinationName();
        sender.checkSend(name, isQueue);
        return known != null ? known : destinations.target(name, isQueue, sender);
    }

    /** Resolves the destination of a message that the broker has stored, which needs no permission. */
    public SendDestination resolve(StoredMessage message) throws RequestRejectedException {
        return resolve(parser.parse(message, parsed), null, DestinationAuthorizer.BROKER);
    }

    /** The queues that may receive a message that the broker has stored; none if its destination was deleted. */
    public List<MessageQueue> queuesOf(StoredMessage message) {
        wrap(message);
        return destinations.queuesOf(encoded.text(MessagePart.DESTINATION), encoded.isForQueue());
    }

    /**
     * The queues that may have the current message of a record. Of a topic's subscriptions with indexed selectors, it
     * has only those that the message may match, and those that the record lists.
     */
    public List<MessageQueue> holdersOf(JournalMessageRecord record) {
        StoredMessage message = record.stored();
        List<MessageQueue> all = queuesOf(message);
        // The record of a large transaction lists no queues.
        if (all.size() <= FEW_QUEUES || record.transaction() != 0) {
            return all;
        }
        String topic = encoded.text(MessagePart.DESTINATION);
        List<MessageQueue> candidates =
                TemporaryDestinations.isTemporary(topic) ? all : destinations.candidatesOf(topic, message);
        if (candidates.size() == all.size()) {
            return all;
        }
        // Another shard, or an earlier build, may have decided otherwise about a message than its selector does now.
        Set<MessageQueue> holders = new LinkedHashSet<>(candidates);
        MessageTargets targets = record.targets();
        for (int i = 0; i < targets.count(); i++) {
            holders.add(destinations.queueByNumber(targets.queue(i)));
        }
        holders.remove(null);
        return List.copyOf(holders);
    }

    /** The priority of a message that the broker has stored, which names its lane in those queues. */
    public int priorityOf(StoredMessage message) {
        wrap(message);
        return encoded.priority();
    }

    private void wrap(StoredMessage message) {
        if (!encoded.wrap(message.buffer(), message.offset(), message.length())) {
            throw new ProtocolViolationException(ErrorCode.MALFORMED_FRAME, "not a message: " + encoded.describe());
        }
    }
}
