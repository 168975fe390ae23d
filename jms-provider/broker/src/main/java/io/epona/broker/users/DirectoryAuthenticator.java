package io.epona.broker.users;

import io.epona.logging.AsyncLogger;
import io.epona.protocol.BearerToken;
import io.epona.protocol.LoginMechanism;
import io.epona.protocol.Protocol;
import io.epona.protocol.scram.ScramUnknownUserDecoys;
import io.epona.protocol.scram.ScramVerifier;
import java.io.IOException;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Runs directory logins on threads of its own, which exit when idle. Logins with the same credentials share one lookup,
 * so that the connections of an application can all return at once after a failover. Thread-safe; no method blocks.
 */
public final class DirectoryAuthenticator {
    private static final AsyncLogger LOGGER = AsyncLogger.of(DirectoryAuthenticator.class);
    private static final int THREADS = 8;
    private static final int QUEUE_LIMIT = 256;
    private static final int CACHE_LIMIT = 4_096;

    private final DirectorySettings settings;

    /** A keyed hash of the credentials stands for them, so that no password or token is kept. */
    private final ScramUnknownUserDecoys fingerprints = new ScramUnknownUserDecoys(ScramVerifier.MIN_ITERATIONS);

    /** One pool each, so that an LDAP server that hangs delays neither tokens nor users of the file. */
    private final Map<LoginMechanism, Executor> pools = new EnumMap<>(LoginMechanism.class);

    /** The lookups in progress and the verified passwords, by fingerprint. The oldest first. */
    private final Map<String, Lookup> lookups = new LinkedHashMap<>();

    private record Lookup(CompletableFuture<User> user, long startNs) {}

    /** Starts no thread yet. */
    public DirectoryAuthenticator(DirectorySettings settings) {
        this.settings = settings;
        for (LoginMechanism mechanism : LoginMechanism.values()) {
            ThreadPoolExecutor pool = new ThreadPoolExecutor(
                    THREADS, THREADS, 1, TimeUnit.SECONDS, new ArrayBlockingQueue<>(QUEUE_LIMIT), task -> {
                        Thread thread = new Thread(task, "epona-login-" + mechanism.label());
                        thread.setDaemon(true);
                        return thread;
                    });
            pool.allowCoreThreadTimeOut(true);
            pools.put(mechanism, pool);
        }
    }

    boolean supports(LoginMechanism mechanism) {
        return directoryOf(mechanism) != null;
    }

    private UserDirectory directoryOf(LoginMechanism mechanism) {
        return switch (mechanism) {
            case SCRAM -> null;
            case LDAP -> settings.ldap();
            case OIDC -> settings.oidc();
        };
    }

    Optional<String> tokenIn(String password) {
        return supports(LoginMechanism.OIDC) ? BearerToken.find(password) : Optional.empty();
    }

    /** Whether a directory user has logged in with exactly these credentials. */
    public boolean isLoginOf(User user, LoginMechanism mechanism, String name, String secret) {
        ScramVerifier fingerprint = tokenIn(secret)
                .map(token -> fingerprint(LoginMechanism.OIDC, "", token))
                .orElseGet(() -> fingerprint(mechanism, name, secret));
        return user.verifier().text().equals(fingerprint.text());
    }

    private ScramVerifier fingerprint(LoginMechanism mechanism, String name, String secret) {
        return fingerprints.of(mechanism + " " + name.length() + " " + name + secret);
    }

    /**
     * Verifies a password or token. The name of a user of the file is verified there, and never reaches the directory.
     * A password in the form of a token is verified as one, whatever the name, and never reaches LDAP.
     *
     * @param name empty with a token
     * @return completes on any thread. See {@link #isRefusal} for its failures.
     */
    public CompletableFuture<User> authenticate(Users users, LoginMechanism mechanism, String name, String secret) {
        if (secret.isEmpty()) {
            // LDAP takes a bind without a password for an anonymous one, which succeeds.
            return CompletableFuture.failedFuture(refusal("password is empty"));
        }
        Optional<String> token = tokenIn(secret);
        if (token.isPresent()) {
            return lookUp(LoginMechanism.OIDC, "", token.get()).thenApply(user -> requireOwnName(user, users));
        }
        User local = users.user(name);
        if (local != null) {
            return submit(LoginMechanism.SCRAM, () -> {
                if (!local.verifier().matches(secret.toCharArray())) {
                    throw new LoginRefusedException("password of a user of the users file is wrong");
                }
                return local;
            });
        } else if (BearerToken.isIn(secret)) {
            return CompletableFuture.failedFuture(refusal("password is a token, but the broker has no OIDC issuer"));
        }
        return lookUp(mechanism, name, secret).thenApply(user -> requireOwnName(user, users));
    }

