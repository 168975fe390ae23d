package io.epona.tools.offline;

import io.epona.broker.effects.MessageHeaderDecoder;
import io.epona.broker.effects.NumbersGivenDecoder;
import io.epona.broker.effects.SubscriptionCreatedDecoder;
import io.epona.broker.storage.archive.HistoryGaps;
import io.epona.broker.storage.effect.DestinationOrigin;
import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.broker.storage.effect.ExpectedJournalStart;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.site.SiteRole;
import io.epona.journal.Journal;
import io.epona.journal.JournalConfig;
import io.epona.journal.JournalDamagedRange;
import io.epona.journal.JournalOpenException;
import io.epona.journal.JournalRecordView;
import io.epona.journal.JournalVisitor;
import io.epona.protocol.Durability;
import io.epona.tools.inspect.JournalContentSummary;
import io.epona.tools.inspect.QueueContentSummary;
import io.epona.tools.inspect.SiteRecords;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;
import org.agrona.MutableDirectBuffer;

/**
 * Appends the records it visits to a new journal, preserving type, version, body, timestamp, groups and order. If a
 * queue's creation record is damaged, it is reconstructed from the queue's messages where possible.
 */
public final class JournalRepairCopier implements JournalVisitor, AutoCloseable {
    /** Space for the active segment and the preallocated next one. */
    public static final long SPARE_LENGTH = 2L * 64 * 1024 * 1024;

    private final LongConsumer onPosition;
    private final BlockingJournalWriter writer;
    private final JournalEffectWriter effects = new JournalEffectWriter(Durability.OS);
    private final List<String> notes = new ArrayList<>();
    private final Set<Long> leftOut = new HashSet<>();
    private volatile long timestampMs;
    private boolean isInGroup;
    private long recordCount;
    private long lastGivenNumber;

    /** An upper bound of the message numbers that compaction has dropped from the original. */
    private long lastDroppedNumber;

    /**
     * Creates the new journal.
     *
     * @param directory for its segments; must be empty or missing
     * @param onPosition receives the original position of each copied record
     */
    public JournalRepairCopier(Path directory, LongConsumer onPosition) throws JournalOpenException {

        this.onPosition = onPosition;
        JournalConfig config = JournalConfig.builder(directory)
                .clock(() -> Instant.ofEpochMilli(timestampMs))
                .build();
        writer = BlockingJournalWriter.openSyncedOnClose(config);
        effects.open(writer.journal());
    }

    /** Reconstructs the missing creation records of queues that have messages. Call before the first record. */
    public void restoreNames(JournalContentSummary content) {
        Set<Long> topics = new HashSet<>();
        boolean hasNameless = false;
        for (QueueContentSummary queue : content.queues()) {
            if (queue.isNamed() && queue.isSubscription()) {
                restoreTopic(content, queue, topics);
            } else if (!queue.isNamed() && queue.name() != null && isFree(content, queue.name())) {
                notes.add(
                        "queue name was restored from its messages: number=" + queue.queue() + " name=" + queue.name());
                effects.destinationCreated((int) queue.queue(), true, queue.name(), DestinationOrigin.DECLARED, "");
                recordCount++;
            } else if (!queue.isNamed() && queue.liveCount() > 0) {
                notes.add("messages belong to an unknown queue or subscription: number=" + queue.queue() + " topic="
                        + content.topicOf(queue) + " messages=" + queue.liveCount());
                hasNameless = true;
            }
        }
        if (hasNameless) {
            reserveNumbers(content);
        }
    }

    private static boolean isFree(JournalContentSummary content, String queueName) {
        return content.queues().stream()
                .noneMatch(queue -> queue.isNamed()
                        && !queue.isSubscription()
                        && queue.name().equals(queueName));
    }

