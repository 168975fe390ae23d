package io.epona.jms.link;

import io.epona.jms.session.ErrorCodeAndText;
import io.epona.protocol.Protocol;
import io.epona.protocol.scram.SecretFingerprints;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The logins that a broker has rejected in the last seconds. Repeating one fails at once, so that an application's
 * threads do not queue behind rejections, which the broker delays. Of the new connections that try any other login
 * together, one makes a {@link Trial}, and the others wait for its verdict. Thread-safe.
 *
 * <p>A login is a text that identifies brokers, user and secret. Only a keyed hash of it is kept.
 */
public final class RejectedLogins {
    static final long PERIOD_NS = TimeUnit.SECONDS.toNanos(5);
    static final int LIMIT = 256;

    /** How long a trial counts. That covers a delayed rejection, and ends before the dialer gives up on a verdict. */
    static final long TRIAL_NS = TimeUnit.MILLISECONDS.toNanos(Protocol.MAX_LOGIN_DELAY_MS + 500);

    /** A broker delays only rejections, so a rejected login that is not accepted within this time is still wrong. */
    static final long RETRIAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final boolean allowsRetry;

    /** By fingerprint, the oldest first. */
    private final Map<String, Rejection> rejections = new LinkedHashMap<>();

    /** The pending and the accepted ones, likewise. */
    private final Map<String, Trial> trials = new LinkedHashMap<>();

    private final SecretFingerprints fingerprints = new SecretFingerprints();

    /** @param reason null if the login may be retried once */
    private record Rejection(ErrorCodeAndText reason, boolean isOfReconnect, long dueNs) {}

    /**
     * A login for whose verdict other new connections wait.
     *
     * @param earlier the recent rejection of this login; usually null
     * @param isAccepted is false if the login has ended in any other way
     */
    record Trial(long startNs, ErrorCodeAndText earlier, CompletableFuture<Boolean> isAccepted) {
        /** When the others stop waiting. */
        long dueNs() {
            return startNs + (earlier == null ? TRIAL_NS : RETRIAL_NS);
        }
    }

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
        if (known != null && nowNs - known.dueNs() < 0) {
            return isReconnect && !known.isOfReconnect() ? null : repeat(known.reason());
        }
        Trial trial = isReconnect ? null : trial(login, nowNs);
        boolean isOverdue = trial != null && !trial.isAccepted().isDone() && nowNs - trial.dueNs() >= 0;
        return isOverdue ? repeat(trial.earlier()) : null;
    }

    private static ErrorCodeAndText repeat(ErrorCodeAndText reason) {
        return reason == null
                ? null
                : new ErrorCodeAndText(
                        reason.code(),
                        "login was just rejected, and is not tried again for a few seconds: reason="
                                + reason.text().replace(FrameReader.CLOSED_BY_BROKER, ""));
    }

    /**
     * Returns the trial that a new connection must wait for. If it need not, the result is null, and its own login is
     * the trial unless one was just accepted.
     *
     * @param isAccepted the caller completes it when its login has ended
     */
    synchronized Trial beginTrial(String login, CompletableFuture<Boolean> isAccepted, long nowNs) {
        Trial other = trial(login, nowNs);
        if (other == null) {
            Rejection known = recent(login, nowNs);
            put(trials, login, new Trial(nowNs, known == null ? null : known.reason(), isAccepted));
        }
        return other == null || other.isAccepted().getNow(false) ? null : other;
    }

    private Trial trial(String login, long nowNs) {
        trials.values()
                .removeIf(trial -> nowNs - trial.startNs() >= TRIAL_NS
                        || !trial.isAccepted().getNow(true));
        return trials.isEmpty() ? null : trials.get(fingerprints.of(login));
    }

    synchronized void add(String login, ErrorCodeAndText reason, boolean isOfReconnect, long nowNs) {
        boolean isRetryLeft = allowsRetry && recent(login, nowNs) == null;
        forget(login);
        put(rejections, login, new Rejection(isRetryLeft ? null : reason, isOfReconnect, nowNs + PERIOD_NS));
    }

    private <T> void put(Map<String, T> map, String login, T value) {
        if (map.size() == LIMIT) {
            map.remove(map.keySet().iterator().next());
        }
        map.put(fingerprints.of(login), value);
    }

    synchronized void forget(String login) {
        if (!rejections.isEmpty()) {
            rejections.remove(fingerprints.of(login));
        }
    }

    /** A rejection that nobody has checked for a further period says nothing any more. */
    private Rejection recent(String login, long nowNs) {
        rejections.values().removeIf(rejection -> nowNs - rejection.dueNs() >= PERIOD_NS);
        return rejections.isEmpty() ? null : rejections.get(fingerprints.of(login));
    }
}
