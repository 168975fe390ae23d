package io.epona.broker.security.access;

import io.epona.protocol.Protocol;
import java.util.LinkedHashMap;
import java.util.Map;
import org.agrona.concurrent.EpochClock;

/**
 * Slows down password guessing: the more often an address has failed recently, the longer the broker delays the next
 * rejection. Event loop only.
 */
public final class LoginFailureBackoff {
    private static final int ADDRESS_LIMIT = 1024;
    private static final int MAX_DOUBLINGS = 5;
    private static final long FIRST_DELAY_MS = Protocol.MAX_LOGIN_DELAY_MS >> MAX_DOUBLINGS;
    private static final long MEMORY_MS = 60_000;

    private final EpochClock clock;
    private final Map<String, Failures> byAddress = new LinkedHashMap<>();

    public LoginFailureBackoff(EpochClock clock) {
        this.clock = clock;
    }

    private record Failures(int count, long lastMs) {}

    /**
     * Records a failed login.
     *
     * @param remoteAddress that of a socket, or of a gateway's client
     * @return the delay before the rejection, in milliseconds
     */
    public long onFailure(String remoteAddress) {
        String address = host(remoteAddress);
        long nowMs = clock.time();
        Failures former = byAddress.remove(address);
        int count = former == null || Math.abs(nowMs - former.lastMs()) > MEMORY_MS ? 1 : former.count() + 1;
        if (byAddress.size() == ADDRESS_LIMIT) {
            byAddress.remove(byAddress.keySet().iterator().next());
        }
        byAddress.put(address, new Failures(count, nowMs));
        return count == 1 ? 0 : FIRST_DELAY_MS << Math.min(MAX_DOUBLINGS, count - 2);
    }

    public void onSuccess(String remoteAddress) {
        byAddress.remove(host(remoteAddress));
    }

    /** Removes the port, and the leading slash and IPv6 brackets that only a socket's address has. */
    private static String host(String remoteAddress) {
        return remoteAddress.replaceAll("^/|[\\[\\]]|:[^:]*$", "");
    }
}
