package io.epona.jms.link;

import io.epona.jms.session.ErrorCodeAndText;
import io.epona.jms.session.OutgoingFrame;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.loop.FailureScope;
import io.epona.protocol.shard.ShardPromotion;
import io.epona.protocol.transport.FrameLink;
import io.epona.protocol.transport.FrameListener;
import io.epona.protocol.transport.FrameStream;
import io.epona.protocol.wire.AuthenticatedDecoder;
import io.epona.protocol.wire.ChallengeDecoder;
import io.epona.protocol.wire.CutTokenDecoder;
import io.epona.protocol.wire.DisconnectDecoder;
import io.epona.protocol.wire.HeartbeatDecoder;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.ShardsPromotedDecoder;
import io.epona.protocol.wire.WelcomeDecoder;
import org.agrona.DirectBuffer;

/**
 * Reads the frames of one link: handles the handshake, and passes later frames to the {@link InboundFrameRouter}. Event
 * loop only.
 */
final class FrameReader implements FrameListener, FragmentedFrame.Listener {
    /** Receives the link's lifecycle events. */
    interface Owner {
        void onWelcome(FrameReader reader, WelcomeDecoder welcome);

        void onShardsPromoted(ShardPromotion promotion);

        void onCutToken(long token);

        /** See {@link FrameListener#onTransferProgress}. */
        void onTransferProgress(int session);

        /** See {@link FrameListener#needsSocket}. */
        boolean needsSocket();

        /** Called once, after all other events. */
        void onEnded(FrameReader reader, ErrorCodeAndText reason);
    }

    /** The reason reported for a closed link if neither side gave one. */
    static final ErrorCodeAndText LOST =
            new ErrorCodeAndText(ErrorCode.CONNECT_FAILED, "connection closed by the network");

    /** Precedes the reason that a broker has given. */
    static final String CLOSED_BY_BROKER = "broker closed the connection: reason=";

    /** The remedy for a wrong address. */
    static final String PORT_ADVICE =
            "check the URI's host and port (the default port is " + Protocol.DEFAULT_PORT + ")";

    private final FrameLink link;
    private final Owner owner;
    private final FailureScope scope;
    private final InboundFrameRouter router;
    private final LargeArrayAllocator allocator;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    /** Null for a connection without a user. */
    private LoginHandshake handshake;

    /** Whether a frame of Epona's schema has arrived. */
    private boolean hasReceivedEponaFrame;

    private boolean hasSentHello;
    private boolean isWelcomed;

    private boolean hasReassembled;
    private boolean isEnded;
    /**
     * Whether frames are dropped: after a disconnect, and after a damaged message, whose resend they would overtake.
     */
    private boolean isDiscarding;

    private ErrorCodeAndText reason = LOST;

    FrameReader(
            FrameLink link, Owner owner, InboundFrameRouter router, LargeArrayAllocator allocator, FailureScope scope) {
        this.scope = scope;
        this.allocator = allocator;
        this.link = link;
        this.owner = owner;
        this.router = router;
    }

    FrameLink link() {
        return link;
    }

    boolean isWelcomed() {
        return isWelcomed;
    }

    /** Whether a frame has arrived in fragments. */
    boolean hasReassembled() {
        return hasReassembled;
    }

    /** Starts authentication; must be called before anything else. */
    void authenticate(LoginHandshake begun) {
        handshake = begun;
        writeNow(begun.begin());
    }

    void sendHello(OutgoingFrame hello) {
        hasSentHello = true;
        writeNow(hello);
    }

    /** Writes a frame directly, bypassing the connection's writer, which is attached only after the handshake. */
    void writeNow(OutgoingFrame frame) {
        if (!scope.hasFailed()) {
            ConnectionFrameEncoder.write(frame, link);
        }
    }

    /** Closes the link; the owner is notified. */
    void close() {
        if (scope.hasFailed()) {
            // A write may have broken off halfway. The other connections on the socket resume.
            link.drop();
        } else {
            link.close();
        }
    }

    /**
     * Starts a graceful close, which the broker completes. Closing the socket now could lose it: 1. The broker is still
     * sending. 2. The closed socket responds with a reset. 3. The broker's write fails before it has read the frame.
     */
    void disconnect() {
        isDiscarding = true;
        writeNow(ConnectionFrameEncoder.disconnect(null, ""));
    }

    /** Like {@link #end}, and ignores what the broker has sent behind its welcome. */
    void refuse(ErrorCodeAndText failure) {
        isDiscarding = true;
        end(failure);
    }

    /** Closes the link, and sends the reason to the broker. Before the hello, that would be a protocol violation. */
    void end(ErrorCodeAndText failure) {
        reason = failure;
        if (hasSentHello) {
            writeNow(ConnectionFrameEncoder.disconnect(failure.code(), failure.text()));
        }
        close();
    }

    @Override
    public FrameStream stream(int length) {
        return new FragmentedFrame(length, allocator, this);
    }

    @Override
    public void onReassembled(DirectBuffer buffer, int frameLength, FragmentedFrame.Message message) {
        hasReassembled = true;
        onFrame(buffer, 0, frameLength, message);
        // The socket signals the end of a read only to links for which it has dispatched a whole frame.
        onFramesEnd();
    }

