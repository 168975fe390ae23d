package io.epona.broker.recovery.compaction;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.delivery.MessageNumberSequence;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.recovery.BrokerRecovery;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.storage.effect.CheckpointEffectSink;
import io.epona.broker.storage.effect.ConnectionId;
import io.epona.broker.storage.effect.ExpectedJournalStart;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournaledState;
import io.epona.journal.CheckpointWriter;
import io.epona.journal.Journal;
import io.epona.protocol.Durability;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;

/**
 * Periodically writes a checkpoint of the broker's state, so that startup need not read the whole log.
 *
 * <p>The checkpoint is written in short steps between frames, while the state changes. Recovery applies all effects
 * since the checkpoint began. Effects are idempotent, so it does not matter which of them the checkpoint already
 * contains.
 */
public final class Checkpointer {
    /** The budget of one step, in entries. Even an empty queue has a cost. */
    private static final int STEP_LIMIT = 16_384;

    private static final int PAGES_AHEAD = STEP_LIMIT / QueueEntryChunk.CAPACITY;
    private static final int QUEUE_COST = 16;
    private static final int STATEMENT_COST = 16;

    /** A checkpoint is due when the log has grown by this multiple of the last checkpoint's size. */
    private static final int INTERVAL_FACTOR = 4;

    /** A non-persistent message is not written, but counts as this size: a checkpoint must page it in to know. */
    private static final int ENTRY_COST_BYTES = 4;

    /** The minimum interval between checkpoints, in segments. */
    private static final int INTERVAL_SEGMENTS = 2;

    /**
     * The minimum interval, in segments, after a checkpoint that is not tiny: thousands of queues take little space but
     * a long time to write.
     */
    private static final int LONG_INTERVAL_SEGMENTS = 6;

    private static final int LONG_INTERVAL_FACTOR = 64;

    /** The log growth since the last checkpoint that justifies another one at shutdown. */
    private static final long WORTHWHILE_LENGTH = 1024 * 1024;

    private final Journal journal;
    private final MessageNumberSequence numbers;
    private final DestinationRegistry destinations;
    private final List<JournaledState> recorded;
    private final JournalEffectWriter effects;
    private final ExpectedJournalStart logStart;
    private final BrokerEventLoop loop;

    private long lastPosition;
    private long lastLength;
    private long visitedCount;
    private long position;
    private CheckpointWriter writer;
    private CheckpointEffectSink sink;
    private Iterator<Consumer<JournalEffectWriter>> statements;
    private Iterator<MessageQueue> queues;
    private MessageQueue queue;
    private int priority;
    private long number;
    private boolean isCommitted;
    private boolean isRequested;
    private boolean isParked;
    private BrokerEventLoop.Timer retryTimer = () -> {};

    public Checkpointer(
            Journal journal,
            BrokerState state,
            List<JournaledState> recorded,
            BrokerRecovery recovery,
            BrokerEventLoop loop) {
        this.loop = loop;
        this.journal = journal;
        this.numbers = state.numbers();
        this.destinations = state.destinations();
        this.recorded = recorded;
        logStart = state.logStart();
        effects = new JournalEffectWriter(Durability.OS, state.versions());
        lastPosition = recovery.checkpointPosition();
        lastLength = recovery.checkpointLength();
    }

    /**
     * Performs one step if there is work.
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
            // The next checkpoint may begin only once this one is done.
            isCommitted = true;
            return false;
        }
        if (!isParked && !writer.isSaturated() && !writeSome(false)) {
            commit();
        }
        return !isCommitted && !isParked;
    }

    /** Whether a checkpoint is being completed in the background, of whose outcome nothing notifies the event loop. */
    public boolean isWaiting() {
        return writer != null && isCommitted;
    }

    /** Requests a checkpoint soon, for example so that the next startup does not read a damaged part of the log. */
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
        retryTimer.cancel();
        position = journal.appendPosition();
        writer = journal.beginCheckpoint();
        sink = new CheckpointEffectSink(writer);
        effects.open(sink);
        isCommitted = false;
        visitedCount = 0;
        writeNumbers();
        logStart.writeAtLeast(sink, journal.oldestPosition());
        statements = recorded.stream()
                .flatMap(part -> part.checkpointSteps().stream())
                .iterator();
        queues = destinations.durableQueuesSnapshot().iterator();
        nextQueue();
    }

    private void writeNumbers() {
        effects.numbersGiven(numbers.last(), numbers.lastCoarse(), destinations.lastNumber());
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

    /** @return whether more remains to be written */
    private boolean writeSome(boolean mayBlock) {
        int budget = STEP_LIMIT;
        while (statements.hasNext() && budget > 0) {
            statements.next().accept(effects);
            budget -= STATEMENT_COST;
        }
        while (queue != null && budget > 0) {
            boolean isEmpty = queue.messageCount() == 0;
            QueueEntryChunk chunk = isEmpty ? null : queue.entries().chunkAfter(priority, number);
            if (chunk != null && !mayBlock && !chunk.fetch(PAGES_AHEAD)) {
                isParked = true;
                journal.reads().park(() -> isParked = false);
                break;
            } else if (chunk != null) {
                effects.messagesIndexed(queue.number(), priority, chunk);
                number = chunk.lastNumber();
                budget -= chunk.size();
                visitedCount += chunk.size();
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
        // A large transaction may commit while the checkpoint is written, and its record does not say how many message
        // numbers it used.
        writeNumbers();
        sink.flush();
        lastLength = Math.max(writer.length(), visitedCount * ENTRY_COST_BYTES);
        writer.commit();
        isCommitted = true;
    }

    private void end() {
        if (writer.retryDelayMs() > 0) {
            retryTimer = loop.schedule(writer.retryDelayMs(), this::request);
        }
        lastPosition = position;
        writer = null;
        sink = null;
    }

    /** Writes a checkpoint at shutdown, which closing the journal completes. Blocks while it is written. */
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
            } else if (!writeSome(true)) {
                commit();
            }
        }
    }
}
