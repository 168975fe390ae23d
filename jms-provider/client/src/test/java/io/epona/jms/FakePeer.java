package io.epona.jms;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.MessageBatch;
import io.epona.protocol.MessageChecksum;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.AcknowledgeConfirmedEncoder;
import io.epona.protocol.wire.BrowseResponseEncoder;
import io.epona.protocol.wire.BrowsedEncoder;
import io.epona.protocol.wire.ConsumerOpenedEncoder;
import io.epona.protocol.wire.DeliveryEncoder;
import io.epona.protocol.wire.DisconnectEncoder;
import io.epona.protocol.wire.HeldRefusedEncoder;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import io.epona.protocol.wire.ProducerCreditEncoder;
import io.epona.protocol.wire.ResponseEncoder;
import io.epona.protocol.wire.SendBatchDecoder;
import io.epona.protocol.wire.SendConfirmedEncoder;
import io.epona.protocol.wire.SendEncoder;
import io.epona.protocol.wire.SendRejectedEncoder;
import io.epona.protocol.wire.SessionOpenedEncoder;
import io.epona.protocol.wire.WelcomeEncoder;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;

/** A broker's end of one socket: writes the frames that a broker can write. */
final class FakePeer {
    private final Socket socket;
    private final DataInputStream in;
    private final Queue<NioBuffer> batched = new ArrayDeque<>();
    private final NioBuffer buffer = NioBuffer.growable(1024);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();

    /** Holds the output during {@link #deliverTogether}; otherwise null. */
    private ByteArrayOutputStream gathered;

    /** How many frames with messages have arrived. */
    final AtomicInteger sendFrameCount = new AtomicInteger();

    FakePeer(Socket socket) throws IOException {
        this.socket = socket;
        socket.setTcpNoDelay(true);
        in = new DataInputStream(socket.getInputStream());
    }

    /** Returns the next frame, or null at end of stream. A batch is returned as single sends. */
    NioBuffer read() {
        NioBuffer frame = batched.isEmpty() ? readFrame() : batched.remove();
        if (frame != null && new MessageHeaderDecoder().wrap(frame, 0).templateId() == SendBatchDecoder.TEMPLATE_ID) {
            split(frame);
            return batched.remove();
        }
        return frame;
    }

    private void split(NioBuffer frame) {
        SendBatchDecoder first = new SendBatchDecoder().wrapAndApplyHeader(frame, 0, new MessageHeaderDecoder());
        // The first message's checksum and length lie as those of the others do.
        MessageBatch messages = new MessageBatch().wrap(frame, first.limit() - Integer.BYTES, frame.capacity());
        while (messages.next()) {
            NioBuffer single = NioBuffer.allocate(first.limit() + Integer.BYTES + messages.length());
            new SendEncoder()
                    .wrapAndApplyHeader(single, 0, new MessageHeaderEncoder())
                    .session(first.session())
                    .transacted(first.transacted())
                    .sequence(first.sequence() == 0 ? 0 : first.sequence() + batched.size())
                    .checksum(messages.checksum())
                    .putMessage(frame, messages.offset(), messages.length());
            batched.add(single);
        }
    }

    private NioBuffer readFrame() {
        try {
            byte[] frame = new byte[Integer.reverseBytes(in.readInt())];
            in.readFully(frame);
            NioBuffer view = new NioBuffer();
            view.wrap(frame);
            int template = new MessageHeaderDecoder().wrap(view, 0).templateId();
            if (template == SendEncoder.TEMPLATE_ID || template == SendBatchDecoder.TEMPLATE_ID) {
                sendFrameCount.incrementAndGet();
            }
            return view;
        } catch (EOFException e) {
            return null;
        } catch (IOException e) {
            // The test or the client closed the socket.
            return null;
        }
    }

    private synchronized void write(int bodyLength) {
        int length = Protocol.HEADER_LENGTH + bodyLength;
        buffer.putInt(0, length);
        write(buffer.byteArray(), Protocol.LENGTH_PREFIX + length);
    }

