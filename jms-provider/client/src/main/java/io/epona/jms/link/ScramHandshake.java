package io.epona.jms.link;

import io.epona.jms.session.ClientPlatform;
import io.epona.jms.session.ErrorCodeAndText;
import io.epona.jms.session.OutgoingFrame;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.loop.EventLoops;
import io.epona.protocol.scram.ScramClient;
import io.epona.protocol.scram.ScramException;
import io.epona.protocol.scram.ScramKeyCache;
import io.epona.shaded.io.netty.channel.EventLoop;

/** The client side of the mutual SCRAM authentication of one link. Event loop only. */
final class ScramHandshake implements LoginHandshake {
    private final Credentials credentials;
    private final ScramKeyCache keys;
    private final EventLoop loop;
    private final ClientPlatform platform;
    private final Gate gate;
    private final Runnable onDone;
    private final ScramClient client;

    /** @param onDone runs on the event loop once both sides have authenticated each other */
    ScramHandshake(
            Credentials credentials,
            ScramKeyCache keys,
            EventLoop loop,
            ClientPlatform platform,
            Gate gate,
            Runnable onDone) {
        this.gate = gate;
        this.platform = platform;
        this.credentials = credentials;
        this.keys = keys;
        this.loop = loop;
        this.onDone = onDone;
        client = new ScramClient(credentials.user());
    }

    @Override
    public OutgoingFrame begin() {
        return ConnectionFrameEncoder.authenticate(client.first());
    }

    /**
     * Key derivation is deliberately slow, so it runs off the event loop that all connections share. The loop may have
     * stopped by the time it finishes.
     */
    @Override
    public void onChallenge(FrameReader reader, String challenge) {
        ScramKeyCache.Login login = keys.of(credentials.user(), credentials.password());
        if (login.isCachedFor(challenge)) {
            respond(reader, challenge, login);
        } else {
            platform.offload(() -> respond(reader, challenge, login), "epona-client-proof");
        }
    }

    private void respond(FrameReader reader, String challenge, ScramKeyCache.Login login) {
        try {
            OutgoingFrame proof = ConnectionFrameEncoder.proof(client.proof(challenge, login));
            EventLoops.execute(loop, () -> gate.admit(reader, credentials.password(), () -> reader.writeNow(proof)));
        } catch (ScramException e) {
            EventLoops.execute(loop, () -> reader.end(rejection(e)));
        }
    }

    @Override
    public void onAuthenticated(FrameReader reader, String serverFinal) {
        try {
            client.checkServer(serverFinal);
            onDone.run();
        } catch (ScramException e) {
            reader.end(rejection(e));
        }
    }

    private ErrorCodeAndText rejection(ScramException e) {
        return new ErrorCodeAndText(
                ErrorCode.AUTHENTICATION_FAILED,
                "broker failed authentication: user=" + credentials.user() + " reason=" + e.getMessage());
    }
}
