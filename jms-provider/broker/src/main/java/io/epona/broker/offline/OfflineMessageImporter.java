package io.epona.broker.offline;

import io.epona.broker.store.JournalEffectWriter;
import io.epona.broker.store.JournalEffectWriter.ProducerSequence;
import io.epona.broker.store.JournalEffectWriter.StoredMessage;
import io.epona.buffer.NioBuffer;
import io.epona.journal.JournalConfig;
import io.epona.journal.JournalFailedException;
import io.epona.journal.JournalOpenException;
import io.epona.protocol.Durability;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Appends messages to the journal of a stopped broker as if it had received them, with new numbers. Creates missing
 * queues, topics and durable subscriptions. Holds the journal's lock until it is closed, and blocks on the disk. Not
 * thread-safe.
 */
public final class OfflineMessageImporter implements AutoCloseable {
    private static final ProducerSequence NO_ORIGIN = new ProducerSequence(0, 0);

    private final ImportDestinationCatalog known = new ImportDestinationCatalog();
    private final JournalEffectWriter effects = new JournalEffectWriter(Durability.FSYNC);
    private final NioBuffer message = new NioBuffer();
    private final IntArrayList targets = new IntArrayList();
    private final IntArrayList deliveryCounts = new IntArrayList();
    private final LongArrayList duesMs = new LongArrayList();
    private final BlockingJournalWriter output;
    private long appendedCount;
    private long durableCount;

    private OfflineMessageImporter(Path directory) throws JournalOpenException {
        output = BlockingJournalWriter.open(JournalConfig.builder(directory).build(), view -> {
            known.onRecord(view);
            effects.format().apply(view.type(), view.buffer(), view.offset(), view.position());
        });
        effects.open(output.journal());
    }

    /**
     * Opens and reads a journal, or creates one.
     *
     * @param directory the directory of the segments
     * @throws io.epona.journal.JournalLockedException if a broker or another tool holds the lock
     * @throws JournalOpenException if the journal cannot be opened
     * @throws IllegalStateException if a newer version wrote it
     */
    public static OfflineMessageImporter open(Path directory) throws JournalOpenException {
        OfflineMessageImporter opened = new OfflineMessageImporter(directory);
        if (opened.known.unknownCount() > 0) {
            opened.close();
            throw new IllegalStateException("journal was written by a newer version: directory=" + directory
                    + " unknownRecords=" + opened.known.unknownCount());
        }
        return opened;
    }

    /**
     * Adds a message, which is durable once {@link #durableCount} includes it.
     *
     * @return false if it was skipped because it is a topic message without subscriptions
     * @throws InvalidImportMessageException if a subscription of that name belongs to another topic
     * @throws JournalFailedException if the journal has failed
     */
    public boolean add(ImportedMessage imported) throws InvalidImportMessageException, IOException {
        targets.clear();
        deliveryCounts.clear();
        if (imported.isQueue()) {
            targets.addInt(destination(imported.destination(), true));
            deliveryCounts.addInt(imported.deliveryCount());
        } else {
            for (ImportSubscriptionTarget subscription : imported.subscriptions()) {
                targets.addInt(subscription(subscription, imported.destination()));
                deliveryCounts.addInt(subscription.deliveryCount());
            }
        }
        if (targets.isEmpty()) {
            return false;
        }
        append(imported.encoded());
        appendedCount++;
        if (output.isSyncDue()) {
            sync();
        }
        return true;
    }

    private int destination(String name, boolean isQueue) {
        Integer number = known.destination(name, isQueue);
        if (number == null) {
            number = known.nextNumber();
            known.addDestination(name, isQueue, number);
            effects.destinationCreated(number, isQueue, name);
        }
        return number;
    }

    private int subscription(ImportSubscriptionTarget target, String topicName) throws InvalidImportMessageException {
        ImportDestinationCatalog.Subscription subscription = known.subscription(target.clientId(), target.name());
        Integer topic = known.destination(topicName, false);
        if (subscription == null) {
            int topicNumber = destination(topicName, false);
            subscription = new ImportDestinationCatalog.Subscription(known.nextNumber(), topicNumber);
            known.addSubscription(target.clientId(), target.name(), subscription);
            effects.subscriptionCreated(new JournalEffectWriter.SubscriptionFields(
                    subscription.queue(),
                    topicNumber,
                    target.isShared(),
                    target.isNoLocal(),
                    target.clientId(),
                    target.name(),
                    target.selector()));
        } else if (topic == null || topic != subscription.topic()) {
            throw new InvalidImportMessageException("durable subscription belongs to another topic: clientId="
                    + target.clientId() + " name=" + target.name() + " topic=" + topicName);
        }
        return subscription.queue();
    }

    private void append(byte[] encoded) {
        message.wrap(encoded);
        StoredMessage stored = new StoredMessage(message, 0, encoded.length);
        if (deliveryCounts.stream().allMatch(count -> count == 0)) {
            effects.messageAdded(known.nextMessage(), NO_ORIGIN, targets, false, stored, true);
        } else {
            // Only the relocation effect carries delivery counts.
            duesMs.clear();
            targets.forEach(target -> duesMs.addLong(0));
            effects.messageRelocated(known.nextMessage(), false, targets, deliveryCounts, duesMs, stored);
        }
    }

    /** Waits until all added messages are durable. */
    public void sync() throws IOException {
        output.sync();
        durableCount = appendedCount;
    }

    /** How many of the messages that were added are durable. */
    public long durableCount() {
        return durableCount;
    }

    /** Syncs the added messages and releases the journal. */
    @Override
    public void close() {
        output.close();
        durableCount = appendedCount;
    }
}
