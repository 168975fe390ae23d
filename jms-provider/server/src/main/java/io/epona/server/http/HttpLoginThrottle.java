package io.epona.server.http;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Throttles password guessing with exponential backoff per address and user name. During the backoff, attempts are
 * rejected without reaching the broker. Other callers are not affected, and no thread blocks. Thread-safe.
 */
final class HttpLoginThrottle {
    private static final int LIMIT = 1024;
    private static final long FIRST_PAUSE_MS = 100;
    private static final int MAX_DOUBLINGS = 5;
    private static final long RESET_AFTER_NS = TimeUnit.MINUTES.toNanos(1);

    /** Ordered by last failure, oldest first. */
    private final Map<String, Failures> failuresByCaller = new LinkedHashMap<>();

    private record Failures(int count, long lastNs) {
        /** The first failure is not penalized, since it is probably a typo. */
        long pauseNs() {
            return count == 1 ? 0 : TimeUnit.MILLISECONDS.toNanos(FIRST_PAUSE_MS << Math.min(MAX_DOUBLINGS, count - 2));
        }
    }

    /** Rejects an attempt that comes too soon after the last failure. */
    synchronized void check(String address, String user) throws HttpException {
        Failures failures = failuresByCaller.get(callerKey(address, user));
        if (failures != null && System.nanoTime() - failures.lastNs() < failures.pauseNs()) {
            throw new HttpException(
                    HttpException.TOO_MANY_REQUESTS,
                    "too many failed logins, try again in a few seconds: user=" + user);
        }
    }

    private static String callerKey(String address, String user) {
        return address + ' ' + user;
    }

    synchronized void onFailure(String address, String user) {
        String guesser = callerKey(address, user);
        long nowNs = System.nanoTime();
        Failures former = failuresByCaller.remove(guesser);
        boolean isFirst = former == null || nowNs - former.lastNs() > RESET_AFTER_NS;
        if (failuresByCaller.size() == LIMIT) {
            failuresByCaller.remove(failuresByCaller.keySet().iterator().next());
        }
        failuresByCaller.put(guesser, new Failures(isFirst ? 1 : former.count() + 1, nowNs));
    }

    synchronized void onSuccess(String address, String user) {
        failuresByCaller.remove(callerKey(address, user));
    }
}