    /** Whether a login has failed for its credentials, and not because the directory is unavailable. */
    public static boolean isRefusal(Throwable failure) {
        return failure.getCause() instanceof LoginRefusedException;
    }

    private static CompletionException refusal(String reason) {
        return new CompletionException(new LoginRefusedException(reason));
    }

    /** Otherwise reports and the audit log could not tell the two apart. Directories ignore case. */
    private static User requireOwnName(User user, Users users) {
        if (user.name().equalsIgnoreCase(BuiltInMonitor.USER.name())
                || users.names().stream().anyMatch(user.name()::equalsIgnoreCase)) {
            throw refusal("name belongs to a user of the broker: name=" + user.name());
        }
        return user;
    }

    private synchronized CompletableFuture<User> lookUp(LoginMechanism mechanism, String name, String secret) {
        ScramVerifier fingerprint = fingerprint(mechanism, name, secret);
        String key = fingerprint.text();
        // A token is cheap to verify, and must not outlive its expiry.
        long cacheNs = mechanism == LoginMechanism.LDAP ? settings.cacheTime().toNanos() : 0;
        long nowNs = System.nanoTime();
        Lookup known = lookups.get(key);
        if (known != null
                && (!known.user().isDone()
                        || !known.user().isCompletedExceptionally() && nowNs - known.startNs() < cacheNs)) {
            return known.user();
        }
        lookups.remove(key);
        if (lookups.size() == CACHE_LIMIT) {
            lookups.remove(lookups.keySet().iterator().next());
        }
        Lookup lookup = new Lookup(submit(mechanism, () -> query(mechanism, name, secret, fingerprint)), nowNs);
        lookups.put(key, lookup);
        lookup.user().whenComplete((_, failure) -> {
            if (failure != null || cacheNs == 0) {
                forget(key, lookup);
            }
        });
        return lookup.user();
    }

    private synchronized void forget(String key, Lookup lookup) {
        lookups.remove(key, lookup);
    }

    private User query(LoginMechanism mechanism, String name, String secret, ScramVerifier fingerprint)
            throws LoginRefusedException, IOException {
        UserDirectory.Account account = directoryOf(mechanism).authenticate(name, secret);
        try {
            return new User(account.name(), fingerprint, settings.rolesOf(account), mechanism);
        } catch (IllegalArgumentException e) {
            throw new LoginRefusedException(e.getMessage());
        }
    }

    private CompletableFuture<User> submit(LoginMechanism mechanism, Callable<User> work) {
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Protocol.HANDSHAKE_TIMEOUT_MS);
        try {
            return CompletableFuture.supplyAsync(() -> run(mechanism, work, deadlineNs), pools.get(mechanism));
        } catch (RejectedExecutionException _) {
            return CompletableFuture.failedFuture(
                    unavailable(mechanism, new IOException("too many logins are waiting: limit=" + QUEUE_LIMIT)));
        }
    }

    private static User run(LoginMechanism mechanism, Callable<User> work, long deadlineNs) {
        try {
            if (System.nanoTime() - deadlineNs > 0) {
                throw new IOException("login has waited for longer than its client");
            }
            return work.call();
        } catch (LoginRefusedException e) {
            throw new CompletionException(e);
        } catch (Exception e) {
            throw unavailable(mechanism, e);
        }
    }

    private static CompletionException unavailable(LoginMechanism mechanism, Exception cause) {
        String text = cause instanceof IOException ? cause.getMessage() : cause.toString();
        LOGGER.warn("directory is unavailable: mechanism={} cause={}", mechanism.label(), text);
        return new CompletionException(cause);
    }
}
