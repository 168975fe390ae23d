package io.epona.jms.link;

import io.epona.jms.session.ErrorCodeAndText;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.loop.ClientLoop;
import io.epona.protocol.loop.EventLoops;
import io.epona.shaded.io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Follows each login of one connection from the sending of its secret to the broker's verdict, and shares the outcome
 * with other connections through their {@link RejectedLogins}. Event loop only.
 */
final class LoginAttempts {
    private final RejectedLogins rejections;
    private final Credentials credentials;
    private final LoginMethod method;
    private final ClientLoop loop;
    private final BrokerDialer dialer;

    /** The start of a login's text. The shards of a deployment have the same users, and so share it. */
    private final String account;

    /** The login that awaits its verdict; usually null. */
    private String pending;

    /** The outcome of the pending login, for which other connections may wait. */
    private CompletableFuture<Boolean> isAccepted = new CompletableFuture<>();

    /** Ends the wait for another connection's verdict; usually null. */
    private ScheduledFuture<?> waitTimer;

    private boolean isReconnect;

    LoginAttempts(BrokerUriAndCredentials target, LoginMethod method, ClientLoop loop, BrokerDialer dialer) {
        this.dialer = dialer;
        this.method = method;
        this.loop = loop;
        rejections = target.rejections();
        credentials = target.credentials();
        String brokers = target.entryAddress() == null ? target.uri().vmName() : target.entryAddress();
        account = brokers + " " + method.mechanism() + " " + credentials.user().length() + " " + credentials.user();
    }

    /** The error for a new connection, as far as that is known without reading a token file; usually null. */
    ErrorCodeAndText knownRejection() {
        return method.isAnonymous() || method.usesTokenFile()
                ? null
                : rejections.find(account + credentials.password(), false, loop.nowNs());
    }

    /**
     * Sends the secret, unless the login has just been rejected. A new connection first waits for the verdict on the
     * same login of another one, for at most {@link RejectedLogins#TRIAL_NS}.
     */
    void begin(String secret, boolean isOfReconnect, Runnable send, Consumer<ErrorCodeAndText> reject) {
        isReconnect = isOfReconnect;
        dialer.awaitVerdict(isReconnect);
        proceed(account + secret, loop.nowNs() + RejectedLogins.TRIAL_NS, send, reject);
    }

    private void proceed(String login, long deadlineNs, Runnable send, Consumer<ErrorCodeAndText> reject) {
        stopWaiting();
        long nowNs = loop.nowNs();
        ErrorCodeAndText known = rejections.find(login, isReconnect, nowNs);
        if (known != null) {
            reject.accept(known);
            return;
        }
        isAccepted = new CompletableFuture<>();
        RejectedLogins.Trial other = isReconnect ? null : rejections.beginTrial(login, isAccepted, nowNs);
        if (other == null || nowNs - deadlineNs >= 0) {
            pending = login;
            dialer.awaitVerdict(isReconnect);
            send.run();
        } else {
            long waitNs = Math.min(deadlineNs - nowNs, other.dueNs() - nowNs);
            await(other, waitNs, () -> proceed(login, deadlineNs, send, reject));
        }
    }

    private void await(RejectedLogins.Trial other, long waitNs, Runnable then) {
        ScheduledFuture<?> timer = loop.schedule(then, waitNs, TimeUnit.NANOSECONDS);
        waitTimer = timer;
        other.isAccepted()
                .thenRun(() -> EventLoops.execute(loop, () -> {
                    if (waitTimer == timer) {
                        then.run();
                    }
                }));
    }

    private void stopWaiting() {
        if (waitTimer != null) {
            waitTimer.cancel(false);
            waitTimer = null;
        }
    }

    /**
     * Whether a link that has ended for this reason leaves it open whether a directory has counted a wrong password.
     */
    boolean mayHaveCounted(ErrorCodeAndText reason) {
        return pending != null && method.canLockAccount() && reason.code() != ErrorCode.DIRECTORY_UNAVAILABLE;
    }

    /** The connection gives up. If it does so because the pending login is rejected, that is remembered. */
    void onFailed(ErrorCodeAndText reason) {
        if (reason.code() == ErrorCode.AUTHENTICATION_FAILED) {
            method.onRejected();
            if (pending != null) {
                rejections.add(pending, reason, isReconnect, loop.nowNs());
                pending = null;
            }
        }
        end();
    }

    void onAccepted() {
        end(true);
        dialer.onVerdict();
    }

    /** Ends the pending or waiting login, if any, which has got no verdict. */
    void end() {
        end(false);
    }

    private void end(boolean hasSucceeded) {
        stopWaiting();
        if (pending != null && !isReconnect) {
            rejections.forget(pending);
        }
        pending = null;
        isAccepted.complete(hasSucceeded);
    }
}
