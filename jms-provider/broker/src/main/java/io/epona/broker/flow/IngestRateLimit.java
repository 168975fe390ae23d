package io.epona.broker.flow;

import io.epona.broker.runtime.BrokerEventLoop;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Limits all producers together to a million messages per second, by withholding credit. A message number is its
 * arrival time in microseconds, so at a higher rate the numbers would run ahead of the clock. Arrival times would be
 * wrong, and a restart could reuse the numbers of lost messages. Event loop only.
 */
public final class IngestRateLimit {
    /** How many messages may be ahead of the rate; a restart or failover takes longer than they are ahead. */
    private static final long BURST = 100_000;

    private final BrokerEventLoop loop;

    private final Set<CreditedProducer> held = new LinkedHashSet<>();

    private long lastUs;

    /** The messages beyond the rate at the time {@link #lastUs}, plus those since. */
    private long excess;

    public IngestRateLimit(BrokerEventLoop loop) {
        this.loop = loop;
        this.lastUs = TimeUnit.NANOSECONDS.toMicros(loop.nanoTime());
    }

    /** Counts a message that a client has sent. */
    public void onMessage() {
        excess++;
    }

    /** Whether a producer must wait. If so, it is granted credit when the clock has caught up. */
    public boolean mustWait(CreditedProducer producer) {
        if (held.isEmpty()) {
            long nowUs = TimeUnit.NANOSECONDS.toMicros(loop.nanoTime());

            excess = Math.max(0, excess - (nowUs - lastUs));
            lastUs = nowUs;
            if (excess <= BURST) {
                return false;
            }
            loop.schedule(TimeUnit.MICROSECONDS.toMillis(excess - BURST) + 1, this::release);
        }
        held.add(producer);
        return true;
    }

    private void release() {
        List<CreditedProducer> due = List.copyOf(held);
        held.clear();
        due.forEach(CreditedProducer::grantIncrement);
    }

    /** Stops withholding a producer's credit, without granting it. */
    public void forget(CreditedProducer producer) {
        held.remove(producer);
    }
}
