package io.epona.amqp;

import io.epona.amqp.frame.AmqpCodec;
import io.epona.amqp.frame.AmqpErrors;
import io.epona.amqp.frame.AmqpException;
import io.epona.amqp.frame.Frame;
import io.epona.amqp.frame.FrameReader;
import io.epona.amqp.frame.FrameWriter;
import io.epona.amqp.frame.ProtocolHeader;
import io.epona.amqp.link.AmqpSessions;
import io.epona.amqp.link.LinkContext;
import io.epona.amqp.link.MessageConverter;
import io.epona.gateway.FrameGate;
import io.epona.gateway.GatewaySocket;
import io.epona.gateway.ProtocolHandler;
import io.epona.gateway.core.CoreError;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.gateway.IdleTimeouts;
import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.channel.ChannelHandlerContext;
import io.epona.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.Close;
import org.apache.qpid.protonj2.types.transport.ConnectionError;
import org.apache.qpid.protonj2.types.transport.Open;

/** One client's connection: the protocol headers, SASL, {@code open} and {@code close}. */
final class AmqpConnection extends ChannelInboundHandlerAdapter implements ProtocolHandler {
    private static final long DEFAULT_IDLE_TIMEOUT_MS = 60_000;
    private static final int MIN_HEARTBEAT_MS = 50;
    /** Qpid JMS sends its {@code open} only once the application has had the chance to set a client id. */
    private static final long OPEN_TIMEOUT_MS = 300_000;

    private static final Symbol SOLE_CONNECTION = Symbol.valueOf("sole-connection-for-container");
    private static final Symbol[] CAPABILITIES = {
        SOLE_CONNECTION,
        Symbol.valueOf("ANONYMOUS-RELAY"),
        Symbol.valueOf("DELAYED_DELIVERY"),
        Symbol.valueOf("SHARED-SUBS")
    };

    /** The next input that is expected from the client. */
    private enum Phase {
        FIRST_HEADER,
        SASL,
        AMQP_HEADER,
        OPEN,
        SESSIONS
    }

    private final GatewaySocket socket;
    private final AmqpCodec codec;
    private final MessageConverter converter;
    private final FrameReader reader;
    private final FrameWriter writer;
    private final FrameGate gate = new FrameGate(this::readFrames);
    private Phase phase = Phase.FIRST_HEADER;
    private SaslServer sasl;
    private LinkContext links;
    private AmqpSessions sessions;
    private AmqpException violation;
    private boolean isReading;
    private boolean hasInputEnded;
    /** Why the input has ended; null if the client has closed it. */
    private CoreError inputError;

    AmqpConnection(GatewaySocket socket, AmqpCodec codec, MessageConverter converter) {
        this.socket = socket;
        this.codec = codec;
        this.converter = converter;
        this.reader = new FrameReader(codec);
        this.writer = new FrameWriter(codec, socket);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        reader.add((ByteBuf) bytes);
        readFrames();
    }

    @Override
    public void onInputEnded(CoreError error) {
        inputError = error;
        hasInputEnded = true;
        readFrames();
    }

    private void readFrames() {
        if (isReading) {
            return;
        }
        isReading = true;
        try {
            boolean hasRead = true;
            while (hasRead && gate.isOpen() && !socket.core().hasEnded()) {
                hasRead = phase == Phase.FIRST_HEADER || phase == Phase.AMQP_HEADER ? readHeader() : readFrame();
            }
            reader.compact();
            if (hasInputEnded && gate.isOpen()) {
                close(inputError);
            }
        } catch (AmqpException e) {
            violation = e;
            boolean isMalformed = e.condition().equals(AmqpError.DECODE_ERROR)
                    || e.condition().equals(ConnectionError.FRAMING_ERROR);
            gate.shut();
            close(new CoreError(
                    isMalformed ? ErrorCode.MALFORMED_FRAME : ErrorCode.PROTOCOL_VIOLATION, e.getMessage()));
        } finally {
            isReading = false;
        }
    }

    private boolean readHeader() {
        ProtocolHeader header = reader.nextHeader();
        if (header == ProtocolHeader.AMQP) {
            writer.header(header);
            phase = Phase.OPEN;
        } else if (header == ProtocolHeader.SASL && phase == Phase.FIRST_HEADER) {
            writer.header(header);
            phase = Phase.SASL;
            sasl = new SaslServer(socket, writer, gate, this::onAuthenticated);
            sasl.offerMechanisms();
        } else if (header != null) {
            throw new AmqpException(ConnectionError.FRAMING_ERROR, "SASL is already complete");
        }
        return header != null;
    }

    private void onAuthenticated() {
        phase = Phase.AMQP_HEADER;
        sasl = null;
        socket.setHandshakeDeadline(OPEN_TIMEOUT_MS);
    }

