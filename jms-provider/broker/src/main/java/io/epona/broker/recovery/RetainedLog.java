package io.epona.broker.recovery;

import io.epona.broker.destination.Policies;
import io.epona.broker.history.SegmentNumbers;
import io.epona.broker.settings.Retention;
import io.epona.journal.Journal;
import io.epona.journal.JournalSegment;
import java.util.List;
import java.util.function.LongSupplier;
import org.agrona.concurrent.EpochClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The part of the log that is kept because somebody may want its messages again, though nothing in it is needed. Event loop
 * only.
 */
public final class RetainedLog {
    private static final Logger LOGGER = LoggerFactory.getLogger(RetainedLog.class);
    private static final long UNKNOWN = -1;

    /** With room for fewer segments the disk would soon be full, and new messages would be refused. */
    private static final int FREE_SEGMENTS = 2;

    /** It takes about so long until a segment that was given up is free. */
    private static final long ROOM_CHECK_MS = 100;

    private final Journal journal;
    private final Policies policies;
    private final EpochClock clock;
    private List<Retention> retentions;
    /** The oldest segment that is kept. */
    private long start;

    private long end;
    /** When the next one was begun, {@link #UNKNOWN} if there is none. */
    private long endedMs;

    private long roomCheckedMs;
    private boolean isCutShort;
    private boolean isWarned;
    /** Segments before this position were given up because the disk filled up. */
    private long givenUpEnd;

    private LongSupplier pinned = () -> Long.MAX_VALUE;
    private BrokerState state;

    public RetainedLog(Journal journal, Policies policies, EpochClock clock) {
        this.journal = journal;
        this.policies = policies;
        this.clock = clock;
    }

    /** Also keeps what readers have pinned, and the large transactions that are committed in what is kept. */
    public void keepFor(LongSupplier oldestPin, BrokerState brokerState) {
        pinned = oldestPin;
        state = brokerState;
    }

    /** Where it begins; the append position if nothing is kept. */
    long start() {
        long pin = pinned.getAsLong();
        if (policies.retentions().isEmpty() && pin == Long.MAX_VALUE) {
            return journal.appendPosition();
        }
        long wanted = Math.min(startOfKept(), pin);
        if (state != null && wanted >= journal.oldestEndPosition() && beginsNeededTransaction(wanted)) {
            wanted = journal.oldestPosition();
        }
        checkRoom(Math.max(wanted, givenUpEnd));
        // Once there is room again, pins count also in what was given up and is still there.
        return Math.max(wanted, isCutShort ? givenUpEnd : Math.min(givenUpEnd, pin));
    }

    /** Whether a large transaction began in the oldest segment, and is open or was committed in the log from a position on. */
    private boolean beginsNeededTransaction(long position) {
        if (!state.large().isAnyOpen() && !state.history().hasCommits()) {
            return false;
        }
        SegmentNumbers segments = state.history().segments();
        long after = segments.dropped();
        long last = segments.before(journal.oldestEndPosition());
        return state.large().isAnyOpen(after, last)
                || state.history().isAnyCommittedAfter(after, last, segments.before(position));
    }

    /** Gives up the segment with a position if the disk fills up, unless it is the newest. */
    private void checkRoom(long position) {
        long nowMs = clock.time();
        if (Math.abs(nowMs - roomCheckedMs) < ROOM_CHECK_MS || position >= journal.appendPosition()) {
            return;
        }
        roomCheckedMs = nowMs;
        JournalSegment segment = journal.segment(Math.max(position, journal.oldestPosition()));
        long segmentEnd = segment.basePosition() + segment.length();
        if (segmentEnd >= journal.appendPosition() && !isCutShort) {
            return;
        }
        boolean isFilling = !journal.hasRoomFor((long) FREE_SEGMENTS * journal.segmentLength());
        if (isFilling && !isWarned) {
            isWarned = true;
            LOGGER.warn("disk fills up, so messages are not retained as long as they should be: {}", describe());
        }
        isCutShort = isFilling;
        if (isFilling && segmentEnd < journal.appendPosition()) {
            givenUpEnd = segmentEnd;
        }
    }

    private long startOfKept() {
        List<Retention> wanted = policies.retentions();
        if (wanted.isEmpty()) {
            return journal.appendPosition();
        }
        if (wanted != retentions || start < journal.oldestPosition()) {
            retentions = wanted;
            look(journal.oldestPosition());
        }
        long nowMs = clock.time();
        while (hasEnded() && !isKept(nowMs)) {
            look(end);
            isWarned &= start < givenUpEnd;
        }
        return start;
    }

    private String describe() {
        return journal.describeSpace() + " retainedLength=" + journal.logLength();
    }

    private void look(long position) {
        JournalSegment segment = journal.segment(position);
        start = segment.basePosition();
        end = start + segment.length();
        endedMs = UNKNOWN;
    }

    /** Whether the segment is not the newest one. */
    private boolean hasEnded() {
        if (endedMs == UNKNOWN && journal.appendPosition() > end) {
            endedMs = journal.segment(end).createdMs();
        }
        return endedMs != UNKNOWN;
    }

    private boolean isKept(long nowMs) {
        for (int i = 0; i < retentions.size(); i++) {
            if (retentions.get(i).keeps(nowMs - endedMs, journal.appendPosition() - end)) {
                return true;
            }
        }
        return false;
    }
}