    private void restoreTopic(JournalContentSummary content, QueueContentSummary subscription, Set<Long> restored) {
        long topic = subscription.topic();
        if (content.isTopicNamed(topic) || restored.contains(topic)) {
            return;
        }
        String name = subscription.topicOfMessages();
        if (name == null) {
            notes.add("subscription is omitted because its topic is unknown: " + content.nameOf(subscription.queue()));
            leftOut.add(subscription.queue());
        } else {
            notes.add("topic name was restored from a subscription's messages: number=" + topic + " name=" + name);
            effects.destinationCreated((int) topic, false, name, DestinationOrigin.DECLARED, "");
            recordCount++;
            restored.add(topic);
        }
    }

    /** Prevents the number of an unknown queue from being assigned to a new one. */
    private void reserveNumbers(JournalContentSummary content) {
        long last = content.queues().stream()
                .mapToLong(QueueContentSummary::queue)
                .max()
                .orElse(0);
        effects.numbersGiven(0, (int) last);
        recordCount++;
    }

    /**
     * Keeps the copy, which starts at position 0, from passing for a complete history. A site's log records its drops
     * itself. Call after the last record.
     */
    public void noteDrops(SiteRecords site) {
        if (lastDroppedNumber > 0 && site.state().role() == SiteRole.NONE && !site.isRoleUnknown()) {
            effects.producerAdvanced(HistoryGaps.DROPS_PRODUCER, lastDroppedNumber);
            recordCount++;
        }
    }

    /**
     * Keeps the copy of a site's journal from passing for the original. Call after the last record, if any are lost.
     */
    public void noteLoss(SiteRecords site) {
        long before = writer.journal().appendPosition();
        CopiedSite.afterRepair(site, writer.journal()).ifPresent(notes::add);
        recordCount += writer.journal().appendPosition() > before ? 1 : 0;
    }

    /** One line for each problem that was repaired or could not be repaired. */
    public List<String> notes() {
        return notes;
    }

    /** The number of records appended. */
    public long recordCount() {
        // The first effect that the repair adds is preceded by the activation of the floor.
        return recordCount + (effects.versions().active() < EffectsSchemaVersions.FLOOR ? 0 : 1);
    }

    @Override
    public void onRecord(JournalRecordView view) {
        trackDrops(view);
        // The copy has other positions, and starts at 0.
        if (view.type() == ExpectedJournalStart.TYPE
                || view.type() == SubscriptionCreatedDecoder.TEMPLATE_ID && isLeftOut(view)) {
            return;
        }
        if (!isInGroup && view.timestampMs() != timestampMs) {
            writer.flush();
            timestampMs = view.timestampMs();
        }
        Journal journal = writer.journal();
        MutableDirectBuffer buffer = journal.claim(view.type(), view.version(), view.length());
        buffer.putBytes(journal.claimOffset(), view.buffer(), view.offset(), view.length());
        journal.commit(view.endsGroup());
        recordCount++;
        isInGroup = !view.endsGroup();
        if (!isInGroup && writer.isSyncDue()) {
            sync();
        }
        onPosition.accept(view.position());
    }

    private void trackDrops(JournalRecordView view) {
        if (view.type() == NumbersGivenDecoder.TEMPLATE_ID) {
            lastGivenNumber = new NumbersGivenDecoder()
                    .wrapAndApplyHeader(view.buffer(), view.offset(), new MessageHeaderDecoder())
                    .lastMessage();
        } else if (view.type() == ExpectedJournalStart.TYPE) {
            lastDroppedNumber = lastGivenNumber;
        }
    }

    private boolean isLeftOut(JournalRecordView view) {
        // Such a record is always its own group, so omitting it leaves no group open.
        return view.endsGroup()
                && !leftOut.isEmpty()
                && leftOut.contains(new SubscriptionCreatedDecoder()
                        .wrapAndApplyHeader(view.buffer(), view.offset(), new MessageHeaderDecoder())
                        .queue());
    }

    /** Waits until the records are written. */
    public void sync() {
        try {
            writer.sync();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write the copy", e);
        }
    }

    @Override
    public void onDamage(JournalDamagedRange damage) {
        // Damaged records are omitted, and so is the rest of their group.
    }

    /** Syncs and closes the copy. */
    @Override
    public void close() {
        writer.close();
    }
}
