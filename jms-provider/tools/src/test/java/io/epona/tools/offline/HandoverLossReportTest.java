package io.epona.tools.offline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.storage.effect.DestinationOrigin;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.effect.RecordGroup;
import io.epona.broker.storage.handover.OutgoingHandover;
import io.epona.broker.storage.site.LogSpool;
import io.epona.broker.storage.site.MarkId;
import io.epona.broker.storage.site.SiteEpoch;
import io.epona.broker.storage.site.SiteMark;
import io.epona.broker.storage.site.SiteRole;
import io.epona.broker.storage.site.SiteState;
import io.epona.broker.storage.site.SiteStore;
import io.epona.journal.JournalConfig;
import io.epona.protocol.Durability;
import io.epona.protocol.row.Row;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.TransferFragment;
import io.epona.protocol.wire.HandoverScope;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import io.epona.testing.Extended;
import io.epona.tools.site.LossReport;
import io.epona.tools.transfer.LossOrigin;
import io.epona.tools.transfer.MessageImportEncoder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A message is handed over to shard 1 and back, behind a non-persistent one. The mark and the end of the logs fall
 * after every step.
 */
@Extended
class HandoverLossReportTest {
    private static final int QUEUE = 1;
    private static final long NOW_MS = 1_800_000_000_000L;
    private static final ShardMap MAP = ShardMap.first(1, "epona://east0:7667").withShard("epona://east1:7667");

    @TempDir
    private Path root;

    private enum Step {
        START(0),
        SEND(0),
        TAKE(0),
        STORE(1),
        SETTLE(0),
        TAKE_BACK(1),
        STORE_BACK(0),
        SETTLE_BACK(1),
        CONSUME(0);

        private final int shard;

        Step(int shard) {
            this.shard = shard;
        }

        boolean isQueued() {
            return this != START && this != CONSUME;
        }

        long mark() {
            return ordinal() + 1L;
        }
    }

    private static final class Discarded implements LossReport.Output {
        @Override
        public void beginExport(String file) {
            // Only the summary is checked.
        }

        @Override
        public void write(String file, Row line) {
            // Only the summary is checked.
        }

        @Override
        public void endExport(String file, long messageCount, LossOrigin origin) {
            // Only the summary is checked.
        }
    }

    @Test
    void shouldCountAMovedMessageAsIfItHadStayed() throws Exception {
        for (Step end : Step.values()) {
            Path first = write(0, end);
            Path second = write(1, end);
            for (Step mark : upTo(end)) {
                LossReport.Summary one = report(first, second, mark);
                LossReport.Summary other = report(second, first, mark);
                String label = mark + " " + end + " " + one + " " + other;

                assertEquals(!mark.isQueued() && end.isQueued() ? 1 : 0, one.lost() + other.lost(), label);
                assertEquals(
                        mark.isQueued() && !end.isQueued() ? 1 : 0, one.redelivered() + other.redelivered(), label);
                assertEquals(
                        mark == Step.START && end == Step.CONSUME ? 1 : 0,
                        one.sentAndConsumed() + other.sentAndConsumed(),
                        label);
                assertEquals(0, one.uncertain() + other.uncertain(), label);
                assertEquals(0, one.inexact().size() + other.inexact().size(), label);
            }
        }
    }

    @Test
    void shouldBeInexactIfTheTargetLacksATransferThatItHasConfirmed() throws Exception {
        assertEquals(
                1,
                report(write(0, Step.SETTLE), write(1, Step.TAKE), Step.START)
                        .inexact()
                        .size());
    }

    @Test
    void shouldRejectACopyThatEndsBeforeWhatTheNewSiteHasReceived() throws Exception {
        Path promoted = root.resolve("promoted");
        try (BlockingJournalWriter writer = BlockingJournalWriter.openSyncedOnClose(
                JournalConfig.builder(promoted).segmentLength(64 * 1024).build())) {
            SiteEpoch epoch = new SiteEpoch(1, 1, NOW_MS, SiteEpoch.ForcedPromotion.NONE);
            SiteState standby = new SiteState(1, 2, SiteRole.STANDBY, epoch, 0);
            SiteMark received = new SiteMark(new MarkId(Step.SEND.mark(), 1), NOW_MS, 0, 0, true, 0);
            SiteMark cut = new SiteMark(new MarkId(Step.START.mark(), 1), NOW_MS, 0, 0, true, 0);
            SiteStore.override(standby, writer.journal());
            new SiteStore().append(cut, writer.journal());
            new LogSpool().append(received, new byte[1], 0, 1, writer.journal());
            SiteStore.override(standby.promoted(cut.id(), 1, NOW_MS + 1), writer.journal());
        }
        Path stale = write(0, Step.START);

        IOException refusal = assertThrows(IOException.class, () -> compare(stale, promoted));

        assertTrue(refusal.getMessage().contains("this copy is stale"), refusal::toString);
        assertEquals(1, compare(write(0, Step.SEND), promoted).lost());
    }

