package io.epona.broker.admin;

import io.epona.broker.admin.Replays.Means;
import io.epona.broker.admin.Replays.Wanted;
import io.epona.broker.agent.HeapBudget;
import io.epona.broker.agent.HeapSizes;
import io.epona.broker.agent.RefusedException;
import io.epona.broker.agent.Throttle;
import io.epona.broker.destination.Requester;
import io.epona.broker.destination.Target;
import io.epona.broker.past.HistoryReader;
import io.epona.broker.session.Connection;
import io.epona.broker.store.EffectWriter;
import io.epona.broker.store.EffectWriter.Origin;
import io.epona.broker.store.EffectWriter.StoredMessage;
import io.epona.broker.store.MessageRewriter;
import io.epona.journal.JournalFailedException;
import io.epona.protocol.ErrorCode;

/**
 * Executes one request of a replay: reads part of the log and republishes the matching messages, in short event loop
 * tasks. Pauses while the disk lags. Event loop only.
 */
final class ReplayStep implements Throttle.Waiter {
    /** The bytes of log that one task reads. */
    private static final int TASK_LENGTH = 256 * 1024;

    private static final long DISK_PAUSE_MS = 1;

    /** The maximum number of tasks per request. */
    private static final int TASKS = 128;

    private final Means means;
    private final Replays replays;
    private final Connection connection;
    private final int generation;
    private final Wanted wanted;
    private final HistoryReader past;
    private final long last;
    private final MessageRewriter rewriter = new MessageRewriter();
    private int taskCount;
    private long count;
    private boolean isOver;

    /**
     * Creates a step, which starts when it is scheduled.
     *
     * @param last the number of the last message to replay
     */
    ReplayStep(Means means, Replays replays, Connection connection, Wanted wanted, HistoryReader past, long last) {
        this.means = means;
        this.replays = replays;
        this.connection = connection;
        this.generation = connection.generation();
        this.wanted = wanted;
        this.past = past;
        this.last = last;
    }

    void schedule() {
        means.loop().schedule(0, this::run);
    }

    @Override
    public void grantCredit() {
        schedule();
    }

    /** Cancels this step because another request continues the replay. */
    void giveWay() {
        isOver = true;
        if (isAwaited()) {
            refuse(new RefusedException(
                    ErrorCode.ILLEGAL_STATE, "another request has taken over this replay: replay=" + wanted.replay()));
        }
    }

    private boolean isAwaited() {
        return connection.generation() == generation && connection.peer() != null;
    }

    private void refuse(RefusedException e) {
        means.answers().refuse(connection, wanted.request(), e);
    }

    private void run() {
        if (isOver) {
            return;
        } else if (!isAwaited()) {
            // After a resume the client resends the request.
            end();
            return;
        } else if (means.throttle().isDiskBusy()) {
            means.loop().schedule(DISK_PAUSE_MS, this::run);
            return;
        } else if (means.throttle().mustWait(this)) {
            return;
        }
        try {
            Target target = requireTarget();
            means.state().effects().patient(true).run(() -> publishSome(target));
        } catch (RefusedException e) {
            past.close();
            end();
            refuse(e);
            return;
        } catch (JournalFailedException e) {
            past.close();
            end();
            refuse(new RefusedException(ErrorCode.ILLEGAL_STATE, "replay is incomplete: cause=" + e.getMessage()));
            return;
        }
        taskCount++;
        if (past.isAtEnd() || taskCount == TASKS) {
            end();
            replays.onDone(connection, wanted, count, past);
        } else {
            schedule();
        }
    }

    private void end() {
        isOver = true;
        replays.onEnded(this, wanted.replay());
    }

    private Target requireTarget() throws RefusedException {
        replays.requireSource(wanted);
        if (means.state().destinations().findQueue(wanted.target()) == null) {
            throw new RefusedException(ErrorCode.NO_SUCH_DESTINATION, "queue was deleted: name=" + wanted.target());
        } else if (means.throttle().isDiskFull() || !means.throttle().hasRoomFor(TASK_LENGTH)) {
            throw new RefusedException(
                    ErrorCode.RESOURCES_EXHAUSTED, means.throttle().describeFullDisk());
        } else if (!means.throttle().heap().tryChargeBatch(HeapBudget.Use.STORAGE, TASK_LENGTH)) {
            throw means.throttle().heap().reject(ErrorCode.RESOURCES_EXHAUSTED, HeapSizes.ENTRY);
        }
        return means.state().destinations().target(wanted.target(), true, Requester.BROKER);
    }

    private void publishSome(Target target) {
        EffectWriter effects = means.state().effects();
        past.refill(TASK_LENGTH);
        while (past.next(last)) {
            StoredMessage copy = rewriter.toQueueAgain(past.message(), wanted.target(), past.dueMs(replays.nowMs()));
            Origin origin = new Origin(wanted.replay(), past.number());
            means.state().publisher().publish(target, copy, null, origin, true);
            means.state().producers().advance(wanted.replay(), past.number(), effects.lastPosition());
            count++;
        }
        // The log pin also advances where nothing matched, so a resumed replay must not need that part again.
        replays.notePassed(wanted.replay(), past.isAtEnd() ? last : past.number());
    }
}
