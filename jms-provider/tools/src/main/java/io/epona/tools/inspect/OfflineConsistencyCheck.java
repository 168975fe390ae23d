package io.epona.tools.inspect;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.recovery.BrokerRecovery;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.recovery.ConsistencyCheck;
import io.epona.broker.storage.site.SiteRole;
import io.epona.broker.storage.site.SiteState;
import io.epona.broker.transaction.xa.XaBranch;
import io.epona.journal.JournalCorruptException;
import io.epona.journal.JournalOpenException;
import io.epona.journal.JournalRecordView;
import io.epona.journal.JournalRecoveryHandler;
import io.epona.journal.JournalSegment;
import io.epona.journal.ReadOnlyJournalInspector;
import io.epona.protocol.BranchXid;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The result of running the broker's recovery and audit read-only on a journal, which may be in use.
 *
 * @param isConclusive false if a running broker changed the journal during every attempt
 * @param problems why a broker would reject the journal or recover it incompletely
 */
public record OfflineConsistencyCheck(boolean isConclusive, List<String> problems) {
    static final String INCOMPLETE_BOOTSTRAP =
            "journal is an incomplete seed, which lacks messages and has consumed ones";

    private static final int ATTEMPTS = 5;
    /** The time only decides which messages are due and which outcomes are kept, and neither matters here. */
    private static final long NOW_MS = 0;

    /**
     * Blocks while the journal is read. A running broker can cause a transient problem, such as dropping a segment that
     * is being read, so a problem counts only if two consecutive attempts find it.
     *
     * @param directory the directory of the segments
     * @throws IOException if a file cannot be read
     */
    public static OfflineConsistencyCheck of(Path directory) throws IOException {
        Object previous = null;
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            try {
                List<String> problems = attempt(directory);
                if (problems.isEmpty() || problems.equals(previous)) {
                    return new OfflineConsistencyCheck(true, problems);
                }
                previous = problems;
            } catch (IOException e) {
                if (e.toString().equals(previous)) {
                    throw e;
                }
                previous = e.toString();
            }
        }
        return new OfflineConsistencyCheck(false, List.of());
    }

    /** The problems that are damage, which a bootstrap that is under way is not. */
    public int damageCount() {
        return problems.contains(INCOMPLETE_BOOTSTRAP) ? 0 : problems.size();
    }

    /** A broker starts from the checkpoint, but must also be able to start without it. */
    private static List<String> attempt(Path directory) throws IOException {
        try {
            ReadOnlyJournalInspector inspection = ReadOnlyJournalInspector.open(directory);
            List<String> problems = recover(inspection, true).problems();
            return problems.isEmpty() && inspection.checkpoint().isPresent()
                    ? recover(inspection, false).problems()
                    : problems;
        } catch (JournalOpenException
                | IllegalStateException
                | IllegalArgumentException
                | IndexOutOfBoundsException e) {
            // These exceptions would prevent EponaBroker from starting.
            return List.of(String.valueOf(e.getMessage()));
        }
    }

    /**
     * The result of a read-only recovery.
     *
     * @param messageCount of all queues and durable subscriptions
     * @param problems the findings of the audit, which do not keep a broker from starting
     * @param inDoubt the prepared XA branches that a transaction manager decides
     */
    public record Recovery(
            long endPosition, long messageCount, List<String> problems, List<BranchXid> inDoubt, SiteState site) {}

    /** Recovers a journal that is not in use, once. Blocks, and throws what a starting broker would. */
    public static Recovery recover(ReadOnlyJournalInspector inspection, boolean usesCheckpoint)
            throws IOException, JournalOpenException {
        try (OfflineBrokerState offline = new OfflineBrokerState()) {
            return recover(inspection, usesCheckpoint, offline.state());
        }
    }

    private static Recovery recover(ReadOnlyJournalInspector inspection, boolean usesCheckpoint, BrokerState state)
            throws IOException, JournalOpenException {
        BrokerRecovery recovery = new BrokerRecovery(state);
        long endPosition = inspection.recover(usesCheckpoint ? recovery : new WholeLog(recovery));
        SiteState site = state.siteState();
        if (site.role() == SiteRole.SEEDING) {
            return new Recovery(endPosition, 0, List.of(INCOMPLETE_BOOTSTRAP), List.of(), site);
        }
        recovery.finish(NOW_MS);
        ReadOnlySegmentReferenceCounts log = new ReadOnlySegmentReferenceCounts(inspection.segments(), endPosition);
        state.retainAll(log);
        List<String> problems = new ArrayList<>();
        for (MessageQueue queue : recovery.unknownQueues()) {
            if (queue.messageCount() > 0) {
                problems.add("messages of an unknown queue cannot be consumed: number=" + queue.number() + " messages="
                        + queue.messageCount() + " remedy=\"epona journal export\"");
            }
            // The audit counts the pages of the known queues only.
            queue.retire();
        }
        problems.addAll(new ConsistencyCheck(state, log, List.of()).run(_ -> {}));
        long messageCount = 0;
        for (MessageQueue queue : state.destinations().durableQueues()) {
            messageCount += queue.messageCount();
        }
        List<BranchXid> inDoubt = state.branches().all().stream()
                .filter(branch -> !branch.isCrossShard())
                .map(XaBranch::xid)
                .toList();
        return new Recovery(endPosition, messageCount, problems, inDoubt, site);
    }

    /** Recovers from the whole log, ignoring the checkpoint. */
    private record WholeLog(BrokerRecovery recovery) implements JournalRecoveryHandler {
        @Override
        public void onRecord(JournalRecordView view) {
            recovery.onRecord(view);
        }

        @Override
        public boolean joinsNextGroup(int type) {
            return recovery.joinsNextGroup(type);
        }

        @Override
        public void onEnd(JournalSegment oldest) throws JournalCorruptException {
            recovery.onEnd(oldest);
        }
    }
}
