package io.epona.jms.receive;

import io.epona.jms.session.LinkCall;
import io.epona.jms.session.OutgoingFrame;
import io.epona.jms.session.RequestsAwaitingResponse;
import io.epona.jms.session.SessionLink;
import io.epona.jms.session.SessionLock;
import io.epona.protocol.EponaUri;
import jakarta.jms.JMSException;
import java.util.function.IntFunction;

/**
 * Opens and closes the consumers of a session, and removes closed ones once their deliveries are settled. Any thread;
 * blocking methods take the session lock themselves.
 */
public final class ConsumerLifecycle {
    private final EponaUri uri;
    private final SessionLink link;
    private final SessionLock lock;
    private final SessionTransport transport;
    private final ConsumerFrameHandler handler;
    private final SessionConsumerSet consumers;
    private final ConsumerOpener opener;
    private final PrefetchReturner returner;
    private final AcknowledgementBatcher acknowledgements;
    private final RequestsAwaitingResponse requests;

    ConsumerLifecycle(
            EponaUri uri,
            SessionLink link,
            SessionTransport transport,
            ConsumerFrameHandler handler,
            SessionConsumerSet consumers,
            ConsumerOpener opener,
            PrefetchReturner returner,
            AcknowledgementBatcher acknowledgements,
            RequestsAwaitingResponse requests) {
        this.uri = uri;
        this.link = link;
        this.lock = link.lock();
        this.transport = transport;
        this.handler = handler;
        this.consumers = consumers;
        this.opener = opener;
        this.returner = returner;
        this.acknowledgements = acknowledgements;
        this.requests = requests;
    }

    /** Blocks until the broker has accepted the consumer. */
    public ClientConsumer open(ConsumerDestinationSpec spec) throws JMSException {
        return open(spec, false);
    }

    /**
     * Like {@link #open(ConsumerDestinationSpec)}.
     *
     * @param isDeferrable whether to leave it to the reconnect if this is an unreachable shard
     */
    public ClientConsumer open(ConsumerDestinationSpec spec, boolean isDeferrable) throws JMSException {
        String what = "open consumer destination=" + spec.destination() + " subscription=" + spec.subscription();
        ClientConsumer consumer = create(spec);
        consumer.setShortLived(transport.consumerHistory().onOpening(consumer));
        LinkCall call = isDeferrable ? LinkCall.SHARD_EXCHANGE : LinkCall.EXCHANGE;
        lock.lock();
        try {
            link.await(() -> link.allows(call), link.requestWait(call, what));
            // The close that has sealed the session fails this wait.
            link.await(() -> !requests.isSealed(), link.responseWait(what));
            begin(consumer);
            link.await(
                    () -> consumer.openRequest() != null
                            && consumer.openRequest().isComplete(),
                    link.requestWait(call, what));
            if (consumer.openRequest() != null) {
                consumer.openRequest().throwIfRejected();
            }
            if (consumer.isReopened()) {
                // Within a resume the broker confirms a consumer that still waits for a disconnected predecessor, but
                // it answers no poll until that wait is over.
                RequestsAwaitingResponse.Request poll = requests.begin(
                        number -> SessionRequestEncoder.look(number, consumer.number(), false), () -> {});
                link.await(poll::isComplete, link.requestWait(call, what));
            }
            if (consumer.state() == ClientConsumer.State.OPENING) {
                consumer.moveTo(ClientConsumer.State.OPEN);
            }
            return consumer;
        } catch (JMSException e) {
            abortOpen(consumer);
            throw e;
        } finally {
            lock.unlock();
        }
    }

    /** Opens a consumer without waiting; a rejection fails it like one during a resume. Lock held. */
    public ClientConsumer openInBackground(ConsumerDestinationSpec spec) {
        ClientConsumer consumer = create(spec);
        consumer.moveTo(ClientConsumer.State.OPEN);
        begin(consumer);
        return consumer;
    }

    private ClientConsumer create(ConsumerDestinationSpec spec) {
        ClientConsumer consumer = new ClientConsumer(
                transport.nextConsumer(), handler, spec, new PrefetchCredit(uri), consumers.waiting());
        transport.consumerHistory().onCreated(consumer);
        return consumer;
    }

    private void begin(ClientConsumer consumer) {
        consumers.add(consumer);
        transport.add(consumer);
        if (link.allows(LinkCall.CONSUMER_FRAME)) {
            opener.open(consumer);
        }
    }

