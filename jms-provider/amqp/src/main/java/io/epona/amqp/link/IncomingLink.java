package io.epona.amqp.link;

import io.epona.amqp.frame.AmqpErrors;
import io.epona.amqp.frame.AmqpException;
import io.epona.amqp.frame.Frame;
import io.epona.gateway.core.Completion;
import io.epona.gateway.core.CoreError;
import io.epona.protocol.ErrorCode;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.apache.qpid.protonj2.types.messaging.Outcome;
import org.apache.qpid.protonj2.types.messaging.Rejected;
import org.apache.qpid.protonj2.types.transactions.TransactionalState;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.apache.qpid.protonj2.types.transport.Flow;
import org.apache.qpid.protonj2.types.transport.LinkError;
import org.apache.qpid.protonj2.types.transport.ReceiverSettleMode;
import org.apache.qpid.protonj2.types.transport.Role;
import org.apache.qpid.protonj2.types.transport.Transfer;

/** A link on which the client sends: it grants credit, reassembles messages, and reports their outcomes. */
final class IncomingLink implements Link {
    private static final int MAX_WINDOW = 2_048;
    private static final int MIN_WINDOW = 2;
    /** The window is sized for this many bytes, so that a blocked link seldom has to pause its whole connection. */
    private static final int MAX_WINDOW_BYTES = 4 * 1024 * 1024;
    /** Fits the core's own window, so it takes none of the gateway's buffers. */
    private static final int MIN_WINDOW_BYTES = 1024 * 1024;

    private static final int ASSUMED_MESSAGE_LENGTH = 8 * 1024;

    private final LinkEndpoint endpoint;
    private final LinkContext context;
    private final LinkTarget target;
    private int deliveryCount;
    private int credit;
    private int withoutOutcome;
    private long completedCount;
    private long averageLength = ASSUMED_MESSAGE_LENGTH;
    /** Null unless the session's end waits for this link. */
    private Runnable afterOutcomes;

    /** The first frame of the message that is arriving; null between messages. */
    private Transfer first;

    private boolean isSettled;
    private AmqpTransaction transaction;
    private PartialMessage parts;

    IncomingLink(LinkEndpoint endpoint, LinkTarget target) {
        this.endpoint = endpoint;
        this.context = endpoint.context();
        this.target = target;
        this.deliveryCount = (int) endpoint.request().getInitialDeliveryCount();
    }

    @Override
    public void attach(Runnable onDone) {
        target.open((terminus, error) -> {
            if (error == null) {
                endpoint.accept(terminus);
                grantCredit();
            } else {
                endpoint.refuse(error);
            }
            onDone.run();
        });
    }

    /** Whether a message has yet to be accepted or rejected, and the client can still learn of that. */
    boolean owesOutcomes() {
        return withoutOutcome > 0 && !endpoint.isDetached();
    }

    /** Runs a task once the link no longer {@link #owesOutcomes}, which it must do now. */
    void afterOutcomes(Runnable task) {
        afterOutcomes = task;
    }

    private void grantCredit() {
        int window = (int) Math.max(MIN_WINDOW, Math.min(MAX_WINDOW, wantedWindow()));
        if (credit + withoutOutcome <= window / 2 && !endpoint.isDetached()) {
            credit = window - withoutOutcome;
            endpoint.flow(deliveryCount, credit, false);
        }
    }

    /**
     * Under a quota the core's window is small, so the link's messages wait in the gateway. They must not fill its
     * buffers, which would pause the connection with its dispositions. The window therefore also starts small, until
     * the size of the messages is known.
     */
    private long wantedWindow() {
        long rate = context.core().sendRateLimit();
        if (rate == 0) {
            return Math.min(MAX_WINDOW_BYTES, MIN_WINDOW_BYTES + context.inputLimit()) / (averageLength + 1);
        }
        long bytes = Math.min(Math.min(rate, MIN_WINDOW_BYTES), context.inputLimit() / 2);
        return Math.min(completedCount, bytes / (averageLength + 1));
    }

    @Override
    public void onFlow(Flow flow) {
        if (flow.getEcho()) {
            endpoint.flow(deliveryCount, credit, false);
        }
    }

