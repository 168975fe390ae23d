package io.epona.broker.site.link;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.settings.SiteEndpoint;
import io.epona.broker.site.LinkFailure;
import io.epona.broker.site.SiteRequest;
import io.epona.broker.site.SiteResponse;
import io.epona.broker.site.SiteStatus;
import io.epona.protocol.EponaUri;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.LoginMechanism;
import io.epona.protocol.Protocol;
import io.epona.protocol.scram.ScramClient;
import io.epona.protocol.scram.ScramException;
import io.epona.protocol.scram.ScramKeys;
import java.io.EOFException;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.Socket;
import java.net.SocketException;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/**
 * The requesting side of a connection to one node's site port. Blocks. Confined to one thread, but any may close it.
 */
final class SiteConnection implements AutoCloseable {
    /**
     * The timeout of a read or write. A node that is silent for this long may have lost power, and another may lead by
     * now.
     */
    private static final long TIMEOUT_MS = 5_000;

    private final LinkSocket socket;
    private int maxLength = LinkFrame.MAX_LOGIN_LENGTH;
    private volatile boolean hasResponded;

    SiteConnection(LinkThreads threads) {
        socket = threads.watch(new Socket(), Protocol.HANDSHAKE_TIMEOUT_MS);
    }

    /** Connects and logs in. */
    void open(SiteEndpoint site, EponaUri.Host address) throws IOException, RequestRejectedException {
        socket.connect(address, site.tls());
        hasResponded = socket.isEncrypted();
        BlockWriter login = new BlockWriter()
                .text(site.user() == null ? "" : site.mechanism().label());
        if (site.user() == null) {
            call(FrameType.LOGIN, login);
        } else if (site.mechanism() == LoginMechanism.SCRAM) {
            authenticate(login, new ScramClient(site.user()), site.password().read());
        } else {
            call(FrameType.LOGIN, login.text(site.user()).text(site.password().read()));
        }
        socket.onLoggedIn();
        socket.setTimeout(TIMEOUT_MS);
        maxLength = LinkFrame.MAX_RESPONSE_LENGTH;
    }

    /**
     * Logs in with SCRAM, and verifies that the node knows the user's password too, since its responses can fence this
     * site.
     */
    private void authenticate(BlockWriter login, ScramClient scram, String password)
            throws IOException, RequestRejectedException {
        try {
            String proof = scram.proof(
                    call(FrameType.LOGIN, login.text(scram.first())).text(),
                    (salt, iterations) -> ScramKeys.derive(password.toCharArray(), salt, iterations));
            scram.checkServer(
                    call(FrameType.PROOF, new BlockWriter().text(proof)).text());
        } catch (ScramException e) {
            throw new RequestRejectedException(ErrorCode.AUTHENTICATION_FAILED, e.getMessage());
        }
    }

    /** Whether the node has completed a TLS handshake, or has sent a frame. Any thread. */
    boolean hasResponded() {
        return hasResponded;
    }

    /**
     * Classifies a failure of a connection. A proxy accepts and then closes connections for a site that is down, which
     * is silence.
     */
    static LinkFailure.Kind kindOf(Exception failure) {
        if (failure instanceof NoAgentException || failure instanceof ProtocolException) {
            return LinkFailure.Kind.NO_STATUS;
        }
        boolean isClosed = Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(cause -> cause instanceof EOFException || cause instanceof SocketException);
        return failure instanceof RequestRejectedException || failure instanceof SSLException && !isClosed
                ? LinkFailure.Kind.REJECTION
                : LinkFailure.Kind.SILENCE;
    }

    /** Extends the timeout of reads and writes by the time that a command may take. */
    void extendTimeout(long durationMs) {
        socket.setTimeout(TIMEOUT_MS + durationMs);
    }

    SiteStatus status() throws IOException, RequestRejectedException {
        return SiteCodec.status(call(FrameType.STATUS, new BlockWriter()));
    }

    /** Passes on each response to a request, and returns the last. */
    SiteResponse replicate(SiteRequest request, Consumer<SiteResponse> onResponse)
            throws IOException, RequestRejectedException {
        LinkFrame.write(socket, FrameType.REPLICATE, SiteCodec.encode(request));
        while (true) {
            LinkFrame frame = receive();
            SiteResponse response = SiteCodec.response(frame.body());
            onResponse.accept(response);
            if (frame.type() == FrameType.OK) {
                return response;
            }
        }
    }

    /** Sends a request that has one response. */
    BlockReader call(FrameType type, BlockWriter request) throws IOException, RequestRejectedException {
        LinkFrame.write(socket, type, request);
        return receive().body();
    }

    private LinkFrame receive() throws IOException, RequestRejectedException {
        LinkFrame frame = LinkFrame.read(socket, maxLength);
        hasResponded = true;
        return switch (frame.type()) {
            case OK, PARTIAL -> frame;
            case NO_AGENT -> throw new NoAgentException();
            case REJECTED ->
                throw new RequestRejectedException(
                        Objects.requireNonNullElse(
                                ErrorCode.of((int) frame.body().number()), ErrorCode.ILLEGAL_STATE),
                        frame.body().text());
            default -> throw new ProtocolException("frame is not a response: type=" + frame.type());
        };
    }

    @Override
    public void close() {
        socket.close();
    }
}
