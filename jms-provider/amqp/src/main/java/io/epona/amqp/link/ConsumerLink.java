package io.epona.amqp.link;

import io.epona.amqp.frame.AmqpErrors;
import io.epona.amqp.message.Payload;
import io.epona.gateway.core.Completion;
import io.epona.gateway.core.ConsumerSpec;
import io.epona.gateway.core.CoreConsumer;
import io.epona.gateway.core.CoreDelivery;
import io.epona.gateway.core.CoreError;
import io.epona.gateway.core.MessageSource;
import io.epona.gateway.core.Settlement;
import io.epona.gateway.message.InvalidMessageException;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.ErrorCode;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.apache.qpid.protonj2.types.transport.Flow;
import org.apache.qpid.protonj2.types.transport.LinkError;
import org.apache.qpid.protonj2.types.transport.SenderSettleMode;

/** A link on which the client receives, from a consumer or a browser in the core. */
final class ConsumerLink implements Link {
    private static final AsyncLogger LOGGER = AsyncLogger.of(ConsumerLink.class);

    private final LinkEndpoint endpoint;
    private final LinkContext context;
    private final OutgoingTransfers outgoing;
    private final SourceRequest request;
    private final Set<SentDelivery> unsettled = new LinkedHashSet<>();
    private final ReturnedDeliveries returned;
    private ConsumerSpec spec;
    private MessageSource source;
    private int deliveryCount;
    private long credit;
    /** The part of the credit that the source has. */
    private long sourceCredit;

    private boolean isDraining;
    private boolean isFlowDue;
    /** Whether the source has yet to get the credit, lest new messages overtake those that are being returned. */
    private boolean isCreditDue;

    private boolean hasTurn;
    /** The presettled delivery that is being sent; 0 for none. */
    private long presettledId;

    /** A delivery, converted. */
    record Message(CoreDelivery delivery, Payload payload) {}

    ConsumerLink(LinkEndpoint endpoint, OutgoingTransfers outgoing) {
        this.endpoint = endpoint;
        this.context = endpoint.context();
        this.outgoing = outgoing;
        this.request = new SourceRequest(endpoint.request(), context);
        this.returned = new ReturnedDeliveries(this);
    }

    LinkEndpoint endpoint() {
        return endpoint;
    }

    LinkContext context() {
        return context;
    }

    OutgoingTransfers outgoing() {
        return outgoing;
    }

    MessageSource source() {
        return source;
    }

    /** The link's deliveries whose outcome has yet to take effect. */
    Set<SentDelivery> unsettled() {
        return unsettled;
    }

    boolean isPresettled() {
        return endpoint.request().getSenderSettleMode() == SenderSettleMode.SETTLED;
    }

    /** Whether a delivery that the client settles without an outcome keeps its delivery count. */
    boolean releasesByDefault() {
        return request.releasesByDefault();
    }

    @Override
    public void attach(Runnable onDone) {
        Completion onOpened = error -> {
            if (error == null) {
                endpoint.accept(request.describe(spec));
            } else {
                endpoint.refuse(error);
            }
            onDone.run();
        };
        request.resolve((resolved, error) -> {
            spec = resolved;
            if (error != null) {
                onOpened.done(error);
            } else if (request.isBrowser(spec)) {
                source = context.core().consumers().browse(spec, this::onAvailable, onOpened);
            } else {
                CoreConsumer consumer = context.core().consumers().open(spec, this::onAvailable, onOpened);
                consumer.whenTimedOut(timeout -> endpoint.detach(AmqpErrors.of(LinkError.DETACH_FORCED, timeout)));
                source = consumer;
            }
        });
    }