    void onTransfer(Transfer transfer, Frame frame) {
        if (endpoint.isDetached()) {
            AmqpTransaction affected = context.transactions().find(transfer.getState());
            if (affected != null) {
                affected.fail(new CoreError(ErrorCode.CLOSED, "a message was sent on a closed link"));
            }
            return;
        } else if (first == null) {
            begin(transfer);
        } else if (transfer.hasDeliveryId() && transfer.getDeliveryId() != first.getDeliveryId()) {
            throw new AmqpException(
                    AmqpError.INVALID_FIELD, "previous message is incomplete: deliveryId=" + first.getDeliveryId());
        }
        isSettled |= transfer.getSettled();
        ByteBuffer payload = frame.payload();
        long total = (long) payload.remaining() + (parts == null ? 0 : parts.length());
        if (transfer.getAborted()) {
            end();
            grantCredit();
        } else if (total > context.core().maxMessageLength()) {
            endpoint.detach(AmqpErrors.of(context.core().tooLong(total)));
        } else if (!transfer.getMore()) {
            complete(
                    parts == null
                            ? payload
                            : parts.join(payload, context.converter().scratch()));
        } else {
            parts = parts == null ? new PartialMessage() : parts;
            long heldBefore = parts.heldBytes();
            parts.append(payload);
            context.holdInput(parts.heldBytes() - heldBefore);
        }
    }

    private void begin(Transfer transfer) {
        if (!transfer.hasDeliveryId()) {
            throw new AmqpException(AmqpError.DECODE_ERROR, "first transfer of a message has no delivery-id");
        } else if (credit == 0) {
            throw new AmqpException(LinkError.TRANSFER_LIMIT_EXCEEDED, "message sent without link credit");
        }
        first = transfer;
        isSettled = false;
        transaction = context.transactions().find(transfer.getState());
        if (transaction != null) {
            transaction.addIncomplete(1);
        }
    }

    private void end() {
        credit--;
        deliveryCount++;
        if (transaction != null) {
            transaction.addIncomplete(-1);
        }
        context.holdInput(parts == null ? 0 : -parts.heldBytes());
        first = null;
        transaction = null;
        parts = null;
    }

    private void complete(ByteBuffer payload) {
        DeliveryState state = first.getState();
        long format = first.getMessageFormat();
        AmqpTransaction enclosing = transaction;
        Consumer<Outcome> outcome = outcomeOf((int) first.getDeliveryId(), isSettled, enclosing);
        end();
        withoutOutcome++;
        completedCount++;
        averageLength += (payload.remaining() - averageLength) / 8;
        if (state instanceof TransactionalState && (enclosing == null || enclosing.isDischarged())) {
            outcome.accept(Transactions.unknown());
        } else if (format != 0) {
            CoreError error = new CoreError(ErrorCode.NOT_SUPPORTED, "message format not supported: format=" + format);
            if (enclosing != null) {
                enclosing.fail(error);
            }
            outcome.accept(new Rejected(AmqpErrors.of(error)));
        } else {
            target.onMessage(payload, enclosing, outcome);
        }
    }

    private Consumer<Outcome> outcomeOf(int deliveryId, boolean isPresettled, AmqpTransaction enclosing) {
        return outcome -> {
            withoutOutcome--;
            if (!isPresettled && !endpoint.isDetached()) {
                context.writer()
                        .disposition(
                                endpoint.channel(),
                                Role.RECEIVER,
                                deliveryId,
                                enclosing == null ? (DeliveryState) outcome : enclosing.state(outcome),
                                endpoint.request().getReceiverSettleMode() != ReceiverSettleMode.SECOND);
            } else if (outcome instanceof Rejected rejected) {
                // The only way to tell a client that has asked for no outcome.
                endpoint.detach(rejected.getError());
            }
            grantCredit();
            if (afterOutcomes != null && !owesOutcomes()) {
                afterOutcomes.run();
                afterOutcomes = null;
            }
        };
    }

    @Override
    public void release(boolean isClosing, Completion onReleased) {
        if (transaction != null) {
            transaction.fail(new CoreError(ErrorCode.CLOSED, "a link was closed in the middle of a message"));
        }
        if (first != null) {
            end();
        }
        target.close(() -> onReleased.done(null));
    }
}