    /** Cleans up after a failed open: the application got an exception, but the broker may have opened the consumer. */
    private void abortOpen(ClientConsumer consumer) {
        RequestsAwaitingResponse.Request request = consumer.openRequest();
        if (request != null && !link.hasFailed()) {
            consumer.moveTo(ClientConsumer.State.CLOSING);
            if (request.rejection() == null) {
                beginClose(consumer);
            } else {
                onClosed(consumer);
            }
        }
    }

    /**
     * Blocks until the broker has closed the consumer, or a timeout; while disconnected, the request is sent after the
     * reconnect. Delivered messages can still be acknowledged. If the session is already closing, that close covers the
     * consumer. A close that {@linkplain ClientConsumer#mayCloseEarly hands nothing over} blocks only until its request
     * has left.
     */
    public void close(ClientConsumer consumer) {
        lock.lock();
        try {
            if (!consumer.isClosing() && !link.hasFailed() && !requests.isSealed()) {
                if (consumer.prefetch().hasTakenSingle()) {
                    // A confirmation would cost each short-lived consumer an fsync.
                    acknowledgements.write();
                } else {
                    acknowledgements.writeAndRequestConfirmation();
                }
                beginEnd(consumer);
                lock.signalArrival();
            }
            link.awaitClosed(
                    () -> consumer.state() == ClientConsumer.State.CLOSED
                            || consumer.closeRequest() != null
                                    && consumer.closeRequest().mayReturn(),
                    transport.closeDeadline(),
                    "consumerClose");
        } finally {
            lock.unlock();
        }
    }

    private void beginEnd(ClientConsumer consumer) {
        transport.consumerHistory().onClosing(consumer);
        consumer.moveTo(ClientConsumer.State.CLOSING);
        // No broker knows a consumer that has never been opened on a link.
        if (consumer.failure() == null && consumer.openRequest() != null) {
            beginClose(consumer);
        } else {
            onClosed(consumer);
        }
    }

    /** Closes all consumers without waiting, so that other consumers get their prefetched messages. Lock held. */
    public void beginCloseAll() {
        assert lock.isHeld();
        acknowledgements.writeAndRequestConfirmation();
        for (ClientConsumer consumer : consumers.all()) {
            if (!consumer.isClosing()) {
                beginEnd(consumer);
            }
        }
    }

    private void beginClose(ClientConsumer consumer) {
        boolean isEarly = consumer.mayCloseEarly();
        returner.returnAll(consumer, ReturnCause.CLOSE);
        long deliveredTo = consumer.deliveries().deliveredTo();
        IntFunction<OutgoingFrame> frame =
                number -> SessionRequestEncoder.closeConsumer(number, consumer.number(), deliveredTo);
        Runnable onResponse = () -> onClosed(consumer);
        consumer.closeWith(isEarly ? requests.beginEarly(frame, onResponse) : requests.begin(frame, onResponse));
    }

    private void onClosed(ClientConsumer consumer) {
        consumer.moveTo(ClientConsumer.State.CLOSED);
        consumers.noteIfClosed(consumer);
        forgetIfSettled(consumer);
    }

    /** Removes closed consumers whose deliveries are all settled. Lock held. */
    public void forgetSettled() {
        assert lock.isHeld();
        consumers.closed().forEach(this::forgetIfSettled);
    }

    void forgetIfSettled(ClientConsumer consumer) {
        // A consumer that is being reopened may be settled by an outcome that arrives first. The open response must
        // still find it: the session waits for that, and the broker keeps it open until it is closed again.
        if (consumer.state() == ClientConsumer.State.CLOSED
                && consumer.deliveries().count() == 0
                && !opener.isAwaiting(consumer)) {
            consumers.remove(consumer);
            transport.remove(consumer);
        }
    }

    /** Notes that a rollback gives up messages that the application has seen. */
    void onRolledBack() {
        transport.consumerHistory().onRequeued();
    }

    /** Notes the consumers that end with their session, as those of a {@code JMSContext} usually do. Lock held. */
    public void onSessionClosing() {
        for (ClientConsumer consumer : consumers.all()) {
            if (!consumer.isClosing()) {
                transport.consumerHistory().onClosing(consumer);
            }
        }
    }

    /**
     * Whether the application has closed all consumers, and the broker has confirmed all their acknowledgements. Lock
     * held.
     */
    public boolean areAllClosedAndSettled() {
        return consumers.all().stream()
                .allMatch(each -> each.isClosing() && each.deliveries().count() == 0);
    }

    /** Whether the session has consumers, counting closed ones that are not yet settled. Lock held. */
    public boolean hasConsumers() {
        assert lock.isHeld();
        return !consumers.isEmpty();
    }
}