    @Override
    public void onFlow(Flow flow) {
        boolean wasDrained = isDraining && credit == 0;
        if (flow.hasLinkCredit()) {
            int known = flow.hasDeliveryCount() ? (int) flow.getDeliveryCount() : 0;
            credit = Math.max(0, flow.getLinkCredit() - Integer.toUnsignedLong(deliveryCount - known));
        }
        isDraining = flow.getDrain();
        if (wasDrained && credit > 0) {
            // A client that has drained and asks for more carries on, as Qpid JMS does after a rollback.
            returned.passOn();
        }
        passOnCredit();
        if (!isDraining && flow.getEcho()) {
            writeFlow();
        }
    }

    /** While deliveries are being returned, the source's credit can only fall. */
    private void passOnCredit() {
        isCreditDue = !returned.isEmpty();
        sourceCredit = isCreditDue ? Math.min(sourceCredit, credit) : credit;
        source.setCredit(sourceCredit);
        if (isDraining && !isCreditDue) {
            source.drain(this::onDrained);
        }
    }

    /** Passes on an outcome that the client has settled, and whose effect it therefore does not wait for. */
    void onSettled(long deliveryId, Settlement settlement) {
        if (settlement == Settlement.RELEASE || settlement == Settlement.REDELIVER) {
            returned.add(deliveryId, settlement);
        } else {
            settle(deliveryId, settlement);
        }
    }

    /** Settles a delivery at once, after those that were returned before it. */
    void settle(long deliveryId, Settlement settlement) {
        returned.passOn();
        source.settle(deliveryId, settlement);
    }

    /** The outcomes that had to wait have gone to the core. */
    void onReturned() {
        if (isCreditDue) {
            passOnCredit();
        }
    }

    void onConnectionClosing() {
        returned.abandon();
    }

    private void onDrained() {
        deliveryCount += (int) credit;
        credit = 0;
        sourceCredit = 0;
        writeFlow();
    }

    /** The delivery count includes a message that is partly sent, so the flow follows its last frame. */
    private void writeFlow() {
        isFlowDue = outgoing.isSending(this);
        if (!isFlowDue) {
            endpoint.flow(deliveryCount, credit, isDraining);
        }
    }

    private void onAvailable() {
        if (!hasTurn) {
            hasTurn = true;
            outgoing.add(this);
        }
        outgoing.send();
    }

    /** Returns the next message, which uses one credit; null if there is none, which ends the link's turns. */
    Message poll() {
        for (CoreDelivery delivery = source.poll(); delivery != null; delivery = source.poll()) {
            try {
                return take(new Message(delivery, context.converter().toAmqp(delivery)));
            } catch (InvalidMessageException e) {
                LOGGER.warn(
                        "malformed message is skipped: destination={} cause={}",
                        spec.address().name(),
                        e.getMessage());
                source.settle(delivery.id(), Settlement.DEAD_LETTER);
                passOnCredit();
            }
        }
        hasTurn = false;
        return null;
    }

    private Message take(Message message) {
        UnsignedLong limit = endpoint.request().getMaxMessageSize();
        if (limit != null && limit.longValue() > 0 && message.payload().length() > limit.longValue()) {
            source.settle(message.delivery().id(), Settlement.RELEASE);
            endpoint.detach(AmqpErrors.of(new CoreError(
                    ErrorCode.MESSAGE_TOO_LONG,
                    "next message exceeds the link's max-message-size: length="
                            + message.payload().length() + " limit=" + limit)));
            return null;
        }
        credit--;
        sourceCredit--;
        deliveryCount++;
        presettledId = isPresettled() ? message.delivery().id() : 0;
        return message;
    }

    /** The last frame of a message has been written. */
    void onSent() {
        if (presettledId != 0) {
            source.settle(presettledId, Settlement.ACKNOWLEDGE);
        }
        if (isFlowDue) {
            writeFlow();
        }
    }

    @Override
    public void release(boolean isClosing, Completion onReleased) {
        List.copyOf(unsettled).forEach(SentDelivery::onLinkEnded);
        outgoing.remove(this);
        if (source == null) {
            onReleased.done(null);
            return;
        }
        returned.abandon();
        source.close(_ -> request.release(spec, isClosing, onReleased));
    }
}
