package io.epona.broker.transaction.xa;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.SendDestination;
import io.epona.broker.destination.delivery.QueuedMessageReader;
import io.epona.broker.destination.delivery.SentMessageRouter;
import io.epona.broker.destination.policy.DestinationAuthorizer;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.storage.effect.EncodedMessageCopier;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.effect.PendingCorruptionReports;
import io.epona.broker.transaction.XaBranchWork;
import io.epona.broker.transaction.large.LargeTransactionIterator;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;

/** Dead-letters the sends of a prepared branch, within a record group that the caller ends. */
public final class XaBranchDeadLetterSender {
    private final DestinationRegistry destinations;
    private final SentMessageRouter router;
    private final QueuedMessageReader reader;
    private final PendingCorruptionReports corruption;

    public XaBranchDeadLetterSender(
            DestinationRegistry destinations,
            SentMessageRouter router,
            QueuedMessageReader reader,
            PendingCorruptionReports corruption) {
        this.destinations = destinations;
        this.router = router;
        this.reader = reader;
        this.corruption = corruption;
    }

    /**
     * Resolves the dead-letter queues. This may create them, so it precedes the record group.
     *
     * @return sends the messages, within the caller's record group; null if a message has no dead-letter queue
     */
    Runnable prepare(XaBranch branch) {
        Queue<SendDestination> targets = new ArrayDeque<>();
        forEach(branch, message -> targets.add(targetOf(message)), false);
        if (targets.contains(SendDestination.NOWHERE)) {
            return null;
        }
        return () -> {
            EncodedMessageCopier copier = new EncodedMessageCopier();
            forEach(branch, message -> send(message, targets.remove(), copier), true);
            branch.work().clear();
        };
    }

    /** @param isLast whether this pass quarantines corrupt messages, which the visitor never sees */
    private void forEach(XaBranch branch, Consumer<StoredMessage> visitor, boolean isLast) {
        branch.work().forEachSent((message, _) -> {
            if (message.isIntact()) {
                visitor.accept(message);
            } else if (isLast) {
                corruption.report(new PendingCorruptionReports.Orphan(-1, message.bytes()));
            }
        });
        for (XaBranchWork.SpilledSends spilled : branch.work().spilledSends()) {
            LargeTransactionIterator iterator =
                    new LargeTransactionIterator(spilled.transaction().parts());
            while (iterator.next()) {
                StoredMessage message = reader.pending(iterator.chunk(), iterator.index());
                if (message != null) {
                    visitor.accept(message);
                } else if (isLast) {
                    reader.quarantinePending(iterator.chunk(), iterator.index());
                }
            }
        }
    }

    private SendDestination targetOf(StoredMessage message) {
        EncodedMessage encoded = new EncodedMessage();
        encoded.wrap(message.buffer(), message.offset(), message.length());
        String queue = destinations
                .sendDestinations()
                .deadLetterQueueOf(encoded.text(MessagePart.DESTINATION), encoded.isForQueue());
        try {
            if (!queue.isEmpty()) {
                destinations.deadLetterQueue(queue);
                return destinations.target(queue, true, DestinationAuthorizer.BROKER);
            }
        } catch (RequestRejectedException e) {
            router.logRejection("undecided transaction", e);
        }
        return SendDestination.NOWHERE;
    }

    private void send(StoredMessage message, SendDestination destination, EncodedMessageCopier copier) {
        EncodedMessage encoded = new EncodedMessage();
        encoded.wrap(message.buffer(), message.offset(), message.length());
        Map<String, Object> properties = new LinkedHashMap<>();
        properties.put("JMS_Epona_DeadLetterCause", "undecided");
        properties.put(
                "JMS_Epona_OriginalDestination",
                (encoded.isForQueue() ? "queue://" : "topic://") + encoded.text(MessagePart.DESTINATION));
        // No subscription has had the message, whatever its sender's properties say.
        properties.put("JMS_Epona_OriginalClientId", null);
        properties.put("JMS_Epona_OriginalSubscription", null);
        StoredMessage copy = copier.toQueue(message, destination.nameText(), properties, encoded.dueMs());
        router.publish(destination, copy, null);
    }
}
