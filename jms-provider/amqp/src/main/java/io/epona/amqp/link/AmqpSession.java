package io.epona.amqp.link;

import io.epona.amqp.frame.AmqpException;
import io.epona.amqp.frame.Frame;
import io.epona.gateway.core.Completion;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.qpid.protonj2.types.transactions.Coordinator;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.Begin;
import org.apache.qpid.protonj2.types.transport.ConnectionError;
import org.apache.qpid.protonj2.types.transport.Detach;
import org.apache.qpid.protonj2.types.transport.Disposition;
import org.apache.qpid.protonj2.types.transport.End;
import org.apache.qpid.protonj2.types.transport.Flow;
import org.apache.qpid.protonj2.types.transport.Role;
import org.apache.qpid.protonj2.types.transport.SessionError;
import org.apache.qpid.protonj2.types.transport.Transfer;

/** A session: its links by handle, and its transfer windows. */
final class AmqpSession {
    private static final int MAX_HANDLE = 65_535;
    private static final int ESTIMATED_BYTES = 512;
    private static final long MAX_OUTCOME_WAIT_MS = 2_000;
    /** Link credit and TCP provide the backpressure. Each {@code flow} renews this window. */
    private static final int WINDOW = Integer.MAX_VALUE;

    private final LinkContext context;
    private final int channel;
    private final Map<Long, LinkEndpoint> links = new HashMap<>();
    private final OutgoingTransfers outgoing;
    private int nextIncomingId;
    /** Null unless the session has begun to wait for outcomes before it ends. */
    private Future<?> outcomeDeadline;

    private AmqpSession(LinkContext context, int channel, Begin begin) {
        this.context = context;
        this.channel = channel;
        this.outgoing = new OutgoingTransfers(context, channel, begin.getIncomingWindow());
        this.nextIncomingId = (int) begin.getNextOutgoingId();
    }

    /** Responds to a client's {@code begin}, which came on {@code remoteChannel}. */
    static AmqpSession begin(LinkContext context, int channel, int remoteChannel, Begin begin) {
        AmqpSession session = new AmqpSession(context, channel, begin);
        context.hold(ESTIMATED_BYTES);
        session.write(new Begin()
                .setRemoteChannel(remoteChannel)
                .setNextOutgoingId(0)
                .setIncomingWindow(WINDOW)
                .setOutgoingWindow(WINDOW)
                .setHandleMax(MAX_HANDLE));
        return session;
    }

    /** The channel of the broker's frames. */
    int channel() {
        return channel;
    }

    /** @throws AmqpException if the frame breaks the protocol */
    void onFrame(Frame frame) {
        switch (frame.body()) {
            case Transfer transfer -> onTransfer(transfer, frame);
            case Disposition disposition -> {
                // As a sender, the client can only settle what the broker has already forgotten.
                if (disposition.getRole() == Role.RECEIVER) {
                    outgoing.onDisposition(disposition);
                }
            }
            case Flow flow -> onFlow(flow);
            case Attach attach -> onAttach(attach, frame.length());
            default -> onDetach((Detach) frame.body());
        }
    }

    private LinkEndpoint endpoint(long handle) {
        LinkEndpoint endpoint = links.get(handle);
        if (endpoint == null) {
            throw new AmqpException(SessionError.UNATTACHED_HANDLE, "no such link: handle=" + handle);
        }
        return endpoint;
    }

    private void onTransfer(Transfer transfer, Frame frame) {
        nextIncomingId++;
        if (!(endpoint(transfer.getHandle()).link() instanceof IncomingLink link)) {
            throw new AmqpException(AmqpError.NOT_ALLOWED, "a receiver cannot send: handle=" + transfer.getHandle());
        }
        link.onTransfer(transfer, frame);
    }

