package io.epona.jms.link;

import io.epona.jms.session.ErrorCodeAndText;
import io.epona.protocol.scram.ScramUnknownUserDecoys;
import io.epona.protocol.scram.ScramVerifier;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The logins that a broker has rejected in the last seconds. Repeating one fails at once, so that an application's
 * threads do not queue behind rejections, which the broker delays. When that period has passed, one login goes to the
 * broker, and the others keep failing until it has ended. Thread-safe.
 *
 * <p>A login is a text that identifies brokers, user and secret. Only a keyed hash of it is kept.
 */
public final class RejectedLogins {
    static final long PERIOD_NS = TimeUnit.SECONDS.toNanos(5);
    static final int LIMIT = 256;

    private final boolean allowsRetry;

    /** By fingerprint, the oldest first. */
    private final Map<String, Rejection> rejections = new LinkedHashMap<>();

    /** Null until the first rejection. */
    private ScramUnknownUserDecoys fingerprints;

    /** @param reason null if the login may be retried once */
    private record Rejection(ErrorCodeAndText reason, boolean isOfReconnect, long dueNs) {}

    /** Repeats a login's first rejection. */
    public RejectedLogins() {
        this(false);
    }

    /** @param allowsRetry whether only the second rejection in a row is repeated, since unrelated callers share this */
    RejectedLogins(boolean allowsRetry) {
        this.allowsRetry = allowsRetry;
    }

    /**
     * Returns the error with which a login fails now; null if the broker may be asked.
     *
     * @param isReconnect a broker lets a connection resume with credentials that it rejects for a new one, so only the
     *     rejection of another reconnect applies
     */
    synchronized ErrorCodeAndText find(String login, boolean isReconnect, long nowNs) {
        Rejection known = recent(login, nowNs);
        if (known == null || known.reason() == null || nowNs - known.dueNs() >= 0) {
            return null;
        }
        return isReconnect && !known.isOfReconnect()
                ? null
                : new ErrorCodeAndText(
                        known.reason().code(), known.reason().text() + "; not tried again for a few seconds");
    }

    /** A new connection asks the broker, for which the others with a rejected login do not wait. */
    synchronized void onAttempt(String login, long nowNs) {
        Rejection known = recent(login, nowNs);
        if (known != null) {
            rejections.put(fingerprint(login), new Rejection(known.reason(), false, nowNs + PERIOD_NS));
        }
    }

    synchronized void add(String login, ErrorCodeAndText reason, boolean isOfReconnect, long nowNs) {
        if (fingerprints == null) {
            fingerprints = new ScramUnknownUserDecoys(ScramVerifier.MIN_ITERATIONS);
        }
        boolean isRetryLeft = allowsRetry && recent(login, nowNs) == null;
        forget(login);
        if (rejections.size() == LIMIT) {
            rejections.remove(rejections.keySet().iterator().next());
        }
        rejections.put(
                fingerprint(login), new Rejection(isRetryLeft ? null : reason, isOfReconnect, nowNs + PERIOD_NS));
    }

    synchronized void forget(String login) {
        if (!rejections.isEmpty()) {
            rejections.remove(fingerprint(login));
        }
    }

    /** A rejection that nobody has checked for a further period says nothing any more. */
    private Rejection recent(String login, long nowNs) {
        rejections.values().removeIf(rejection -> nowNs - rejection.dueNs() >= PERIOD_NS);
        return rejections.isEmpty() ? null : rejections.get(fingerprint(login));
    }

    private String fingerprint(String login) {
        return fingerprints.of(login).text();
    }
}