    /**
     * A resumed connection gets the same frame again. Up to the default message limit the shortage may pass, but a
     * client that is too small for a raised limit fails at once. The {@link RepeatedFailureLimit} ends the other
     * attempts.
     */
    @Override
    public void onHeapExhausted(int frameLength) {
        isDiscarding = true;
        ErrorCode code = frameLength > Protocol.MAX_FRAME_LENGTH ? ErrorCode.FRAME_TOO_LONG : ErrorCode.CLIENT_FAILED;
        end(new ErrorCodeAndText(code, "too little heap for a message, raise -Xmx: length=" + frameLength));
    }

    @Override
    public void onFrame(DirectBuffer buffer, int offset, int length) {
        onFrame(buffer, offset, length, null);
    }

    /** @param message null unless the frame's message has been reassembled apart from the buffer */
    private void onFrame(DirectBuffer buffer, int offset, int length, FragmentedFrame.Message message) {
        if (isDiscarding || scope.hasFailed()) {
            return;
        }
        header.wrap(buffer, offset);
        try {
            if (header.schemaId() != MessageHeaderDecoder.SCHEMA_ID) {
                onMalformed(ErrorCode.MALFORMED_FRAME, "schema is not Epona's: schema=" + header.schemaId());
            } else {
                hasReceivedEponaFrame = true;
                dispatch(buffer, offset, length, message);
            }
        } catch (DamagedMessageException e) {
            isDiscarding = true;
            end(new ErrorCodeAndText(ErrorCode.DAMAGED_IN_TRANSIT, e.getMessage()));
        } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
            onMalformed(
                    ErrorCode.MALFORMED_FRAME,
                    "truncated frame: template=" + header.templateId() + " length=" + length);
        } catch (Throwable e) {
            scope.fail(e);
        }
    }

    private void dispatch(DirectBuffer buffer, int offset, int length, FragmentedFrame.Message message) {
        switch (header.templateId()) {
            case WelcomeDecoder.TEMPLATE_ID -> {
                isWelcomed = true;
                owner.onWelcome(this, new WelcomeDecoder().wrapAndApplyHeader(buffer, offset, header));
            }
            case DisconnectDecoder.TEMPLATE_ID ->
                onDisconnect(new DisconnectDecoder().wrapAndApplyHeader(buffer, offset, header));
            case ShardsPromotedDecoder.TEMPLATE_ID ->
                owner.onShardsPromoted(ShardPromotion.parse(new ShardsPromotedDecoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .promotion()));
            case CutTokenDecoder.TEMPLATE_ID ->
                owner.onCutToken(new CutTokenDecoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .token());
            case HeartbeatDecoder.TEMPLATE_ID -> {
                // A heartbeat has no content.
            }
            default -> {
                if (handshake == null || isWelcomed || !dispatchProof(buffer, offset)) {
                    dispatchWelcomed(buffer, offset, length, message);
                }
            }
        }
    }

    private boolean dispatchProof(DirectBuffer buffer, int offset) {
        switch (header.templateId()) {
            case ChallengeDecoder.TEMPLATE_ID ->
                handshake.onChallenge(
                        this,
                        new ChallengeDecoder()
                                .wrapAndApplyHeader(buffer, offset, header)
                                .serverFirst());
            case AuthenticatedDecoder.TEMPLATE_ID ->
                handshake.onAuthenticated(
                        this,
                        new AuthenticatedDecoder()
                                .wrapAndApplyHeader(buffer, offset, header)
                                .serverFinal());
            default -> {
                return false;
            }
        }
        return true;
    }

    private void dispatchWelcomed(DirectBuffer buffer, int offset, int length, FragmentedFrame.Message message) {
        if (!isWelcomed || !router.route(header, buffer, offset, length, message)) {
            onMalformed(
                    ErrorCode.PROTOCOL_VIOLATION,
                    "unexpected frame: template=" + header.templateId() + " welcomed=" + isWelcomed);
        }
    }

    private void onDisconnect(DisconnectDecoder disconnect) {
        int code = disconnect.code();
        ErrorCode known = code == 0 ? ErrorCode.BROKER_CLOSING : ErrorCode.of(code);
        reason = new ErrorCodeAndText(known, CLOSED_BY_BROKER + disconnect.reason());
        close();
    }

    @Override
    public void onMalformed(ErrorCode code, String text) {
        String detail = text + " broker=" + link.remoteAddress();
        if (code == ErrorCode.MALFORMED_FRAME && !hasReceivedEponaFrame) {
            end(new ErrorCodeAndText(
                    ErrorCode.NOT_EPONA, "peer is not an Epona broker; " + PORT_ADVICE + ": " + detail));
        } else {
            end(new ErrorCodeAndText(code, detail));
        }
    }

    @Override
    public void onFramesEnd() {
        try {
            if (!scope.hasFailed()) {
                router.endFrames();
            }
        } catch (Throwable e) {
            scope.fail(e);
        }
    }

    @Override
    public void onSocketException(Throwable cause) {
        if (reason == LOST && isWelcomed) {
            reason = ErrorCodeAndText.ofEscaped(cause);
        }
    }

    @Override
    public boolean needsSocket() {
        return owner.needsSocket();
    }

    @Override
    public void onTransferProgress(int session) {
        owner.onTransferProgress(session);
    }

    @Override
    public void onWritabilityChanged() {
        // Nothing to do: the broker's credit bounds the client's writes.
    }

    @Override
    public void onClosed() {
        try {
            if (!isEnded) {
                isEnded = true;
                onFramesEnd();
                owner.onEnded(this, reason);
            }
        } catch (Throwable e) {
            scope.fail(e);
        }
    }
}