    private void onFlow(Flow flow) {
        outgoing.setWindow(flow.hasNextIncomingId() ? (int) flow.getNextIncomingId() : 0, flow.getIncomingWindow());
        if (flow.hasHandle()) {
            LinkEndpoint endpoint = endpoint(flow.getHandle());
            if (!endpoint.isDetached()) {
                endpoint.link().onFlow(flow);
            }
        } else if (flow.getEcho()) {
            write(flow());
        }
        outgoing.send();
    }

    private void onAttach(Attach attach, int frameLength) {
        long handle = attach.getHandle();
        if (attach.getName() == null || attach.getRole() == null) {
            throw new AmqpException(AmqpError.DECODE_ERROR, "attach needs a name and a role");
        } else if (handle > MAX_HANDLE) {
            throw new AmqpException(
                    ConnectionError.FRAMING_ERROR, "handle too high: handle=" + handle + " limit=" + MAX_HANDLE);
        } else if (links.containsKey(handle)) {
            throw new AmqpException(SessionError.HANDLE_IN_USE, "link is attached: handle=" + handle);
        }
        LinkEndpoint endpoint = new LinkEndpoint(context, channel, this::flow, attach, frameLength);
        links.put(handle, endpoint);
        if (attach.getRole() == Role.RECEIVER) {
            endpoint.attach(new ConsumerLink(endpoint, outgoing));
        } else if (attach.getTarget() instanceof Coordinator) {
            endpoint.attach(new IncomingLink(endpoint, new CoordinatorTarget(endpoint)));
        } else {
            endpoint.attach(new IncomingLink(endpoint, new DestinationTarget(endpoint)));
        }
    }

    private void onDetach(Detach detach) {
        LinkEndpoint endpoint = endpoint(detach.getHandle());
        links.remove(detach.getHandle());
        endpoint.onDetach(detach);
    }

    /**
     * Frees the links and responds to the client's {@code end}, once the client has the outcomes of its messages: it
     * would report the others as failed, although they are stored. The wait is limited, because a destination may stay
     * full. The connection's other sessions carry on meanwhile.
     */
    void end(Runnable onEnded) {
        for (LinkEndpoint endpoint : List.copyOf(links.values())) {
            if (endpoint.link() instanceof IncomingLink link && link.owesOutcomes()) {
                // In a later turn, since the core's session is in the middle of completing its sends.
                link.afterOutcomes(() -> context.core().execute(() -> stopAwaiting(List.of(endpoint), onEnded)));
            } else {
                free(endpoint);
            }
        }
        if (links.isEmpty()) {
            respondToEnd(onEnded);
        } else {
            outcomeDeadline =
                    context.schedule(MAX_OUTCOME_WAIT_MS, () -> stopAwaiting(List.copyOf(links.values()), onEnded));
        }
    }

    /** Does nothing after the deadline, which has freed all links. */
    private void stopAwaiting(List<LinkEndpoint> done, Runnable onEnded) {
        if (!links.isEmpty()) {
            done.forEach(this::free);
            if (links.isEmpty()) {
                outcomeDeadline.cancel(false);
                respondToEnd(onEnded);
            }
        }
    }

    private void free(LinkEndpoint endpoint) {
        links.remove(endpoint.request().getHandle());
        endpoint.free(false, Completion.IGNORED);
    }

    private void respondToEnd(Runnable onEnded) {
        context.core().consumers().whenSettled(() -> {
            context.hold(-ESTIMATED_BYTES);
            write(new End());
            onEnded.run();
        });
    }

    /** The connection is about to end, with or without the client's {@code close}. */
    void onConnectionClosing() {
        for (LinkEndpoint endpoint : links.values()) {
            if (endpoint.link() instanceof ConsumerLink consumer) {
                consumer.onConnectionClosing();
            }
        }
    }

    private void write(Object performative) {
        context.writer().write(channel, performative);
    }

    /** The session's part of a {@code flow}. */
    private Flow flow() {
        return new Flow()
                .setNextIncomingId(nextIncomingId)
                .setIncomingWindow(WINDOW)
                .setNextOutgoingId(outgoing.nextTransferId())
                .setOutgoingWindow(WINDOW);
    }
}
