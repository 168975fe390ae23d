package io.epona.jms.admin;

import io.epona.jms.link.AdminRequestSender.BulkStepResult;
import io.epona.jms.link.AdminRequestSender.QueueCursor;
import io.epona.jms.request.AdminSession;
import io.epona.protocol.reason.ReasonTexts;
import jakarta.jms.JMSException;
import jakarta.jms.ResourceAllocationException;
import java.util.Objects;
import java.util.function.LongConsumer;

/**
 * A replay that the broker remembers by name until it is finished, or has been idle for the time given at {@link
 * EponaAdmin#continueReplay}. Thread-safe, like {@link EponaAdmin}.
 */
public final class NamedReplay {
    private final AdminSession shard;
    private final String name;
    private final Replay replay;

    /**
     * The result of {@link NamedReplay#begin}.
     *
     * @param number the replay's number
     * @param isResumed whether it was started earlier, in which case it keeps its original time range
     */
    public record Start(long number, boolean isResumed) {}

    NamedReplay(AdminSession shard, String name, Replay replay) {
        this.shard = shard;
        this.name = name;
        this.replay = Objects.requireNonNull(replay, "replay");
    }

    /**
     * Finds the unfinished replay of this name, or registers a new one, without replaying any message yet.
     *
     * @throws JMSException for the same reasons as {@link EponaAdmin#replay}
     */
    public Start begin() throws JMSException {
        BulkStepResult handled = shard.call(MessageRequests.replay(replay, name, QueueCursor.START, false));
        return new Start(handled.cursor().lastMessage(), handled.count() != 0);
    }

    /**
     * Runs the rest of a replay, then releases the name if it refers to that replay.
     *
     * @param number the replay's number
     * @param progress periodically receives the number replayed by this call so far
     * @return the number of messages replayed by this call
     * @throws ResourceAllocationException as {@link EponaAdmin#continueReplay} does; the name is then kept
     */
    public long finish(long number, LongConsumer progress) throws JMSException {
        long count = 0;
        QueueCursor cursor = new QueueCursor(number, 0, 0);
        boolean isComplete = false;
        while (!isComplete) {
            BulkStepResult handled = step(cursor, count);
            count += handled.count();
            cursor = handled.cursor();
            isComplete = handled.isComplete();
            progress.accept(count);
        }
        // The name outlives the last message; otherwise a program that missed the final response would replay
        // everything twice.
        forget(number);
        return count;
    }

    private BulkStepResult step(QueueCursor cursor, long countSoFar) throws JMSException {
        try {
            return shard.call(MessageRequests.replay(replay, name, cursor, false));
        } catch (ResourceAllocationException e) {
            if (!ReasonTexts.isWouldEvict(e.getMessage())) {
                throw e;
            }
            throw new ResourceAllocationException(
                    e.getMessage() + " replay=" + cursor.lastMessage() + " replayed=" + countSoFar, e.getErrorCode());
        }
    }

    /** Abandons the unfinished replay of this name, if any, so that {@link #begin} starts a new one. */
    public void forget() throws JMSException {
        forget(0);
    }

    private void forget(long number) throws JMSException {
        if (!name.isEmpty()) {
            shard.call(MessageRequests.replay(replay, name, new QueueCursor(number, 0, 0), true));
        }
    }
}
