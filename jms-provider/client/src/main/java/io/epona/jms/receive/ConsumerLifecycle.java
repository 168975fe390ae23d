package io.epona.jms.receive;

import io.epona.jms.session.SessionContext;
import io.epona.jms.session.SessionMonitor;
import io.epona.jms.session.SessionRequests;
import jakarta.jms.JMSException;

/**
 * Opens and closes the consumers of a session, and removes closed ones once their deliveries are settled. Any thread; blocking
 * methods take the session lock themselves.
 */
public final class ConsumerLifecycle {
    private final SessionContext context;
    private final SessionLink link;
    private final ConsumerEvents events;
    private final Consumers consumers;
    private final ConsumerOpening opening;
    private final Acknowledgements acknowledgements;
    private final SessionRequests requests;
    private final SessionMonitor monitor;

    ConsumerLifecycle(
            SessionContext context,
            SessionLink link,
            ConsumerEvents events,
            Consumers consumers,
            ConsumerOpening opening,
            Acknowledgements acknowledgements,
            SessionRequests requests) {
        this.context = context;
        this.link = link;
        this.events = events;
        this.consumers = consumers;
        this.opening = opening;
        this.acknowledgements = acknowledgements;
        this.requests = requests;
        this.monitor = context.monitor();
    }

    /** Blocks until the broker has accepted the consumer. */
    public ClientConsumer open(Source source) throws JMSException {
        String what = "open consumer destination=" + source.destination() + " subscription=" + source.subscription();
        monitor.lock();
        ClientConsumer consumer = new ClientConsumer(
                link.nextConsumer(), events, source, new Prefetch(context.uri()), consumers.waiting());
        try {
            monitor.await(() -> context.phase().isLinked() && !requests.isSealed(), context.answer(what));
            consumers.add(consumer);
            link.add(consumer);
            opening.open(consumer);
            requests.await(consumer.openRequest(), what);
            consumer.openRequest().throwIfRefused();
            return consumer;
        } catch (JMSException e) {
            giveUp(consumer);
            throw e;
        } finally {
            monitor.unlock();
        }
    }

    /** The application was told that there is no consumer, though the broker may have opened it. */
    private void giveUp(ClientConsumer consumer) {
        SessionRequests.Request request = consumer.openRequest();
        if (request != null && !monitor.hasFailed()) {
            consumer.moveTo(ClientConsumer.State.CLOSING);
            if (request.refusal() == null) {
                beginClose(consumer);
            } else {
                onClosed(consumer);
            }
        }
    }

    /**
     * Blocks until the broker has closed the consumer, or for a time; without a link it hears of that on the next one. What
     * the application has seen stays to be acknowledged. Once the session is closing, its close covers the consumer.
     */
    public void close(ClientConsumer consumer) {
        monitor.lock();
        try {
            if (!consumer.isClosing() && !monitor.hasFailed() && !requests.isSealed()) {
                acknowledgements.writeAndAsk();
                beginEnd(consumer);
                monitor.signalArrival();
            }
            monitor.awaitAnswer(
                    () -> consumer.state() == ClientConsumer.State.CLOSED
                            || !context.phase().isOnLink(),
                    link.closeLimit(),
                    "consumerClose");
        } finally {
            monitor.unlock();
        }
    }

    private void beginEnd(ClientConsumer consumer) {
        consumer.moveTo(ClientConsumer.State.CLOSING);
        if (consumer.failure() == null) {
            beginClose(consumer);
        } else {
            onClosed(consumer);
        }
    }

    /** Has the broker close all consumers, without waiting, so that others get what these have not shown. Lock held. */
    public void beginCloseAll() {
        assert monitor.isHeld();
        acknowledgements.writeAndAsk();
        for (ClientConsumer consumer : consumers.all()) {
            if (!consumer.isClosing()) {
                beginEnd(consumer);
            }
        }
    }

    private SessionRequests.Request beginClose(ClientConsumer consumer) {
        if (consumer.deliveries().isMixed()) {
            consumers.giveBackWaiting(consumer);
        }
        consumer.deliveries().dropWaiting();
        long deliveredTo = consumer.deliveries().shownTo();
        SessionRequests.Request request = requests.begin(
                number -> Frames.closeConsumer(number, consumer.number(), deliveredTo), () -> onClosed(consumer));
        consumer.closeWith(request);
        return request;
    }

    private void onClosed(ClientConsumer consumer) {
        consumer.moveTo(ClientConsumer.State.CLOSED);
        forgetIfSettled(consumer);
    }

    /** Forgets closed consumers of which the broker needs to hear nothing more. Lock held. */
    public void forgetSettled() {
        assert monitor.isHeld();
        consumers.all().forEach(this::forgetIfSettled);
    }

    void forgetIfSettled(ClientConsumer consumer) {
        // One that is being opened again may be settled meanwhile, by an outcome that the broker tells first. Its
        // answer must still find it: the session waits for that, and the broker has it open until it is closed.
        if (consumer.state() == ClientConsumer.State.CLOSED
                && consumer.deliveries().count() == 0
                && !opening.isAwaiting(consumer)) {
            consumers.remove(consumer);
            link.remove(consumer);
        }
    }

    /** Whether there are any, be it closed ones. Lock held. */
    public boolean hasConsumers() {
        assert monitor.isHeld();
        return !consumers.isEmpty();
    }
}
