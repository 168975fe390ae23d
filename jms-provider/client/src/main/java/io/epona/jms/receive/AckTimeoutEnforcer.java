package io.epona.jms.receive;

import io.epona.jms.session.ErrorCodeAndText;
import io.epona.jms.session.FrameWriter;
import io.epona.jms.session.LinkCall;
import io.epona.jms.session.OutgoingFrame;
import io.epona.jms.session.RequestsAwaitingResponse;
import io.epona.jms.session.SessionLink;
import io.epona.jms.session.SessionLock;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Applies a destination's acknowledgement timeout when the broker asks for it. The decision is made under the session
 * lock, so an acknowledgement is either in time or fails, and the broker never has to reject one. Guarded by the
 * session lock.
 *
 * <p>A consumer whose application has kept a message for too long loses all its deliveries. One whose application has
 * stopped receiving only returns those that it has prefetched. Either is then {@linkplain FetchState#TIMED_OUT
 * suspended}.
 */
final class AckTimeoutEnforcer {
    private static final AsyncLogger LOG = AsyncLogger.of(AckTimeoutEnforcer.class);

    private final FrameWriter writer;
    private final SessionLink link;
    private final SessionLock lock;
    private final SessionTransport transport;
    private final SessionConsumerSet consumers;
    private final ConsumerFlowControl flow;
    private final RequestsAwaitingResponse requests;
    private final PrefetchReturner returner;

    /** The requests that report timed-out deliveries and await a response, by number. */
    private final Map<Integer, OutgoingFrame> unconfirmed = new LinkedHashMap<>();

    AckTimeoutEnforcer(
            FrameWriter writer,
            SessionLink link,
            SessionTransport transport,
            SessionConsumerSet consumers,
            ConsumerFlowControl flow,
            RequestsAwaitingResponse requests,
            PrefetchReturner returner) {
        this.writer = writer;
        this.link = link;
        this.lock = link.lock();
        this.transport = transport;
        this.consumers = consumers;
        this.flow = flow;
        this.requests = requests;
        this.returner = returner;
    }

    /** Whether deliveries may be taken back now. A rollback or a close that is under way returns them all anyway. */
    boolean mayCheck(ClientConsumer consumer) {
        return link.allows(LinkCall.POLL)
                && consumer.isOpenOnLink()
                && !flow.isRecovering()
                && !consumer.fetchState().isReturning()
                && !requests.isSealed();
    }

    /**
     * @param hasBranchTimedOut whether the application has already exceeded the timeout, with messages of an ended XA
     *     branch
     */
    void check(ClientConsumer consumer, long timeoutMs, boolean hasBranchTimedOut) {
        boolean isOverdue =
                consumer.stallTimer().sample(consumer.deliveries(), consumer.listenerCalls(), lock) >= timeoutMs;
        if (consumer.hasUnacknowledged() ? isOverdue : isOverdue || hasBranchTimedOut) {
            giveUp(consumer, "ackTimeoutMs=" + timeoutMs, false);
        }
    }

    /**
     * Gives up the deliveries of a session that has waited so long for a message, which a move may hold until they are
     * settled.
     */
    void recallBatch(ClientConsumer consumer, long starvedMs) {
        if (lock.demand().starvedMs() >= starvedMs) {
            if (consumer.hasUnacknowledged()) {
                lock.demand().onRecalled();
            }
            giveUp(consumer, "reason=\"a move between shards waits for an incomplete batch\"", true);
        }
    }

    private void giveUp(ClientConsumer consumer, String reason, boolean isRecalled) {
        returner.returnAll(consumer, ReturnCause.TIMEOUT);
        if (consumer.hasUnacknowledged()) {
            timeOut(consumer, reason, isRecalled);
        }
    }

    private void timeOut(ClientConsumer consumer, String reason, boolean isRecalled) {
        String subject = "destination=" + consumer.spec().destination() + " " + reason;
        // In the automatic modes no call can fail. Frameworks take a call of the exception listener for a broken
        // connection.
        LOG.warn(
                "{} acknowledgement timeout, messages that the application still has are redelivered: {} messages={} consumer={}",
                ErrorCode.ACK_TIMED_OUT.label(),
                subject,
                consumer.deliveries().unacknowledgedCount(),
                consumer.number());
        DeliveryIdRanges ranges = consumer.deliveries().timeOutUnacknowledged();
        ErrorCodeAndText cause = new ErrorCodeAndText(ErrorCode.ACK_TIMED_OUT, "acknowledgement timeout: " + subject);
        consumers.timedOut().add(consumer, ranges, cause);
        transport.consumerHistory().onRequeued();
        for (int from = 0; from < ranges.count(); from += Protocol.MAX_GROUP_COUNT) {
            int request = requests.addFrameless(this::forgetConfirmed).number();
            int to = Math.min(ranges.count(), from + Protocol.MAX_GROUP_COUNT);
            unconfirmed.put(
                    request, SessionRequestEncoder.timeOut(request, consumer.number(), ranges, from, to, isRecalled));
            writer.write(unconfirmed.get(request));
        }
    }

    private void forgetConfirmed() {
        unconfirmed.keySet().removeIf(request -> !requests.isPending(request));
    }

    /**
     * Repeats the unconfirmed requests before a resume, which would requeue their deliveries as if no application had
     * seen them.
     */
    void beforeReopen() {
        unconfirmed.values().forEach(writer::write);
    }
}
