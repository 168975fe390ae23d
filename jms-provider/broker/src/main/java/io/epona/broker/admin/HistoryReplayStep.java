package io.epona.broker.admin;

import io.epona.broker.admin.ReplayRequestHandler.ReplayParameters;
import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.SendDestination;
import io.epona.broker.destination.backlog.RoomBeforeEviction;
import io.epona.broker.destination.delivery.SentMessageRouter;
import io.epona.broker.destination.flow.ProducerThrottle;
import io.epona.broker.destination.policy.DestinationAuthorizer;
import io.epona.broker.history.search.MessageHistoryReader;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.ObjectSizeEstimates;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.settings.DestinationLimits;
import io.epona.broker.storage.effect.EncodedMessageCopier;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournalEffectWriter.ProducerSequence;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.effect.WriteDurabilityScope;
import io.epona.broker.storage.index.JournalReadBudget;
import io.epona.broker.storage.memory.HeapBudget;
import io.epona.broker.storage.producer.DuplicateSendDetector;
import io.epona.broker.storage.reserve.DiskUse;
import io.epona.journal.JournalFailedException;
import io.epona.protocol.ErrorCode;
import java.util.Map;

/**
 * Executes one request of a replay: reads part of the log and republishes the matching messages, in short event loop
 * tasks. Pauses while the disk lags. Event loop only.
 *
 * <p>Like a move, a step ends before a message that would make its target evict another. It is rejected only if that
 * message is its first, so that the client learns how many were replayed.
 */
final class HistoryReplayStep implements ProducerThrottle.Waiter {

    private static final long DISK_PAUSE_MS = 1;

    /** The maximum number of tasks per request. */
    private static final int TASKS = 128;

    private final DestinationRegistry destinations;
    private final JournalEffectWriter effects;
    private final SentMessageRouter router;
    private final DuplicateSendDetector duplicateDetector;
    private final ProducerThrottle throttle;
    private final BrokerEventLoop loop;
    private final ReplayRequestHandler replays;
    private final AdminRequest request;

    private final ReplayParameters parameters;
    private final MessageHistoryReader history;
    private final long last;
    private final EncodedMessageCopier copier = new EncodedMessageCopier();
    private int taskCount;
    private long count;
    private boolean isOver;

    /**
     * Creates a step, which starts when it is scheduled.
     *
     * @param last the number of the last message to replay
     */
    HistoryReplayStep(
            DestinationRegistry destinations,
            JournalEffectWriter effects,
            SentMessageRouter router,
            DuplicateSendDetector duplicateDetector,
            ProducerThrottle throttle,
            BrokerEventLoop loop,
            ReplayRequestHandler replays,
            AdminRequest request,
            ReplayParameters parameters,
            MessageHistoryReader history,
            long last) {
        this.destinations = destinations;
        this.effects = effects;
        this.router = router;
        this.duplicateDetector = duplicateDetector;
        this.throttle = throttle;
        this.loop = loop;
        this.replays = replays;
        this.request = request;
        this.parameters = parameters;
        this.history = history;
        this.last = last;
    }

    void schedule() {
        loop.schedule(0, this::run);
    }

    @Override
    public void grantCredit() {
        schedule();
    }

    /** Cancels this step because another request continues the replay. */
    void supersede() {
        isOver = true;
        if (request.isAwaited()) {
            request.reject(new RequestRejectedException(
                    ErrorCode.ILLEGAL_STATE,
                    "another request has taken over this replay: replay=" + parameters.replay()));
        }
    }

    private void run() {
        if (isOver) {
            return;
        } else if (!request.isAwaited()) {
            // After a resume the client resends the request.
            end();
            return;
        } else if (throttle.isDiskBusy()) {
            loop.schedule(DISK_PAUSE_MS, this::run);
            return;
        } else if (throttle.mustWait(this)) {
            return;
        }
        boolean hasRoom;
        try {
            SendDestination destination = requireTarget();
            WriteDurabilityScope scope = effects.deferrable(true);
            try (scope) {
                hasRoom = publishSome(destination);
            }
        } catch (RequestRejectedException e) {
            history.close();
            end();
            request.reject(e);
            return;
        } catch (JournalFailedException e) {
            history.close();
            end();
            request.reject(new RequestRejectedException(
                    ErrorCode.ILLEGAL_STATE, "replay is incomplete: cause=" + e.getMessage()));
            return;
        }
        taskCount += history.isAwaitingRead() ? 0 : 1;
        if (!hasRoom) {
            // The reader has passed the message that does not fit, so the next request must open a new one.
            history.close();
            end();
            long after = duplicateDetector.lastSequence(parameters.replay());
            request.respondWhenDurable(BulkResult.ofHistory(count, parameters.replay(), after, false));
        } else if (history.isAtEnd() || taskCount == TASKS) {
            end();
            replays.onDone(request, parameters, count, history);
        } else {
            history.continueWith(this::run);
        }
    }

    private void end() {
        isOver = true;
        replays.onEnded(this, parameters.replay());
    }

    private SendDestination requireTarget() throws RequestRejectedException {
        replays.requireSource(parameters);
        if (destinations.findQueue(parameters.target()) == null) {
            throw new RequestRejectedException(
                    ErrorCode.NO_SUCH_DESTINATION, "queue was deleted: name=" + parameters.target());

        } else if (!throttle.heap().tryChargeBatch(HeapBudget.Use.STORAGE, JournalReadBudget.STEP_LENGTH)) {
            throw throttle.heap().reject(ErrorCode.RESOURCES_EXHAUSTED, ObjectSizeEstimates.ENTRY);
        }
        return destinations.target(parameters.target(), true, DestinationAuthorizer.BROKER);
    }

    /** Returns false if it has stopped at the target's limit. */
    private boolean publishSome(SendDestination destination) throws RequestRejectedException {
        MessageQueue queue = DestinationAdminHandler.requireQueue(destinations, parameters.target());
        DestinationLimits limits = destinations.policies().limits(parameters.target(), false);
        Map<String, Object> properties = history.copyProperties();
        history.refill();
        while (history.next(last)) {
            StoredMessage copy =
                    copier.toQueue(history.message(), parameters.target(), properties, history.dueMs(replays.nowMs()));
            if (limits.isForOldest()
                    && !new RoomBeforeEviction(queue, parameters.target(), limits).take(1, copy.size())) {
                if (count == 0) {
                    throw MoveTargets.wouldEvict(new MoveTargets.Target(destination, queue), limits);
                }
                return false;
            }
            if (!effects.reserve().admit(DiskUse.MESSAGES, 1, copy.length())) {
                throw effects.reserve().rejection();
            }
            ProducerSequence origin = new ProducerSequence(parameters.replay(), history.number());
            router.publish(destination, copy, origin);
            duplicateDetector.advance(parameters.replay(), history.number(), effects.lastPosition());
            count++;
        }
        // The log pin also advances where nothing matched, so a resumed replay must not need that part again.
        replays.notePassed(parameters.replay(), history.isAtEnd() ? last : history.number());
        return true;
    }
}
