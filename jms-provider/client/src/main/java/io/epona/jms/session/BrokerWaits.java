package io.epona.jms.session;

import io.epona.protocol.loop.ClientLoop;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The time that one thread has spent waiting for brokers, in all sessions and connections. That thread writes it, and
 * any may read it.
 */
public final class BrokerWaits {
    /** The value is of a JDK class, so that a server's thread does not keep an undeployed client's class loader. */
    private static final ThreadLocal<AtomicLong> STATES = new ThreadLocal<>();

    /**
     * The lowest bit says whether the thread is waiting. The others have the total, less the start of the present wait.
     */
    private final AtomicLong state;

    private BrokerWaits(AtomicLong state) {
        this.state = state;
    }

    /** @param known returned if it is that of the current thread; may be null */
    public static BrokerWaits ofCurrentThread(BrokerWaits known) {
        AtomicLong state = STATES.get();
        if (state == null) {
            state = new AtomicLong();
            STATES.set(state);
        }
        return known != null && known.state == state ? known : new BrokerWaits(state);
    }

    /** Begins or ends a wait of the current thread. Costs nothing for a thread that has never received a message. */
    public static void setWaiting(boolean isWaiting, ClientLoop clock) {
        AtomicLong state = STATES.get();
        if (state != null && isWaiting != ((state.get() & 1) == 1)) {
            long change = 1 - (clock.nowNs() << 1);
            state.lazySet(state.get() + (isWaiting ? change : -change));
        }
    }

    /** The total so far, with the present wait. */
    public long totalNs(long nowNs) {
        long value = state.get();
        return ((value & 1) == 1 ? value + (nowNs << 1) : value) >> 1;
    }
}
