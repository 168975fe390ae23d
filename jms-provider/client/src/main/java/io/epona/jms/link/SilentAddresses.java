package io.epona.jms.link;

import io.epona.protocol.loop.ClientLoop;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The addresses that neither accept nor refuse a TCP connect, like those of a lost site. A connection with other
 * addresses does not wait for them, since each would add its connect timeout to every round. Connects in the background
 * find out when they respond again. Event loop only.
 */
final class SilentAddresses {
    /**
     * For how long a connect is awaited before the next address is tried. Also the interval of connects in the
     * background.
     */
    static final int SILENCE_MS = 500;

    /** An address that was not tried for this long is awaited again. */
    private static final int EXPIRY_MS = 10_000;

    private final ClientLoop loop;

    /** When each silent address was last tried. */
    private final Map<InetSocketAddress, Long> triedNs = new HashMap<>();

    /** Those whose last connect took long, but succeeded. */
    private final Set<InetSocketAddress> slow = new HashSet<>();

    SilentAddresses(ClientLoop loop) {
        this.loop = loop;
    }

    boolean isSilent(InetSocketAddress address) {
        triedNs.values().removeIf(sinceNs -> elapsedMs(sinceNs) >= EXPIRY_MS);
        return triedNs.containsKey(address);
    }

    /** Whether the caller should connect to a silent address in the background now. */
    boolean takeProbe(InetSocketAddress address) {
        boolean isDue = elapsedMs(triedNs.get(address)) >= SILENCE_MS;
        if (isDue) {
            onSilent(address);
        }
        return isDue;
    }

    /** Whether an address needs the whole connect timeout. */
    boolean isSlow(InetSocketAddress address) {
        return slow.contains(address);
    }

    void onSilent(InetSocketAddress address) {
        triedNs.put(address, loop.nowNs());
    }

    /** Takes the outcome of a TCP connect, whether or not it was still awaited. */
    void onOutcome(InetSocketAddress address, long startNs, boolean isConnected) {
        boolean isLate = elapsedMs(startNs) >= SILENCE_MS;
        if (isConnected || !isLate) {
            triedNs.remove(address);
        }
        if (isConnected && isLate) {
            slow.add(address);
        } else {
            slow.remove(address);
        }
    }

    private long elapsedMs(long sinceNs) {
        return TimeUnit.NANOSECONDS.toMillis(loop.nowNs() - sinceNs);
    }
}
