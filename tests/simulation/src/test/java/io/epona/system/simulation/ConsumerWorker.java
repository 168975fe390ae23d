package io.epona.system.simulation;

import io.epona.system.simulation.history.Reader;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.VirtualScheduler;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import java.util.List;
import java.util.Random;

/**
 * Consumes one source in batches, by {@code receive} or with a listener. It is done when the faults have ended and no
 * message has come for a while. It keeps an idle consumer open, so that one that a fault has left without deliveries is
 * found.
 */
final class ConsumerWorker implements Worker {
    private static final int RECEIVE_TIMEOUT_MS = 2_500;

    private final Workload workload;
    private final Random random;
    private final Source source;
    private final Mode mode;
    private final boolean isListening;
    private final long maxProcessingNs;
    private long activeNs;
    private int untilSettlement;
    private int untilClose;
    private boolean mayHang;
    private boolean isHanging;
    private boolean isBatchAwaitedByMove;
    private boolean isDone;

    ConsumerWorker(Workload workload, Source source) {
        this.workload = workload;
        this.random = workload.random;
        this.source = source;
        mode = Scenario.oneOf(
                random, workload.scenario.modes(Mode.AUTO, Mode.DUPS_OK, Mode.CLIENT, Mode.CLIENT, Mode.INDIVIDUAL));
        isListening = mode != Mode.XA && workload.uses(Feature.LISTENERS, 2);
        boolean isLimited = source == Source.REFUSING || source == Source.BLOCKING;
        maxProcessingNs = VirtualScheduler.ms(Scenario.oneOf(random, isLimited ? List.of(50, 600) : List.of(0, 0, 30)));
        mayHang = workload.scenario.hasAckTimeout(source);
    }

    @Override
    public Mode mode() {
        return mode;
    }

    @Override
    public void work(RecordingSession session) throws JMSException {
        // A hang ends with its process.
        isHanging = false;
        do {
            consume(session);
        } while (!isDone && session.isUsable() && random.nextBoolean());
    }

    private void consume(RecordingSession session) throws JMSException {
        Reader reader = session.newReader(source, source != Source.COMPETED);
        workload.observer.trace("open consumer " + source);
        MessageConsumer consumer = source.subscribe(session.jms());
        activeNs = workload.scheduler.nowNs();
        untilClose = workload.scenario.has(Feature.SHORT_LIVED) && random.nextInt(16) > 0 ? 1 : 1 + random.nextInt(60);
        if (workload.scenario.has(Feature.SHARDS)) {
            // A consumer that fetches on demand returns what the other shards have sent, and a move reopens consumers.
            workload.history.onRequeue(source, source.origin());
        }
        try {
            if (isListening) {
                listen(session, consumer, reader);
            } else {
                receive(session, consumer, reader);
            }
        } finally {
            onRequeue();
        }
        workload.observer.trace("close consumer");
        consumer.close();
        if (session.isUsable() && (workload.isDraining() || !workload.uses(Feature.REQUEUING, 3))) {
            commit(session);
            isDone = workload.isDrained(activeNs);
        }
    }

    private void onRequeue() {
        workload.history.onRequeue(this, source.origin());
    }

    private boolean isToClose(RecordingSession session) {
        return !session.isUsable() || untilClose <= 0 && !workload.isDraining() || workload.isDrained(activeNs);
    }

    private void receive(RecordingSession session, MessageConsumer consumer, Reader reader) throws JMSException {
        while (!isToClose(session)) {
            if (session.begin()) {
                Message message =
                        random.nextInt(10) == 0 ? consumer.receiveNoWait() : consumer.receive(RECEIVE_TIMEOUT_MS);
                if (message == null) {
                    commit(session);
                } else {
                    process(session, reader, message);
                }
            }
        }
    }

    private void listen(RecordingSession session, MessageConsumer consumer, Reader reader) throws JMSException {
        consumer.setMessageListener(message -> {
            if (!onMessage(session, reader, message)) {
                throw new IllegalStateException("simulated failure of a listener");
            }
        });
        Coroutine.await(() -> !isHanging && (isToClose(session) || isBatchOverdue(session)));
    }