    private void write(byte[] bytes, int length) {
        try {
            (gathered == null ? socket.getOutputStream() : gathered).write(bytes, 0, length);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Half-closes the socket: the client reads everything written, then end of stream. */
    void endOutput() {
        try {
            socket.shutdownOutput();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void cut() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    synchronized void welcome(
            int protocolVersion, boolean isResumed, long incarnation, int heartbeatMs, boolean acceptsCompression) {
        WelcomeEncoder welcome = new WelcomeEncoder().wrapAndApplyHeader(buffer, Protocol.LENGTH_PREFIX, header);
        welcome.protocolVersion(protocolVersion)
                .resumed((short) (isResumed ? 1 : 0))
                .brokerIncarnation(incarnation)
                .maxFrameLength(Protocol.MAX_FRAME_LENGTH)
                .maxMessageLength(Protocol.MAX_MESSAGE_LENGTH)
                .heartbeatMs(heartbeatMs)
                .resumeGraceMs(5_000)
                .acceptsCompression((short) (acceptsCompression ? 1 : 0))
                .deploymentId(0)
                .siteEpoch(0)
                .forcedPromotionMs(0)
                .sessionPermits((short) 0)
                .countsUsage((short) 1)
                .clusterId(0)
                .term(0)
                .product("fake");
        write(welcome.encodedLength());
    }

    synchronized void disconnect(ErrorCode code, String reason) {
        DisconnectEncoder disconnect =
                new DisconnectEncoder().wrapAndApplyHeader(buffer, Protocol.LENGTH_PREFIX, header);
        disconnect.code(code.number()).reason(reason);
        write(disconnect.encodedLength());
    }

    synchronized void sessionOpened(long request, long session, FakeBroker.SessionState response) {
        SessionOpenedEncoder opened =
                new SessionOpenedEncoder().wrapAndApplyHeader(buffer, Protocol.LENGTH_PREFIX, header);
        opened.request(request)
                .session(session)
                .lastSequence(response.lastSequence())
                .creditBytes(response.creditBytes())
                .unknownTo(response.unknownTo())
                .sessionPermits((short) 0)
                .retentionMs(Protocol.MIN_PRODUCER_RETENTION_MS);
        SessionOpenedEncoder.RejectedEncoder rejected =
                opened.rejectedCount(response.rejected().size());
        for (Map.Entry<Long, ErrorCode> each : response.rejected().entrySet()) {
            rejected.next().sequence(each.getKey()).code(each.getValue().number());
        }
        write(opened.encodedLength());
    }

    synchronized void consumerOpened(long request, long consumer, boolean hasHoldEnded, List<Long> refused) {
        ConsumerOpenedEncoder opened =
                new ConsumerOpenedEncoder().wrapAndApplyHeader(buffer, Protocol.LENGTH_PREFIX, header);
        opened.request(request)
                .consumer(consumer)
                .holdEnded((short) (hasHoldEnded ? 1 : 0))
                .mayCloseEarly((short) 0);
        ConsumerOpenedEncoder.RefusedEncoder group = opened.refusedCount(refused.size());
        refused.forEach(id -> group.next().deliveryId(id));
        write(opened.encodedLength());
    }

    synchronized void heldRefused(long consumer, List<Long> refused) {
        HeldRefusedEncoder frame = new HeldRefusedEncoder().wrapAndApplyHeader(buffer, Protocol.LENGTH_PREFIX, header);
        frame.consumer(consumer);
        HeldRefusedEncoder.RefusedEncoder group = frame.refusedCount(refused.size());
        refused.forEach(id -> group.next().deliveryId(id));
        write(frame.encodedLength());
    }

    synchronized void response(long request, int code, String text) {
        ResponseEncoder response = new ResponseEncoder().wrapAndApplyHeader(buffer, Protocol.LENGTH_PREFIX, header);
        response.request(request).code(code).text(text);
        write(response.encodedLength());
    }

    synchronized void sendConfirmed(long session, long sequence) {
        SendConfirmedEncoder confirmed =
                new SendConfirmedEncoder().wrapAndApplyHeader(buffer, Protocol.LENGTH_PREFIX, header);
        confirmed.session(session).sequence(sequence);
        write(confirmed.encodedLength());
    }

    synchronized void sendRejected(long session, long sequence, ErrorCode code) {
        SendRejectedEncoder rejected =
                new SendRejectedEncoder().wrapAndApplyHeader(buffer, Protocol.LENGTH_PREFIX, header);
        rejected.session(session).code(code.number()).sequence(sequence).text("refused by the test");
        write(rejected.encodedLength());
    }

    synchronized void producerCredit(long session, long bytes) {
        ProducerCreditEncoder credit =
                new ProducerCreditEncoder().wrapAndApplyHeader(buffer, Protocol.LENGTH_PREFIX, header);
        credit.session(session).bytes(bytes);
        write(credit.encodedLength());
    }

    synchronized void acknowledgeConfirmed(long session, long sequence) {
        AcknowledgeConfirmedEncoder confirmed =
                new AcknowledgeConfirmedEncoder().wrapAndApplyHeader(buffer, Protocol.LENGTH_PREFIX, header);
        confirmed.session(session).sequence(sequence);
        write(confirmed.encodedLength());
    }

    synchronized void browsed(long request, long session, long messageNumber) {
        BrowsedEncoder browsed = new BrowsedEncoder().wrapAndApplyHeader(buffer, Protocol.LENGTH_PREFIX, header);
        browsed.request(request).session(session).deliveryCount(1).messageNumber(messageNumber);
        browsed.flags().clear().persistent(true);
        byte[] message = FakeBroker.encoded("m" + messageNumber);
        browsed.checksum(MessageChecksum.of(message, 0, message.length)).putMessage(message, 0, message.length);
        write(browsed.encodedLength());
    }

    synchronized void browseResponse(long request, long session, FakeBroker.BrowsePage response) {
        BrowseResponseEncoder encoder =
                new BrowseResponseEncoder().wrapAndApplyHeader(buffer, Protocol.LENGTH_PREFIX, header);
        long[] numbers = response.messageNumbers();
        encoder.request(request)
                .session(session)
                .complete((short) (response.isComplete() ? 1 : 0))
                .priority((short) 4)
                .lastMessage(99)
                .afterMessage(numbers.length == 0 ? 0 : numbers[numbers.length - 1]);
        write(encoder.encodedLength());
    }

    /** Delivers in one write, so that the client reads the frames together. */
    synchronized void deliverTogether(List<FakeBroker.FakeDelivery> deliveries) {
        gathered = new ByteArrayOutputStream();
        deliveries.forEach(this::deliver);
        byte[] frames = gathered.toByteArray();
        gathered = null;
        write(frames, frames.length);
    }

    synchronized void deliver(FakeBroker.FakeDelivery delivery) {
        DeliveryEncoder encoder = new DeliveryEncoder().wrapAndApplyHeader(buffer, Protocol.LENGTH_PREFIX, header);
        encoder.consumer(delivery.consumer())
                .deliveryCount(delivery.count())
                .deliveryId(delivery.id())
                .messageNumber(delivery.messageNumber());
        encoder.flags().clear().persistent(delivery.isPersistent());
        byte[] message = delivery.message();
        encoder.checksum(MessageChecksum.of(message, 0, message.length)).putMessage(message, 0, message.length);
        write(encoder.encodedLength());
    }
}
