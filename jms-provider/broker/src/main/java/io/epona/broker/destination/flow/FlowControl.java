package io.epona.broker.destination.flow;

import io.epona.broker.destination.DestinationSendGate;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.security.quota.SessionSendRate;
import java.util.function.LongConsumer;

/** The flow control of one broker. Event loop only. */
public final class FlowControl {
    private final BrokerEventLoop loop;
    private final ProducerThrottle throttle;
    private final long producerWindow;
    private final ConsumerBackpressure backpressure;
    private final SendGateWaiters gateWaiters = new SendGateWaiters();

    /** @param producerWindow the credit of a session, in bytes */
    public FlowControl(BrokerEventLoop loop, ProducerThrottle throttle, long producerWindow) {
        this.loop = loop;
        this.throttle = throttle;
        this.producerWindow = producerWindow;
        this.backpressure = new ConsumerBackpressure(loop);
    }

    public ProducerThrottle throttle() {
        return throttle;
    }

    public ConsumerBackpressure backpressure() {
        return backpressure;
    }

    /** @param grants passes credit, in bytes, to the session's client */
    public ProducerCredit newCredit(SessionSendRate rate, LongConsumer grants) {
        return new ProducerCredit(loop, throttle, producerWindow, rate, grants, backpressure::forget);
    }

    public BlockedSendQueue newBlockedSendQueue() {
        return new BlockedSendQueue(loop, gateWaiters);
    }

    public BrokerEventLoop loop() {
        return loop;
    }

    /** Runs an attempt once the gate opens, in line with other producers. It must check whether to wait again. */
    public void await(DestinationSendGate gate, Runnable attempt) {
        gateWaiters.await(gate, attempt, false);
    }

    /** Like {@link #await(DestinationSendGate, Runnable)}, but runs the attempt after the timeout at the latest. */
    public void await(DestinationSendGate gate, long timeoutMs, Runnable attempt) {
        BrokerEventLoop.Timer[] timer = new BrokerEventLoop.Timer[1];
        Runnable onOpen = () -> {
            timer[0].cancel();
            attempt.run();
        };
        timer[0] = loop.schedule(timeoutMs, () -> {
            forget(gate, onOpen);
            attempt.run();
            loop.requestCycle();
        });
        await(gate, onOpen);
    }

    /** Withdraws an attempt that still waits for the gate. */
    public void forget(DestinationSendGate gate, Runnable attempt) {
        gateWaiters.forget(gate, attempt);
    }

    /**
     * Resumes the producers that need not wait any longer. Called in each duty cycle, after dispatch.
     *
     * @return whether blocked sends were retried, which needs another duty cycle
     */
    public boolean release() {
        throttle.reopen();
        backpressure.release();
        return gateWaiters.release();
    }

    /** The number of producers that wait for a saturated broker, or for a full or paused destination. */
    public int waitingCount() {
        return throttle.waitingCount() + gateWaiters.count() + backpressure.overrunningCount();
    }
}
