package io.epona.broker.recovery;

import io.epona.broker.effects.MessageHeaderDecoder;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.storage.effect.CheckpointEffectSink;
import io.epona.broker.storage.effect.EffectReader;
import io.epona.broker.storage.effect.EffectType;
import io.epona.broker.storage.effect.UnsupportedJournalFormatException;
import io.epona.journal.CheckpointReader;
import io.epona.journal.Journal;
import io.epona.journal.JournalCorruptException;
import io.epona.journal.JournalRecordView;
import io.epona.journal.JournalRecoveryHandler;
import io.epona.journal.JournalSegment;
import io.epona.logging.AsyncLogger;
import java.util.List;
import org.agrona.DirectBuffer;

/** Rebuilds the broker's state from the effects in the journal. */
public final class BrokerRecovery implements JournalRecoveryHandler {
    private static final AsyncLogger LOGGER = AsyncLogger.of(BrokerRecovery.class);

    private final BrokerState state;
    private final EffectApplier applier;
    private final EffectReader effects;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();

    private long checkpointPosition;
    private long checkpointLength;
    private long logStart;
    private boolean hasEffects;

    /** @param state an empty state */
    public BrokerRecovery(BrokerState state) {
        this.state = state;
        applier = new EffectApplier(state);
        effects = new EffectReader(applier);
    }

    @Override
    public boolean onCheckpoint(CheckpointReader reader) {
        // A checkpoint's records have no log positions, so the first compaction rewrites them.
        CheckpointEffectSink.read(reader, (type, buffer, offset) -> applyOrFail(type, buffer, offset, 0));
        checkpointPosition = reader.position();
        checkpointLength = reader.length();
        return true;
    }

    /** The log position at which the recovered checkpoint began, 0 if there was none. */
    public long checkpointPosition() {
        return checkpointPosition;
    }

    public long checkpointLength() {
        return checkpointLength;
    }

    @Override
    public void onRecord(JournalRecordView view) {
        applyOrFail(view.type(), view.buffer(), view.offset(), view.position());
    }

    @Override
    public boolean joinsNextGroup(int type) {
        return state.site().joinsNextGroup(type);
    }

    /** Forgets what a restart would no longer find, since a follower or standby stays in recovery for months. */
    @Override
    public void onLogStart(Journal journal) {
        long position = journal.oldestPosition();
        if (position > Math.max(logStart, checkpointPosition)) {
            logStart = position;
            applier.forgetBefore(position);
            state.history().attach(journal);
            state.journaledParts().forEach(part -> part.forgetBefore(position));
        }
    }

    @Override
    public long keptPosition() {
        return state.site().acknowledgedPosition(logStart);
    }

    /** Whether the journal was restored from a backup, and no broker has served it since. */
    public boolean isNewlyRestored() {
        return state.versions().isNewlyRestored();
    }

    /** Whether a broker has ever written to the journal. */
    public boolean hasEffects() {
        return hasEffects;
    }

    @Override
    public void onEnd(JournalSegment oldest) throws JournalCorruptException {
        MissingOldSegmentsCheck check = new MissingOldSegmentsCheck(oldest);
        if (checkpointPosition == 0) {
            check.requireStart(state.logStart().position(), unknownQueues());
        } else {
            check.requireMessages(state.destinations().durableQueues());
            check.requireBodies(state.bodies());
        }
    }

    /** Any failure to apply an effect prevents startup, with an error that identifies the effect. */
    private void applyOrFail(int type, DirectBuffer buffer, int offset, long position) {
        UnsupportedJournalFormatException.check(header.wrap(buffer, offset).version());
        try {
            apply(type, buffer, offset, position);
        } catch (RuntimeException e) {
            String location = position == 0 ? "checkpoint (without it, the log is read)" : "log";
            throw new IllegalStateException(
                    "cannot apply effect: recordType=" + type + " position=" + position + " in=" + location + " cause="
                            + e.getMessage(),
                    e);
        }
    }

    private void apply(int id, DirectBuffer buffer, int offset, long position) {
        EffectType type = EffectType.of(id);
        if (type == null) {
            throw EffectApplier.unknownEffect(id, position);
        }
        hasEffects = true;
        effects.read(type, buffer, offset, position);
    }

    /** The queues without a creation record. They occur only in a journal that has lost records. */
    public List<MessageQueue> unknownQueues() {
        return applier.unknownQueues();
    }

    /** Called after the whole journal is read. */
    public void finish(long nowMs) {
        for (MessageQueue queue : unknownQueues()) {
            if (queue.messageCount() > 0) {
                LOGGER.warn("messages of an unknown queue: number={} count={}", queue.number(), queue.messageCount());
            }
        }
        applier.finish(checkpointPosition, nowMs);
        state.numbers().advanceTo(nowMs);
    }
}
