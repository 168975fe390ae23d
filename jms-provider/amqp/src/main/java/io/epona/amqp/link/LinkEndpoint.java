package io.epona.amqp.link;

import io.epona.amqp.frame.AmqpErrors;
import io.epona.gateway.core.Completion;
import io.epona.gateway.core.CoreError;
import io.epona.protocol.ErrorCode;
import java.util.function.Supplier;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.Target;
import org.apache.qpid.protonj2.types.messaging.Terminus;
import org.apache.qpid.protonj2.types.transactions.Coordinator;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.Detach;
import org.apache.qpid.protonj2.types.transport.ErrorCondition;
import org.apache.qpid.protonj2.types.transport.Flow;
import org.apache.qpid.protonj2.types.transport.Role;

/** The broker's end of a link, whatever its role. It has the same handle as the client's end. */
final class LinkEndpoint {
    private static final int ESTIMATED_BYTES = 1024;

    private final LinkContext context;
    private final int channel;
    private final Supplier<Flow> sessionFlow;
    private final Attach request;
    private final long heldBytes;
    private Link link;
    private boolean isDetached;

    /**
     * @param sessionFlow makes the session's part of a {@code flow}
     * @param frameLength of the {@code attach}, which is kept
     */
    LinkEndpoint(LinkContext context, int channel, Supplier<Flow> sessionFlow, Attach request, int frameLength) {
        this.context = context;
        this.channel = channel;
        this.sessionFlow = sessionFlow;
        this.request = request;
        this.heldBytes = ESTIMATED_BYTES + 8L * frameLength;
    }

    void attach(Link newLink) {
        link = newLink;
        context.hold(heldBytes);
        // A client needs a coordinator to settle what it has.
        if (request.getTarget() instanceof Coordinator || context.core().admitsState()) {
            context.gate().suspend();
            link.attach(context.gate()::resume);
        } else {
            refuse(new CoreError(
                    ErrorCode.RESOURCES_EXHAUSTED,
                    "too many links in the gateway, and this client has most, close some: setting=limits.heap"));
        }
    }

    int channel() {
        return channel;
    }

    LinkContext context() {
        return context;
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
            response.setRole(Role.RECEIVER).setMaxMessageSize(context.core().maxMessageLength());
            response.setSource(request.getSource());
            if (terminus != null) {
                response.setTarget(terminus);
            }
        }
        context.writer().write(channel, response);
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
            context.writer()
                    .write(
                            channel,
                            new Detach()
                                    .setHandle(request.getHandle())
                                    .setClosed(true)
                                    .setError(error));
        }
    }

    void onDetach(Detach detach) {
        if (isDetached) {
            free(false, Completion.IGNORED);
            return;
        }
        context.gate().suspend();
        free(detach.getClosed(), error -> {
            context.writer()
                    .write(
                            channel,
                            new Detach()
                                    .setHandle(request.getHandle())
                                    .setClosed(detach.getClosed())
                                    .setError(AmqpErrors.of(error)));
            context.gate().resume();
        });
    }

    /** The client has detached the link, or ended its session. */
    void free(boolean isClosing, Completion onFreed) {
        context.hold(-heldBytes);
        if (isDetached) {
            onFreed.done(null);
        } else {
            isDetached = true;
            link.release(isClosing, onFreed);
        }
    }

    /** Writes the link's flow state. */
    void flow(int deliveryCount, long credit, boolean isDraining) {
        context.writer()
                .write(
                        channel,
                        sessionFlow
                                .get()
                                .setHandle(request.getHandle())
                                .setDeliveryCount(deliveryCount)
                                .setLinkCredit(credit)
                                .setDrain(isDraining));
    }
}
