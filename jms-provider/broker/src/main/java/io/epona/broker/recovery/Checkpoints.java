package io.epona.broker.recovery;

import io.epona.broker.queue.EntryChunk;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.store.CheckpointSink;
import io.epona.broker.store.ConnectionId;
import io.epona.broker.store.EffectWriter;
import io.epona.broker.store.Recorded;
import io.epona.journal.CheckpointWriter;
import io.epona.journal.Journal;
import io.epona.protocol.Durability;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;

/**
 * Writes the broker's state beside the journal from time to time, so that a start need not read all of the log. It does so
 * in steps that pass between two frames, while the state changes: whoever reads the checkpoint applies all effects since it
 * was begun, and since each of them says what is, it does not matter which of them the checkpoint contains already.
 */
public final class Checkpoints {
    /** How much of the state one step writes, in entries; a queue costs something even if it is empty. */
    private static final int STEP_LIMIT = 16_384;

    private static final int QUEUE_COST = 16;
    private static final int STATEMENT_COST = 16;

    /** A checkpoint is due when the log since the last one is this many times as long as that was... */
    private static final int INTERVAL_FACTOR = 4;

    /** ...but not before this many segments are full... */
    private static final int INTERVAL_SEGMENTS = 2;

    /** ...nor, if it is not short beside these, before so many are: thousands of queues take long to write, and little room. */
    private static final int LONG_INTERVAL_SEGMENTS = 6;

    private static final int LONG_INTERVAL_FACTOR = 64;

    /** How much log since the last checkpoint makes another one worth while as the broker stops. */
    private static final long WORTHWHILE_LENGTH = 1024 * 1024;

    private final Journal journal;
    private final BrokerState state;
    private final List<Recorded> recorded;
    private final EffectWriter effects;

    private long lastPosition;
    private long lastLength;
    private long position;
    private CheckpointWriter writer;
    private CheckpointSink sink;
    private Iterator<Consumer<EffectWriter>> statements;
    private Iterator<MessageQueue> queues;
    private MessageQueue queue;
    private int priority;
    private long number;
    private boolean isCommitted;
    private boolean isRequested;

    public Checkpoints(Journal journal, BrokerState state, List<Recorded> recorded, Recovery recovery) {
        this.journal = journal;
        this.state = state;
        this.recorded = recorded;
        effects = new EffectWriter(Durability.OS, state.effects().format());
        lastPosition = recovery.checkpointPosition();
        lastLength = recovery.checkpointLength();
    }

    /**
     * Does one step if there is something to do.
     *
     * @return whether another step should follow
     */
    public boolean step() {
        if (writer == null) {
            if (!isDue()) {
                return false;
            }
            begin();
        } else if (isCommitted) {
            if (writer.isDone()) {
                end();
            }
            return false;
        }
        if (writer.failure() != null) {
            end();
            return false;
        }
        if (!writer.isSaturated() && !writeSome(STEP_LIMIT)) {
            commit();
        }
        return !isCommitted;
    }

    /** Has a checkpoint written soon, so that a start does not read the log up to here, which is damaged. */
    public void request() {
        isRequested = true;
    }

    private boolean isDue() {
        long longInterval = (long) LONG_INTERVAL_SEGMENTS * journal.segmentLength();
        long interval = Math.max(
                Math.max((long) INTERVAL_SEGMENTS * journal.segmentLength(), INTERVAL_FACTOR * lastLength),
                Math.min(longInterval, LONG_INTERVAL_FACTOR * lastLength));
        return isRequested || journal.appendPosition() - lastPosition >= interval;
    }

    private void begin() {
        isRequested = false;
        position = journal.appendPosition();
        writer = journal.beginCheckpoint();
        sink = new CheckpointSink(writer);
        effects.open(sink);
        isCommitted = false;
        writeNumbers();
        statements =
                recorded.stream().flatMap(part -> part.statements().stream()).iterator();
        queues = state.destinations().durableQueuesNow().iterator();
        nextQueue();
    }

    private void writeNumbers() {
        effects.numbersGiven(
                state.publisher().lastNumber(), state.destinations().lastNumber());
    }

    private void nextQueue() {
        queue = queues.hasNext() ? queues.next() : null;
        priority = 0;
        number = 0;
        if (queue != null) {
            for (Object holder : queue.awaitedHolders().all()) {
                effects.consumersAttached((ConnectionId) holder, queue.number());
            }
        }
    }

    /** @return whether there are more */
    private boolean writeSome(int limit) {
        int budget = limit;
        while (statements.hasNext() && budget > 0) {
            statements.next().accept(effects);
            budget -= STATEMENT_COST;
        }
        while (queue != null && budget > 0) {
            boolean isEmpty = queue.messageCount() == 0;
            EntryChunk chunk = isEmpty ? null : queue.chunkAfter(priority, number);
            if (chunk != null) {
                effects.messagesIndexed(queue.number(), priority, chunk);
                number = chunk.number(chunk.size() - 1);
                budget -= chunk.size();
            } else if (isEmpty || ++priority == MessageQueue.PRIORITIES) {
                nextQueue();
                budget -= QUEUE_COST;
            } else {
                number = 0;
            }
        }
        return statements.hasNext() || queue != null;
    }

    private void commit() {
        // A large transaction may be committed while the checkpoint is written. Its record does not say how many
        // numbers it
        // took.
        writeNumbers();
        sink.flush();
        lastLength = writer.length();
        writer.commit();
        isCommitted = true;
    }

    private void end() {
        // One that failed is tried again when the next is due: until then a start takes longer, and that is all.
        lastPosition = position;
        writer = null;
        sink = null;
    }

    /** The broker stops: writes a checkpoint that closing the journal will complete. Blocks while it is written. */
    public void finish(Runnable pause) {
        if (writer != null && isCommitted && writer.isDone()) {
            end();
        }
        if (writer == null && (isRequested || journal.appendPosition() - lastPosition >= WORTHWHILE_LENGTH)) {
            begin();
        }
        while (writer != null && !isCommitted && writer.failure() == null) {
            if (writer.isSaturated()) {
                pause.run();
            } else if (!writeSome(STEP_LIMIT)) {
                commit();
            }
        }
    }
}
