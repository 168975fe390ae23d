package io.epona.broker.admin;

import io.epona.broker.admin.ReplayRequestHandler.ReplayDependencies;
import io.epona.broker.admin.ReplayRequestHandler.ReplayParameters;
import io.epona.broker.catchup.MessageHistoryReader;
import io.epona.broker.destination.DestinationAuthorizer;
import io.epona.broker.destination.SendDestination;
import io.epona.broker.flow.ProducerThrottle;
import io.epona.broker.runtime.HeapBudget;
import io.epona.broker.runtime.ObjectSizeEstimates;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.session.BrokerConnection;
import io.epona.broker.store.EncodedMessageCopier;
import io.epona.broker.store.JournalEffectWriter;
import io.epona.broker.store.JournalEffectWriter.ProducerSequence;
import io.epona.broker.store.JournalEffectWriter.StoredMessage;
import io.epona.journal.JournalFailedException;
import io.epona.protocol.ErrorCode;

/**
 * Executes one request of a replay: reads part of the log and republishes the matching messages, in short event loop
 * tasks. Pauses while the disk lags. Event loop only.
 */
final class HistoryReplayStep implements ProducerThrottle.Waiter {
    /** The bytes of log that one task reads. */
    private static final int TASK_LENGTH = 256 * 1024;

    private static final long DISK_PAUSE_MS = 1;

    /** The maximum number of tasks per request. */
    private static final int TASKS = 128;

    private final ReplayDependencies dependencies;
    private final ReplayRequestHandler replays;
    private final BrokerConnection connection;
    private final int generation;
    private final ReplayParameters request;
    private final MessageHistoryReader history;
    private final long last;
    private final EncodedMessageCopier rewriter = new EncodedMessageCopier();
    private int taskCount;
    private long count;
    private boolean isOver;

    /**
     * Creates a step, which starts when it is scheduled.
     *
     * @param last the number of the last message to replay
     */
    HistoryReplayStep(
            ReplayDependencies dependencies,
            ReplayRequestHandler replays,
            BrokerConnection connection,
            ReplayParameters request,
            MessageHistoryReader history,
            long last) {
        this.dependencies = dependencies;
        this.replays = replays;
        this.connection = connection;
        this.generation = connection.generation();
        this.request = request;
        this.history = history;
        this.last = last;
    }

    void schedule() {
        dependencies.loop().schedule(0, this::run);
    }

    @Override
    public void grantCredit() {
        schedule();
    }

    /** Cancels this step because another request continues the replay. */
    void supersede() {
        isOver = true;
        if (isAwaited()) {
            reject(new RequestRejectedException(
                    ErrorCode.ILLEGAL_STATE, "another request has taken over this replay: replay=" + request.replay()));
        }
    }

    private boolean isAwaited() {
        return connection.generation() == generation && connection.peer() != null;
    }

    private void reject(RequestRejectedException e) {
        dependencies.responses().reject(connection, request.request(), e);
    }

    private void run() {
        if (isOver) {
            return;
        } else if (!isAwaited()) {
            // After a resume the client resends the request.
            end();
            return;
        } else if (dependencies.throttle().isDiskBusy()) {
            dependencies.loop().schedule(DISK_PAUSE_MS, this::run);
            return;
        } else if (dependencies.throttle().mustWait(this)) {
            return;
        }
        try {
            SendDestination target = requireTarget();
            dependencies.state().effects().deferrable(true).run(() -> publishSome(target));
        } catch (RequestRejectedException e) {
            history.close();
            end();
            reject(e);
            return;
        } catch (JournalFailedException e) {
            history.close();
            end();
            reject(new RequestRejectedException(
                    ErrorCode.ILLEGAL_STATE, "replay is incomplete: cause=" + e.getMessage()));
            return;
        }
        taskCount++;
        if (history.isAtEnd() || taskCount == TASKS) {
            end();
            replays.onDone(connection, request, count, history);
        } else {
            schedule();
        }
    }

    private void end() {
        isOver = true;
        replays.onEnded(this, request.replay());
    }

    private SendDestination requireTarget() throws RequestRejectedException {
        replays.requireSource(request);
        if (dependencies.state().destinations().findQueue(request.target()) == null) {
            throw new RequestRejectedException(
                    ErrorCode.NO_SUCH_DESTINATION, "queue was deleted: name=" + request.target());
        } else if (dependencies.throttle().isDiskFull()
                || !dependencies.throttle().hasRoomFor(TASK_LENGTH)) {
            throw new RequestRejectedException(
                    ErrorCode.RESOURCES_EXHAUSTED, dependencies.throttle().describeFullDisk());
        } else if (!dependencies.throttle().heap().tryChargeBatch(HeapBudget.Use.STORAGE, TASK_LENGTH)) {
            throw dependencies.throttle().heap().reject(ErrorCode.RESOURCES_EXHAUSTED, ObjectSizeEstimates.ENTRY);
        }
        return dependencies.state().destinations().target(request.target(), true, DestinationAuthorizer.BROKER);
    }

    private void publishSome(SendDestination target) {
        JournalEffectWriter effects = dependencies.state().effects();
        history.refill(TASK_LENGTH);
        while (history.next(last)) {
            StoredMessage copy =
                    rewriter.replayToQueue(history.message(), request.target(), history.dueMs(replays.nowMs()));
            ProducerSequence origin = new ProducerSequence(request.replay(), history.number());
            dependencies.state().publisher().publish(target, copy, null, origin, true);
            dependencies.state().producers().advance(request.replay(), history.number(), effects.lastPosition());
            count++;
        }
        // The log pin also advances where nothing matched, so a resumed replay must not need that part again.
        replays.notePassed(request.replay(), history.isAtEnd() ? last : history.number());
    }
}
