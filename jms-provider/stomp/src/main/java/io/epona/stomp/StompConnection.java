package io.epona.stomp;

import io.epona.gateway.FrameGate;
import io.epona.gateway.GatewaySocket;
import io.epona.gateway.ProtocolHandler;
import io.epona.gateway.core.Completion;
import io.epona.gateway.core.CoreConnection;
import io.epona.gateway.core.CoreError;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.ErrorCode;
import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.channel.ChannelHandlerContext;
import io.epona.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.epona.stomp.frame.Command;
import io.epona.stomp.frame.Frame;
import io.epona.stomp.frame.FrameEncoder;
import io.epona.stomp.frame.FrameReader;
import io.epona.stomp.frame.StompException;
import io.epona.stomp.frame.StompVersion;
import io.epona.stomp.transport.AllowedOrigins;
import io.epona.stomp.transport.ClientTransport;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * One client's connection: it reads the frames, handles {@code CONNECT} and {@code DISCONNECT}, and reports errors.
 *
 * <p>STOMP has one kind of error, which ends the connection. After a frame has failed no further one is processed, but
 * the earlier ones complete and get their receipts before the {@code ERROR} frame is written. {@link SendSequence}
 * extends this to sends, whose failure is known only after later frames have been read.
 */
final class StompConnection extends ChannelInboundHandlerAdapter implements ProtocolHandler {
    private static final AsyncLogger LOGGER = AsyncLogger.of(StompConnection.class);

    private final GatewaySocket socket;
    private final FrameReader reader = new FrameReader();
    private final ClientTransport transport;
    private final FrameGate gate = new FrameGate(this::readFrames);
    private final Receipts receipts = new Receipts(this::writeReceipt, this::onFailure);
    private StompVersion version = StompVersion.V1_0;
    /** Null until the client is connected. */
    private StompSession session;

    private boolean isReading;
    private boolean hasInputEnded;
    /** Why the input has ended; null if the client has closed it. */
    private CoreError inputError;

    private String disconnectReceipt;
    /** Of the latest frame, which is kept while it holds back the others. */
    private int lastBodyLength;

    StompConnection(GatewaySocket socket, AllowedOrigins origins) {
        this.socket = socket;
        this.transport = new ClientTransport(socket.channel(), origins, reader::add);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object input) {
        ByteBuf bytes = (ByteBuf) input;
        try {
            hasInputEnded = hasInputEnded || !gate.isShut() && !transport.read(bytes);
        } catch (StompException e) {
            hasInputEnded = true;
            inputError = e.error();
        } finally {
            bytes.release();
        }
        readFrames();
    }

    @Override
    public void onInputEnded(CoreError error) {
        inputError = hasInputEnded ? inputError : error;
        hasInputEnded = true;
        if (session != null) {
            // Its last frames may wait for a blocked send, and messages in the mode auto would be lost meanwhile.
            session.stopDeliveries();
        }
        readFrames();
    }

    private void readFrames() {
        if (isReading) {
            return;
        }
        isReading = true;
        try {
            Frame frame;
            while (gate.isOpen() && (frame = reader.next()) != null) {
                onFrame(frame);
            }
            reader.compact();
            if (hasInputEnded && gate.isOpen()) {
                receipts.add(null).done(inputError);
                close();
            }
        } catch (StompException e) {
            receipts.add(reader.receipt()).done(e.error());
        } finally {
            isReading = false;
        }
    }

    private void onFrame(Frame frame) {
        Command command = frame.command();
        lastBodyLength = frame.body().length;
        if (command == Command.DISCONNECT && session != null) {
            disconnectReceipt = frame.header("receipt");
            session.onDisconnect();
            close();
            return;
        }
        Completion outcome = receipts.add(frame.header("receipt"));
        try {
            if ((command == Command.CONNECT || command == Command.STOMP) != (session == null)) {
                throw StompException.violation(
                        "CONNECT must be the first frame, and come only once: command=" + command);
            } else if (session == null) {
                onConnect(frame, outcome);
            } else {
                session.onFrame(frame, outcome);
            }
        } catch (StompException e) {
            outcome.done(e.error());
        }
    }

