package io.epona.jms.link;

import io.epona.jms.session.ClientPlatform;
import io.epona.jms.session.ErrorCodeAndText;
import io.epona.jms.session.OutgoingFrame;
import io.epona.protocol.DirectoryLoginRequest;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.loop.EventLoops;
import io.epona.protocol.text.TextLineReader;
import io.epona.shaded.io.netty.channel.EventLoop;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/**
 * The client side of a directory login, which sends the password or token itself. The broker's certificate
 * authenticates the broker. Event loop only.
 */
final class DirectoryHandshake implements LoginHandshake {
    /** So many characters always fit into a handshake frame. */
    private static final int PART_LENGTH = 1_000;

    private final DirectoryLoginRequest request;
    private final Credentials credentials;
    private final String tokenFile;
    private final EventLoop loop;
    private final ClientPlatform platform;
    private final Gate gate;
    private final Runnable onDone;

    /**
     * @param tokenFile has the secret if the credentials are anonymous; null for none
     * @param onDone runs on the event loop once the broker has accepted the secret
     */
    DirectoryHandshake(
            DirectoryLoginRequest request,
            Credentials credentials,
            String tokenFile,
            EventLoop loop,
            ClientPlatform platform,
            Gate gate,
            Runnable onDone) {
        this.gate = gate;
        this.request = request;
        this.credentials = credentials;
        this.tokenFile = tokenFile;
        this.loop = loop;
        this.platform = platform;
        this.onDone = onDone;
    }

    @Override
    public OutgoingFrame begin() {
        return ConnectionFrameEncoder.authenticate(request.text());
    }

    @Override
    public void onChallenge(FrameReader reader, String challenge) {
        if (!reader.link().isConfidential()) {
            // Check each link and not only the URI: a client in the broker's JVM reaches the other shards over TCP, at
            // the addresses in the shard map.
            reader.end(failure(
                    "directory login requires TLS: broker=" + reader.link().remoteAddress()));
        } else if (credentials.isAnonymous() && tokenFile != null) {
            platform.offload(() -> sendToken(reader), "epona-client-token");
        } else {
            send(reader, credentials.password());
        }
    }

    /** Off the event loop, because it reads a file. */
    private void sendToken(FrameReader reader) {
        try (TextLineReader lines = TextLineReader.of(Path.of(tokenFile))) {
            String token = lines.next(DirectoryLoginRequest.MAX_SECRET_LENGTH + 1);
            if (token == null || token.isBlank()) {
                throw new IOException("no token on its first line");
            }
            EventLoops.execute(loop, () -> send(reader, token.strip()));
        } catch (IOException | InvalidPathException e) {
            String text = "token file cannot be read: file=" + tokenFile + " cause=" + e;
            EventLoops.execute(loop, () -> reader.end(failure(text)));
        }
    }

    private void send(FrameReader reader, String secret) {
        if (secret.length() > DirectoryLoginRequest.MAX_SECRET_LENGTH) {
            reader.end(failure("password or token too long: limit=" + DirectoryLoginRequest.MAX_SECRET_LENGTH));
        } else {
            gate.admit(reader, secret, () -> write(reader, secret));
        }
    }

    /** A token can be longer than a handshake frame, so the secret travels in parts. An empty one ends it. */
    private static void write(FrameReader reader, String secret) {
        int start = 0;
        while (start < secret.length()) {
            int end = Math.min(secret.length(), start + PART_LENGTH);
            if (end < secret.length() && Character.isLowSurrogate(secret.charAt(end))) {
                end--;
            }
            reader.writeNow(ConnectionFrameEncoder.proof(secret.substring(start, end)));
            start = end;
        }
        reader.writeNow(ConnectionFrameEncoder.proof(""));
    }

    @Override
    public void onAuthenticated(FrameReader reader, String serverFinal) {
        onDone.run();
    }

    private static ErrorCodeAndText failure(String text) {
        return new ErrorCodeAndText(ErrorCode.AUTHENTICATION_FAILED, text);
    }
}
