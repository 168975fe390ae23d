package io.epona.amqp.link;

import io.epona.amqp.frame.AmqpErrors;
import io.epona.gateway.core.Completion;
import io.epona.gateway.core.CoreError;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.Target;
import org.apache.qpid.protonj2.types.messaging.Terminus;
import org.apache.qpid.protonj2.types.transactions.Coordinator;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.Detach;
import org.apache.qpid.protonj2.types.transport.ErrorCondition;
import org.apache.qpid.protonj2.types.transport.Role;

/** The broker's end of a link, whatever its role. It has the same handle as the client's end. */
final class LinkEndpoint {
    private static final int ESTIMATED_BYTES = 1024;

    private final AmqpSession session;
    private final Attach request;
    private final long heldBytes;
    private Link link;
    private boolean isDetached;

    /** @param frameLength of the {@code attach}, which is kept */
    LinkEndpoint(AmqpSession session, Attach request, int frameLength) {
        this.session = session;
        this.request = request;
        this.heldBytes = ESTIMATED_BYTES + 8L * frameLength;
    }

    void attach() {
        session.context().hold(heldBytes);
        if (request.getRole() == Role.RECEIVER) {
            link = new ConsumerLink(this);
        } else {
            link = new IncomingLink(
                    this,
                    request.getTarget() instanceof Coordinator
                            ? new CoordinatorTarget(this)
                            : new DestinationTarget(this));
        }
        context().gate().suspend();
        link.attach(context().gate()::resume);
    }

    AmqpSession session() {
        return session;
    }

    LinkContext context() {
        return session.context();
    }

    /** The client's {@code attach}. */
    Attach request() {
        return request;
    }

    Link link() {
        return link;
    }

    /** Whether the link has ended on this side. Frames for it may still arrive until the client's {@code detach}. */
    boolean isDetached() {
        return isDetached;
    }

    /** Responds with the client's settle modes, and with the terminus that the broker has for this link. */
    void accept(Terminus terminus) {
        Attach response = new Attach()
                .setName(request.getName())
                .setHandle(request.getHandle())
                .setSenderSettleMode(request.getSenderSettleMode())
                .setReceiverSettleMode(request.getReceiverSettleMode());
        if (request.getRole() == Role.RECEIVER) {
            response.setRole(Role.SENDER).setInitialDeliveryCount(0).setSource((Source) terminus);
            response.setTarget(request.getTarget() instanceof Target target ? target : new Target());
        } else {
            response.setRole(Role.RECEIVER).setMaxMessageSize(context().core().maxMessageLength());
            response.setSource(request.getSource());
            if (terminus != null) {
                response.setTarget(terminus);
            }
        }
        session.write(response);
    }

    /** Responds without a terminus, and detaches. */
    void refuse(CoreError error) {
        accept(null);
        detach(AmqpErrors.of(error));
    }

    /** Ends the link because of an error. The session continues. */
    void detach(ErrorCondition error) {
        if (!isDetached) {
            isDetached = true;
            link.release(false, Completion.IGNORED);
            session.write(
                    new Detach().setHandle(request.getHandle()).setClosed(true).setError(error));
        }
    }

    void onDetach(Detach detach) {
        if (isDetached) {
            free(false, Completion.IGNORED);
            return;
        }
        if (link instanceof ConsumerLink consumer) {
            consumer.onEndedByClient(detach.getError() != null);
        }
        context().gate().suspend();
        free(detach.getClosed(), error -> {
            session.write(new Detach()
                    .setHandle(request.getHandle())
                    .setClosed(detach.getClosed())
                    .setError(AmqpErrors.of(error)));
            context().gate().resume();
        });
    }

    /** The client has detached the link, or ended its session. */
    void free(boolean isClosing, Completion onFreed) {
        context().hold(-heldBytes);
        if (isDetached) {
            onFreed.done(null);
        } else {
            isDetached = true;
            link.release(isClosing, onFreed);
        }
    }

    /** Writes the link's flow state. */
    void flow(int deliveryCount, long credit, boolean isDraining) {
        session.write(session.flow()
                .setHandle(request.getHandle())
                .setDeliveryCount(deliveryCount)
                .setLinkCredit(credit)
                .setDrain(isDraining));
    }
}