    private void onConnect(Frame frame, Completion outcome) {
        version = StompVersion.negotiate(frame.header("accept-version"));
        ConnectRequest request = ConnectRequest.of(frame);
        CoreConnection core = socket.core();
        Runnable open = () -> core.open(
                request.clientId(), "STOMP " + version.label(), () -> gate.resume(() -> onOpened(request, outcome)));
        gate.suspend();
        if (request.hasCredentials()) {
            core.login().withPassword(request.login(), request.passcode(), open);
        } else {
            open.run();
        }
    }

    private void onOpened(ConnectRequest request, Completion outcome) {
        String id = socket.host().platform().newUuid().toString();
        Subscriptions subscriptions = new Subscriptions(socket, transport, version);
        session = new StompSession(socket.core(), gate, subscriptions, id, request.clientId());
        reader.configure(version, socket.core().maxMessageLength());
        // No version escapes the headers of this frame.
        transport.write(new FrameEncoder("CONNECTED", StompVersion.V1_0)
                .header("version", version.label())
                .header("heart-beat", request.sendIntervalMs() + "," + request.receiveIntervalMs())
                .header("session", id)
                .header("server", "Epona"));
        socket.startHeartbeats(
                request.sendIntervalMs(),
                transport::writeHeartbeat,
                request.idleTimeoutMs(socket.settings().timeouts()));
        outcome.done(null);
    }

    private FrameEncoder receipt(String id) {
        return new FrameEncoder("RECEIPT", version).header("receipt-id", id);
    }

    private void writeReceipt(String id) {
        transport.write(receipt(id));
    }

    private void onFailure(CoreError error) {
        if (!gate.isShut()) {
            LOGGER.warn(
                    "connection rejected or closed: protocol=stomp peer={} code={} reason={}",
                    socket.client().address(),
                    error.code().label(),
                    error.text());
            close();
        }
    }

    private void close() {
        if (gate.isShut()) {
            return;
        }
        gate.shut();
        reader.clear();
        if (session == null) {
            socket.close(null);
        } else {
            session.finish(() -> socket.close(null));
        }
    }

    @Override
    public void onEnded(CoreError cause) {
        gate.shut();
        reader.clear();
        Optional<Receipts.Outcome> failure = receipts.firstFailure();
        CoreError error = failure.map(Receipts.Outcome::error).orElse(cause);
        if (error != null && error.isOutage() && session == null) {
            transport.end(null, error);
        } else if (error != null) {
            transport.end(
                    errorFrame(error, failure.map(Receipts.Outcome::receiptId).orElse(null)), error);
        } else {
            transport.end(disconnectReceipt != null && receipts.isEmpty() ? receipt(disconnectReceipt) : null, null);
        }
    }

    private FrameEncoder errorFrame(CoreError error, String receiptId) {
        byte[] text = error.describe().getBytes(StandardCharsets.UTF_8);
        return new FrameEncoder("ERROR", version)
                .header("message", error.describe())
                .header("receipt-id", receiptId)
                .header("version", error.code() == ErrorCode.UNSUPPORTED_VERSION ? StompVersion.SUPPORTED : null)
                .header("content-type", "text/plain;charset=utf-8")
                .header("content-length", text.length)
                .body(ByteBuffer.wrap(text));
    }

    @Override
    public void onWritable() {
        if (session != null) {
            session.onWritable();
        }
    }

    @Override
    public boolean awaitsAcknowledgements() {
        return session != null && session.awaitsAcknowledgements();
    }

    @Override
    public long partialInputBytes() {
        return transport.heldBytes() + (gate.isOpen() ? reader.heldBytes() : 0);
    }

    @Override
    public long queuedInputBytes() {
        return receipts.heldBytes()
                + (gate.isOpen() ? 0 : reader.heldBytes())
                + (gate.isOpen() || gate.isShut() ? 0 : lastBodyLength);
    }

    @Override
    public long stateBytes() {
        return session == null ? 0 : session.heldBytes();
    }

    @Override
    public boolean isCongested() {
        return !gate.isOpen() && reader.unreadBytes() > FrameReader.MAX_HEAD_LENGTH || receipts.isCongested();
    }
}
