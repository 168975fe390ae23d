package io.epona.broker.admin.handover;

import io.epona.broker.destination.delivery.DeliveryStatistics;
import io.epona.broker.destination.delivery.MessageRemover;
import io.epona.broker.destination.delivery.QueuedMessageReader;
import io.epona.broker.message.DeliveryHistory;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.message.queue.ReclaimedMessageLocks;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.effect.RequeueRecordEncoder;
import io.epona.broker.storage.effect.RequeuedMessages;
import io.epona.broker.storage.handover.OutgoingHandover.TakenMessage;
import io.epona.broker.storage.handover.OutgoingHandover.Transfer;
import io.epona.broker.storage.memory.ReferenceCountCheck;
import io.epona.buffer.NioBuffer;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The messages of a source's open transfer. They are in flight, so nothing delivers, expires or purges them. */
final class LockedMessages implements LockedTransfer {
    private final Transfer transfer;
    private final MessageQueue queue;
    private final QueuedMessageReader reader;
    private final MessageRemover removal;
    private final DeliveryStatistics statistics;
    private final JournalEffectWriter effects;
    /** The locked messages. After a restart, the non-persistent ones are missing. */
    private final List<Locked> messages = new ArrayList<>();
    /** Copies of the first of them, while the transfer is being fetched. */
    private final List<BacklogTransfer.Entry> entries = new ArrayList<>();

    private record Locked(QueueEntryChunk chunk, int handle, long dueMs) {
        int index() {
            return chunk.resolve(handle);
        }
    }

    /** Locks the messages. */
    LockedMessages(
            Transfer transfer,
            MessageQueue queue,
            QueuedMessageReader reader,
            MessageRemover removal,
            DeliveryStatistics statistics,
            JournalEffectWriter effects) {
        this.effects = effects;
        this.transfer = transfer;
        this.queue = queue;
        this.reader = reader;
        this.removal = removal;
        this.statistics = statistics;
        queue.setLockedEarly(transfer.messages().stream()
                .filter(message -> message.dueMs() != 0)
                .map(TakenMessage::number)
                .collect(Collectors.toSet()));
        for (TakenMessage message : transfer.messages()) {
            ReclaimedMessageLocks.lockNumber(
                    queue,
                    message.number(),
                    (chunk, index) -> messages.add(new Locked(chunk, chunk.handle(index), message.dueMs())));
        }
    }

    @Override
    public QueueName queue() {
        return queue.fullName();
    }

    @Override
    public boolean isGone() {
        return queue.isDiscarded();
    }

    @Override
    public BacklogTransfer read() {
        BacklogTransfer content = BacklogTransfer.ofMessages(transfer.scope(), queue(), List.copyOf(entries));
        entries.clear();
        return content;
    }

    /** A transfer with a corrupt message is empty. */
    @Override
    public boolean fetch() {
        for (Locked locked : messages.subList(entries.size(), messages.size())) {
            if (!locked.chunk().fetch() || !reader.fetch(locked.chunk(), locked.index())) {
                return false;
            }
            QueueEntryChunk chunk = locked.chunk();
            int index = locked.index();
            StoredMessage message = reader.intact(chunk, index);
            if (message == null) {
                entries.clear();
                return true;
            }
            NioBuffer copy = new NioBuffer();
            copy.wrap(message.bytes());
            // The queue's redelivery flag stays behind.
            boolean isFlagged = queue.isFlagged(chunk, index) && locked.dueMs() == 0;
            entries.add(new BacklogTransfer.Entry(
                    new StoredMessage(copy, 0, message.length(), message.checksumToKeep()),
                    locked.dueMs(),
                    isFlagged ? DeliveryHistory.withFlag(chunk.history(index)) : chunk.history(index)));
        }
        return true;
    }

    @Override
    public void settle(boolean isStored) {
        if (isStored) {
            remove();
        } else {
            unlock();
        }
        queue.setLockedEarly(Set.of());
    }

    private void remove() {
        LongArrayList removed = new LongArrayList();
        for (Locked locked : messages) {
            int index = locked.index();
            statistics.trace().onLeft(queue, locked.chunk().number(index), "moved");
            removal.remove(queue, locked.chunk(), index, removed);
        }
        statistics.onTaken(queue, messages.size());
        effects.messagesRemoved(queue.number(), removed);
    }

    /**
     * Returns the messages to their queue. Their due times are journaled again, because a checkpoint or compaction may
     * have recorded the locked messages without them.
     */
    private void unlock() {
        RequeuedMessages delayed = new RequeuedMessages();
        for (Locked locked : messages) {
            QueueEntryChunk chunk = locked.chunk();
            int index = locked.index();
            if (locked.dueMs() == 0) {
                queue.requeue(chunk, index);
            } else {
                delayed.add(chunk.number(index), chunk.history(index), locked.dueMs());
                queue.delay(chunk, index, locked.dueMs());
            }
        }
        new RequeueRecordEncoder(effects).messagesRescheduled(queue.number(), delayed);
        // Until the group is durable, a crash would lock them again, although a consumer had them.
        queue.withhold(0, effects.lastPosition());
    }

    void audit(ReferenceCountCheck check) {
        messages.forEach(locked -> check.addInFlight(locked.chunk(), locked.index()));
    }
}
