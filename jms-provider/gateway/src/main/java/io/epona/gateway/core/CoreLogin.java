package io.epona.gateway.core;

import io.epona.protocol.DirectoryLoginRequest;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.LoginMechanism;
import io.epona.protocol.gateway.GatewayHost;
import io.epona.protocol.scram.ScramClient;
import io.epona.protocol.scram.ScramException;
import io.epona.protocol.scram.ScramKeyCache;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Authenticates a client with the core, before its connection is opened. A failed login ends the connection. A client
 * that skips this is anonymous, or identified by its certificate.
 */
public final class CoreLogin {
    private final CoreConnection connection;
    private final CoreFrameWriter frames;
    private final GatewayHost host;
    private final PasswordKeys passwordKeys;
    private Consumer<String> onResponse;

    /** Null unless a password awaits the core's verdict. */
    private Runnable onRejected;

    CoreLogin(CoreConnection connection, CoreFrameWriter frames, GatewayHost host, PasswordKeys passwordKeys) {
        this.connection = connection;
        this.frames = frames;
        this.host = host;
        this.passwordKeys = passwordKeys;
    }

    /**
     * Logs in with a password, which {@linkplain GatewayHost#mechanismFor may be a token}. A broker without users
     * ignores both, because many clients send a default such as {@code guest}.
     */
    public void withPassword(String user, String password, Runnable onAuthenticated) {
        if (!host.hasUsers()) {
            onAuthenticated.run();
        } else {
            logIn(host.mechanismFor(user, password), user, password, onAuthenticated);
        }
    }

    /** Logs in with a bearer token, which names its own user. */
    public void withToken(String token, Runnable onAuthenticated) {
        logIn(LoginMechanism.OIDC, "", token, onAuthenticated);
    }

    private void logIn(LoginMechanism mechanism, String user, String password, Runnable onAuthenticated) {
        if (password.length() > DirectoryLoginRequest.MAX_SECRET_LENGTH) {
            connection.end(refusal("password or token too long: limit=" + DirectoryLoginRequest.MAX_SECRET_LENGTH));
        } else if (mechanism == LoginMechanism.SCRAM) {
            logInWithScram(user, password, onAuthenticated);
        } else {
            onResponse = _ -> sendSecret(password, onAuthenticated);
            frames.authenticate(new DirectoryLoginRequest(mechanism, connection.id(), user).text());
        }
    }

    private void logInWithScram(String user, String password, Runnable onAuthenticated) {
        ScramClient scram = new ScramClient(user);
        scramFirst(scram.first(), challenge -> {
            ScramKeyCache.Login keys = passwordKeys.cache().of(user, password);
            onRejected = () -> passwordKeys.cache().forget(user, password);
            // A known login does not queue behind the derivations of others, which may be guesses.
            Executor executor = keys.isCachedFor(challenge) ? Runnable::run : passwordKeys.executor();
            executor.execute(() -> prove(scram, challenge, keys, () -> {
                onRejected = null;
                onAuthenticated.run();
            }));
        });
    }

    /** Any thread. */
    private void prove(ScramClient scram, String challenge, ScramKeyCache.Login keys, Runnable onAuthenticated) {
        if (connection.hasEnded()) {
            return;
        }
        try {
            String proof = scram.proof(challenge, keys);
            connection.execute(() -> scramFinal(proof, _ -> onAuthenticated.run()));
        } catch (ScramException e) {
            connection.execute(() -> connection.end(refusal(e.getMessage())));
        }
    }

    private void sendSecret(String secret, Runnable onAuthenticated) {
        onResponse = _ -> onAuthenticated.run();
        if (!secret.isEmpty()) {
            frames.proof(secret);
        }
        frames.proof("");
    }

    /** Relays the first message of SCRAM-SHA-256, and passes on the core's challenge. */
    public void scramFirst(String clientFirst, Consumer<String> onChallenge) {
        if (DirectoryLoginRequest.parse(clientFirst).isPresent()) {
            connection.end(refusal("not SCRAM-SHA-256"));
        } else {
            onResponse = onChallenge;
            frames.authenticate(clientFirst);
        }
    }

    /** Relays the client's proof, and passes on the core's signature if it is right. */
    public void scramFinal(String clientFinal, Consumer<String> onAuthenticated) {
        onResponse = onAuthenticated;
        frames.proof(clientFinal);
    }

    void onResponse(String text) {
        Consumer<String> next = onResponse;
        onResponse = null;
        next.accept(text);
    }

    /** @param error null if nothing went wrong */
    void onEnded(CoreError error) {
        if (onRejected != null && error != null && error.code() == ErrorCode.AUTHENTICATION_FAILED) {
            onRejected.run();
        }
    }

    private static CoreError refusal(String text) {
        return new CoreError(ErrorCode.AUTHENTICATION_FAILED, text);
    }
}