    private static LossReport.Summary compare(Path oldSite, Path newSite) throws Exception {
        LossReport.Journals journals = new LossReport.Journals(oldSite, newSite, 0);
        return LossReport.write(journals, List.of(), List.of(), new Discarded(), _ -> {}, NOW_MS);
    }

    private static List<Step> upTo(Step end) {
        return List.of(Step.values()).subList(0, end.ordinal() + 1);
    }

    private static LossReport.Summary report(Path own, Path other, Step mark) throws Exception {
        return LossReport.write(
                new LossReport.Journals(own, null, mark.mark()),
                List.of(new LossReport.Journals(other, null, mark.mark())),
                List.of(),
                new Discarded(),
                warning -> assertTrue(warning.contains("cannot prove"), warning),
                NOW_MS);
    }

    private Path write(int shard, Step end) throws Exception {
        Path directory = root.resolve(end.name() + shard);
        try (BlockingJournalWriter writer = BlockingJournalWriter.openSyncedOnClose(
                JournalConfig.builder(directory).segmentLength(64 * 1024).build())) {
            JournalEffectWriter effects = new JournalEffectWriter(Durability.OS);
            effects.open(writer.journal());
            SiteStore.override(
                    new SiteState(
                            1, 1, SiteRole.PRIMARY, new SiteEpoch(1, 1, NOW_MS, SiteEpoch.ForcedPromotion.NONE), 0),
                    writer.journal());
            ShardMembership membership = new ShardMembership();
            membership.set(shard, MAP, effects);
            effects.destinationCreated(QUEUE, true, "orders", DestinationOrigin.DECLARED, "");
            for (Step step : upTo(end)) {
                if (step.shard == shard && step != Step.START) {
                    try (RecordGroup group = effects.openGroup()) {
                        apply(step, membership, effects);
                        group.end();
                    }
                }
                new SiteStore()
                        .append(new SiteMark(new MarkId(step.mark(), 1), NOW_MS, 0, 0, true, shard), writer.journal());
            }
        }
        return directory;
    }

    /** The message is numbered 10, then 20, then 30. A transfer has the next number of its source. */
    private static void apply(Step step, ShardMembership membership, JournalEffectWriter effects) throws Exception {
        StoredMessage message = StoredMessage.of(new MessageImportEncoder()
                .write(Map.of("destination", "queue://orders", "bodyKind", "text", "body", "text"))
                .encoded());
        int other = 1 - step.shard;
        long leaving = 10L + 10L * step.shard;
        switch (step) {
            case SEND ->
                effects.messageAdded(
                        leaving, new JournalEffectWriter.ProducerSequence(0, 0), ints(QUEUE), false, message);
            case TAKE, TAKE_BACK ->
                membership
                        .outgoing()
                        .set(
                                new OutgoingHandover.Transfer(
                                        leaving + 1,
                                        1,
                                        QUEUE,
                                        other,
                                        HandoverScope.ALL,
                                        List.of(
                                                new OutgoingHandover.TakenMessage(leaving - 1, 0),
                                                new OutgoingHandover.TakenMessage(leaving, 0))),
                                effects);
            case STORE, STORE_BACK -> {
                long arriving = 20L + 10L * other;
                effects.messageRelocated(arriving - 1, true, ints(QUEUE), ints(0), longs(0), message);
                effects.messageRelocated(arriving, false, ints(QUEUE), ints(0), longs(0), message);
                membership
                        .incoming()
                        .decide(
                                new TransferFragment(11L + 10L * other, 1, other, step.shard, 0, 0, 0, new byte[0]),
                                true,
                                0,
                                effects);
            }
            case SETTLE, SETTLE_BACK -> {
                membership.outgoing().set(null, effects);
                effects.messagesRemoved(QUEUE, longs(leaving));
            }
            default -> effects.messagesRemoved(QUEUE, longs(30));
        }
    }

    private static IntArrayList ints(int value) {
        return new IntArrayList(new int[] {value}, 1, -1);
    }

    private static LongArrayList longs(long value) {
        return new LongArrayList(new long[] {value}, 1, -1);
    }
}
