package io.epona.amqp;

import io.epona.amqp.frame.AmqpException;
import io.epona.amqp.frame.FrameWriter;
import io.epona.gateway.FrameGate;
import io.epona.gateway.GatewaySocket;
import io.epona.gateway.core.CoreError;
import io.epona.protocol.ErrorCode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.security.SaslChallenge;
import org.apache.qpid.protonj2.types.security.SaslCode;
import org.apache.qpid.protonj2.types.security.SaslInit;
import org.apache.qpid.protonj2.types.security.SaslMechanisms;
import org.apache.qpid.protonj2.types.security.SaslOutcome;
import org.apache.qpid.protonj2.types.security.SaslResponse;
import org.apache.qpid.protonj2.types.transport.AmqpError;

/**
 * The SASL exchange of one connection. The core verifies the credentials, and ends the connection if they are wrong.
 */
final class SaslServer {
    private static final Symbol EXTERNAL = Symbol.valueOf("EXTERNAL");
    private static final Symbol SCRAM = Symbol.valueOf("SCRAM-SHA-256");
    private static final Symbol PLAIN = Symbol.valueOf("PLAIN");
    private static final Symbol XOAUTH2 = Symbol.valueOf("XOAUTH2");
    private static final Symbol ANONYMOUS = Symbol.valueOf("ANONYMOUS");

    /** The field with the token, among those that {@code XOAUTH2} separates with Control-A. */
    private static final Pattern BEARER = Pattern.compile("(?:^|\\x01)auth=(?i:Bearer) ([^\\x01]+)");

    private final GatewaySocket socket;
    private final FrameWriter writer;
    private final FrameGate gate;
    private final Runnable onAuthenticated;
    private final List<Symbol> offered = new ArrayList<>();
    /** Takes the client's response to the latest challenge; null before its {@code sasl-init}. */
    private Consumer<String> onResponse;

    SaslServer(GatewaySocket socket, FrameWriter writer, FrameGate gate, Runnable onAuthenticated) {
        this.socket = socket;
        this.writer = writer;
        this.gate = gate;
        this.onAuthenticated = onAuthenticated;
    }

    void offerMechanisms() {
        if (!socket.client().certificateNames().isEmpty()) {
            offered.add(EXTERNAL);
        }
        if (socket.host().hasUsers()) {
            offered.add(SCRAM);
        }
        offered.add(PLAIN);
        if (socket.host().acceptsTokens() && socket.client().isConfidential()) {
            offered.add(XOAUTH2);
        }
        if (socket.host().isAnonymousAllowed()) {
            offered.add(ANONYMOUS);
        }
        writer.write(0, new SaslMechanisms().setSaslServerMechanisms(offered.toArray(Symbol[]::new)));
    }

    void onFrame(Object body) {
        if (body instanceof SaslInit init && onResponse == null) {
            onInit(init.getMechanism(), text(init.getInitialResponse()));
        } else if (body instanceof SaslResponse response && onResponse != null) {
            onResponse.accept(text(response.getResponse()));
        } else {
            throw new AmqpException(AmqpError.ILLEGAL_STATE, "unexpected SASL frame");
        }
    }

    private void onInit(Symbol mechanism, String response) {
        if (mechanism == null || !offered.contains(mechanism)) {
            socket.fail(ErrorCode.AUTHENTICATION_FAILED, "SASL mechanism not offered: offered=" + offered);
        } else if (mechanism.equals(EXTERNAL) || mechanism.equals(ANONYMOUS)) {
            // The core identifies the client when the connection opens.
            succeed(null);
        } else {
            onResponse = firstStepOf(mechanism);
            if (response.isEmpty()) {
                challenge("");
            } else {
                onResponse.accept(response);
            }
        }
    }

    private Consumer<String> firstStepOf(Symbol mechanism) {
        if (mechanism.equals(SCRAM)) {
            return this::onScramFirst;
        }
        return mechanism.equals(PLAIN) ? this::onPlain : this::onXoauth2;
    }

    private void onPlain(String response) {
        String[] parts = response.split("\0", 3);
        if (parts.length < 3 || !parts[0].isEmpty() && !parts[0].equals(parts[1])) {
            socket.fail(ErrorCode.AUTHENTICATION_FAILED, "SASL PLAIN is malformed, or names another identity");
            return;
        }
        gate.suspend();
        socket.core().login().withPassword(parts[1], parts[2], this::onSecretAccepted);
    }

    private void onXoauth2(String response) {
        Matcher token = BEARER.matcher(response);
        if (!token.find()) {
            socket.fail(ErrorCode.AUTHENTICATION_FAILED, "SASL XOAUTH2 has no bearer token");
            return;
        }
        gate.suspend();
        socket.core().login().withToken(token.group(1), this::onSecretAccepted);
    }

    private void onSecretAccepted() {
        succeed(null);
        gate.resume();
    }

    private void onScramFirst(String clientFirst) {
        gate.suspend();
        socket.core().login().scramFirst(clientFirst, serverFirst -> {
            onResponse = this::onScramFinal;
            challenge(serverFirst);
            gate.resume();
        });
    }

    private void onScramFinal(String clientFinal) {
        gate.suspend();
        socket.core().login().scramFinal(clientFinal, serverFinal -> {
            succeed(serverFinal);
            gate.resume();
        });
    }

    private void challenge(String text) {
        writer.write(0, new SaslChallenge().setChallenge(binary(text)));
    }

    private void succeed(String additionalData) {
        SaslOutcome outcome = new SaslOutcome().setCode(SaslCode.OK);
        writer.write(0, additionalData == null ? outcome : outcome.setAdditionalData(binary(additionalData)));
        onAuthenticated.run();
    }

    /**
     * Reports that the connection has ended during the exchange, if that is the client's fault. Any other login ends
     * without an outcome, because some clients give up for good even at {@code sys-temp}.
     */
    void refuse(CoreError error) {
        boolean isFinal = error != null
                && switch (error.code()) {
                    case AUTHENTICATION_FAILED, AUTHENTICATION_REQUIRED, MALFORMED_FRAME, PROTOCOL_VIOLATION -> true;
                    default -> false;
                };
        if (isFinal) {
            writer.write(0, new SaslOutcome().setCode(SaslCode.AUTH));
        }
    }

    private static Binary binary(String text) {
        return new Binary(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String text(ProtonBuffer bytes) {
        return bytes == null ? "" : bytes.toString(StandardCharsets.UTF_8);
    }
}