    /**
     * Unacknowledged messages may time out, and a move recalls none that are acknowledged individually. A move also
     * waits for a transaction's sends to a queue without consumers, and for the acknowledgement of a message that
     * cannot move. In those cases a listener must not wait for the rest of its batch forever.
     */
    private boolean isBatchOverdue(RecordingSession session) {
        boolean mayBlockMove =
                workload.scenario.has(Feature.SHARD_MOVES) && (mode == Mode.INDIVIDUAL || isBatchAwaitedByMove);
        long timeoutMs = workload.scenario.hasAckTimeout(source) ? RECEIVE_TIMEOUT_MS : Scenario.OVERDUE_HOLD_MS;
        return (mayBlockMove || workload.scenario.hasAckTimeout(source))
                && !workload.isDraining()
                && session.hasUnsettled()
                && workload.scheduler.nowNs() - activeNs > VirtualScheduler.ms(timeoutMs);
    }

    /** Returns false if the listener is to throw. */
    private boolean onMessage(RecordingSession session, Reader reader, Message message) {
        try {
            if (mode.isAutomatic() && !workload.isDraining() && workload.uses(Feature.REQUEUING, 8)) {
                onRequeue();
                session.onFailing(reader, message);
                return false;
            } else if (session.isUsable()) {
                process(session, reader, message);
            } else {
                session.onReceived(reader, message);
            }
            session.onListenerReturning();
        } catch (JMSException e) {
            workload.observer.onException("listener", source, e, false);
            session.giveUp();
        } catch (AssertionError | RuntimeException e) {
            workload.scheduler.fail(e);
        }
        return true;
    }

    private void process(RecordingSession session, Reader reader, Message message) throws JMSException {
        session.onReceived(reader, message);
        workload.history.onProgress(this);
        untilClose--;
        activeNs = workload.scheduler.nowNs();
        if (message.getJMSRedelivered()) {
            workload.onRedelivery();
        }
        if (maxProcessingNs > 0) {
            Coroutine.delay(random.nextLong(maxProcessingNs));
        }
        boolean mayFail = !workload.isDraining();
        boolean isForwarding = mayFail && mode.isTransacted() && workload.uses(Feature.FORWARDING, 2);
        boolean isKeyUnknown = message.getJMSMessageID() == null && !message.propertyExists("JMSXGroupID");
        isBatchAwaitedByMove |= isForwarding || isKeyUnknown;
        if (isForwarding && !session.send(SendStyle.draw(workload, Target.SINK, true, false))
                || mayFail && workload.uses(Feature.REQUEUING, 12)) {
            onRequeue();
            session.rollBack();
            isBatchAwaitedByMove = false;
        } else if (mayFail && mayHang && random.nextInt(6) == 0) {
            hang(session);
        } else if (--untilSettlement <= 0) {
            untilSettlement = 1 + random.nextInt(6);
            commit(session);
        }
    }

    /**
     * Exceeds the acknowledgement timeout, once. Only an outage or a slow link may then keep the acknowledgement from
     * failing.
     */
    private void hang(RecordingSession session) throws JMSException {
        mayHang = false;
        isHanging = true;
        onRequeue();
        workload.observer.count("consumer hangs", mode.toString());
        Coroutine.delay(workload.beginHang());
        try {
            Scenario scenario = workload.scenario;
            boolean isUndisturbed = scenario.isHealthy() && !scenario.has(Feature.SLOW_MACHINE);
            if (!mode.isAutomatic() && session.commit() && isUndisturbed) {
                workload.observer.fail("acknowledgement has succeeded after its timeout: worker=" + this, null);
            }
        } finally {
            activeNs = workload.scheduler.nowNs();
            isHanging = false;
        }
    }

    private void commit(RecordingSession session) throws JMSException {
        isBatchAwaitedByMove = false;
        if (!session.commit()) {
            onRequeue();
            activeNs = workload.scheduler.nowNs();
        }
    }

    @Override
    public boolean isDone() {
        return isDone;
    }

    @Override
    public String toString() {
        return (isListening ? "listener " : "consumer ") + mode + " " + source;
    }
}