    private void close(CoreError error) {
        if (sessions != null) {
            sessions.onConnectionClosing();
        }
        socket.close(error);
    }

    private boolean readFrame() {
        Frame frame = reader.next(phase == Phase.SASL);
        if (frame == null || frame.body() == null) {
            return frame != null;
        } else if (phase == Phase.SASL) {
            sasl.onFrame(frame.body());
        } else if (frame.body() instanceof Open != (phase == Phase.OPEN)) {
            throw new AmqpException(AmqpError.ILLEGAL_STATE, "open must be the first frame, and come only once");
        } else if (frame.body() instanceof Open open) {
            onOpen(open);
        } else if (frame.body() instanceof Close) {
            gate.shut();
            close(null);
        } else {
            sessions.onFrame(frame);
        }
        return true;
    }

    private void onOpen(Open open) {
        String containerId = Objects.requireNonNullElse(open.getContainerId(), "");
        Symbol[] desired = open.getDesiredCapabilities();
        boolean isSole = desired != null && Arrays.asList(desired).contains(SOLE_CONNECTION);
        writer.limitFrames(open.getMaxFrameSize());
        gate.suspend();
        socket.core().open(isSole ? containerId : "", containerId, () -> {
            phase = Phase.SESSIONS;
            links = new LinkContext(socket, writer, gate, codec, converter, containerId);
            sessions = new AmqpSessions(links, open.getChannelMax());
            writer.write(0, open(Map.of(Symbol.valueOf("product"), "Epona")));
            long heartbeatMs = open.getIdleTimeout() == 0 ? 0 : Math.max(MIN_HEARTBEAT_MS, open.getIdleTimeout() / 2);
            socket.startHeartbeats(
                    heartbeatMs,
                    writer::heartbeat,
                    idleTimeoutMs(socket.settings().timeouts(), heartbeatMs > 0));
            gate.resume();
        });
    }

    /**
     * Returns how long a client may be silent; 0 for any time. Blocking clients ask for no heartbeats, and send none
     * while their application works.
     */
    static long idleTimeoutMs(IdleTimeouts settings, boolean usesHeartbeats) {
        if (settings.silenceMs() != IdleTimeouts.BY_HEARTBEATS) {
            return settings.silenceMs();
        }
        return usesHeartbeats ? DEFAULT_IDLE_TIMEOUT_MS : 0;
    }

    /** Advertises half of the idle timeout, as the specification recommends. Heartbeats also keep proxies open. */
    private Open open(Map<Symbol, Object> properties) {
        return new Open()
                .setContainerId("epona")
                .setMaxFrameSize(FrameReader.MAX_FRAME_LENGTH)
                .setChannelMax(AmqpSessions.MAX_CHANNEL)
                .setIdleTimeout((idleTimeoutMs(socket.settings().timeouts(), true) + 1) / 2)
                .setOfferedCapabilities(CAPABILITIES)
                .setProperties(properties);
    }

    @Override
    public void onEnded(CoreError error) {
        reader.clear();
        if (sessions != null) {
            sessions.clear();
        }
        if (phase == Phase.FIRST_HEADER && violation != null) {
            // The specification's response to an unsupported header is a supported one.
            writer.header(ProtocolHeader.SASL);
        } else if (phase == Phase.SASL) {
            sasl.refuse(error);
        } else if (phase != Phase.FIRST_HEADER || error == null || !error.isOutage()) {
            // A client whose SASL header is still on its way would take this header for a rejection of its login.
            writeClose(error);
        }
        writer.flush();
    }

    private void writeClose(CoreError error) {
        if (phase == Phase.FIRST_HEADER || phase == Phase.AMQP_HEADER) {
            writer.header(ProtocolHeader.AMQP);
        }
        if (phase != Phase.SESSIONS) {
            writer.write(0, open(Map.of(Symbol.valueOf("amqp:connection-establishment-failed"), true)));
        }
        writer.write(
                0,
                new Close()
                        .setError(
                                violation == null
                                        ? AmqpErrors.of(error)
                                        : AmqpErrors.of(violation.condition(), error)));
    }

    @Override
    public void onWritable() {
        if (links != null) {
            links.onWritable();
        }
    }

    @Override
    public void beforeFlush() {
        writer.flush();
    }

    @Override
    public long partialInputBytes() {
        return (gate.isOpen() ? reader.heldBytes() : 0) + (links == null ? 0 : links.partialInputBytes());
    }

    @Override
    public long queuedInputBytes() {
        return gate.isOpen() ? 0 : reader.heldBytes();
    }

    @Override
    public long pendingOutputBytes() {
        return links == null ? 0 : links.pendingOutputBytes();
    }

    @Override
    public long stateBytes() {
        return links == null ? 0 : links.stateBytes();
    }

    @Override
    public boolean isCongested() {
        return reader.unreadBytes() > FrameReader.MAX_FRAME_LENGTH;
    }
}
