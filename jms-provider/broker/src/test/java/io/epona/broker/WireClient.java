package io.epona.broker;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.MessageChecksum;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.AcknowledgeEncoder;
import io.epona.protocol.wire.AuthenticateEncoder;
import io.epona.protocol.wire.BrowseEncoder;
import io.epona.protocol.wire.CommitEncoder;
import io.epona.protocol.wire.ConsumerCreditEncoder;
import io.epona.protocol.wire.DeliveryDecoder;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.DisconnectEncoder;
import io.epona.protocol.wire.ExpiredEncoder;
import io.epona.protocol.wire.HeldMoreEncoder;
import io.epona.protocol.wire.HelloEncoder;
import io.epona.protocol.wire.LoadEncoder;
import io.epona.protocol.wire.LookEncoder;
import io.epona.protocol.wire.MessageDecoder;
import io.epona.protocol.wire.MessageEncoder;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import io.epona.protocol.wire.OpenConsumerEncoder;
import io.epona.protocol.wire.OpenSessionEncoder;
import io.epona.protocol.wire.ProofEncoder;
import io.epona.protocol.wire.RecoverEncoder;
import io.epona.protocol.wire.ResumeCompleteEncoder;
import io.epona.protocol.wire.SendEncoder;
import io.epona.protocol.wire.StartFetchEncoder;
import io.epona.protocol.wire.ValueKind;
import io.epona.protocol.wire.ValuesEncoder;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;

/** Speaks the wire protocol over a plain socket, or whatever else carries bytes, one frame at a time. */
public final class WireClient implements AutoCloseable {
    private static final int TIMEOUT_MS = 20_000;

    private final NioBuffer buffer = NioBuffer.growable(1024);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final Closeable connection;
    private final OutputStream out;
    private final DataInputStream in;
    private boolean isRecallable;

    public WireClient(int port) throws IOException {
        Socket socket = new Socket("127.0.0.1", port);
        socket.setSoTimeout(TIMEOUT_MS);
        socket.setTcpNoDelay(true);
        connection = socket;
        out = socket.getOutputStream();
        in = new DataInputStream(socket.getInputStream());
    }

    /** @param out is given one frame by each call of {@link OutputStream#write(byte[])} */
    public WireClient(Closeable connection, OutputStream out, InputStream in) {
        this.connection = connection;
        this.out = out;
        this.in = new DataInputStream(in);
    }

    /** A received frame. */
    public record Frame(int template, int blockLength, int version, NioBuffer buffer) {
        public int body() {
            return Protocol.HEADER_LENGTH;
        }
    }

    public WireClient hello(long connectionId, boolean isResumed, String clientId) throws IOException {
        return hello(connectionId, isResumed, clientId, 10_000);
    }

    public WireClient hello(long connectionId, boolean isResumed, String clientId, int heartbeatMs) throws IOException {
        return hello(Protocol.VERSION, connectionId, isResumed, clientId, heartbeatMs);
    }

    public WireClient hello(int version, long connectionId, boolean isResumed, String clientId, int heartbeatMs)
            throws IOException {
        return hello(version, connectionId, isResumed, clientId, heartbeatMs, false);
    }

    WireClient hello(
            int version, long connectionId, boolean isResumed, String clientId, int heartbeatMs, boolean routes)
            throws IOException {
        HelloEncoder hello = new HelloEncoder();
        hello.wrapAndApplyHeader(buffer, 0, header)
                .magic(Protocol.MAGIC)
                .protocolVersion(version)
                .resumed((short) (isResumed ? 1 : 0))
                .connectionIdHigh(connectionId)
                .connectionIdLow(connectionId)
                .heartbeatMs(heartbeatMs)
                .routes((short) (routes ? 1 : 0))
                .shard((short) 0)
                .shardMapId(0)
                .shardMapVersion(0)
                .clientId(clientId)
                .product("test");
        return write(hello.encodedLength());
    }

    WireClient authenticate(int version, String clientFirst) throws IOException {
        AuthenticateEncoder authenticate = new AuthenticateEncoder();
        authenticate
                .wrapAndApplyHeader(buffer, 0, header)
                .magic(Protocol.MAGIC)
                .protocolVersion(version)
                .clientFirst(clientFirst);
        return write(authenticate.encodedLength());
    }

    WireClient prove(String clientFinal) throws IOException {
        ProofEncoder proof = new ProofEncoder();
        proof.wrapAndApplyHeader(buffer, 0, header).clientFinal(clientFinal);
        return write(proof.encodedLength());
    }

    public WireClient openSession(int session, long producerId) throws IOException {
        OpenSessionEncoder frame = new OpenSessionEncoder();
        frame.wrapAndApplyHeader(buffer, 0, header)
                .request(session)
                .session(session)
                .producerId(producerId)
                .early((short) 0)
                .lastSequenceBeforeRestart(0);
        return write(frame.encodedLength());
    }

    public WireClient openSession(int session, long producerId, int sendTimeoutMs) throws IOException {
        OpenSessionEncoder frame = new OpenSessionEncoder();
        frame.wrapAndApplyHeader(buffer, 0, header)
                .request(session)
                .session(session)
                .producerId(producerId)
                .sendTimeoutMs(sendTimeoutMs)
                .early((short) 0)
                .lastSequenceBeforeRestart(0);
        return write(frame.encodedLength());
    }

    public WireClient openQueueConsumer(int session, int consumer, String queue) throws IOException {
        return resumeQueueConsumer(session, consumer, queue, 1, new long[0][]);
    }

    WireClient resumeQueueConsumer(int session, int consumer, String queue, long nextDeliveryId, long[][] held)
            throws IOException {
        return resumeQueueConsumer(session, consumer, queue, nextDeliveryId, held, 0);
    }

    /** @param heldMore number of deliveries announced for further frames */
    WireClient resumeQueueConsumer(
            int session, int consumer, String queue, long nextDeliveryId, long[][] held, long heldMore)
            throws IOException {
        return openConsumer(session, consumer, ConsumerSource.queue(queue), nextDeliveryId, held, heldMore);
    }

    /** The kind of subscription. */
    record Terms(boolean isDurable, boolean isShared, boolean isNoLocal) {}

    /** The queue or subscription that a consumer reads. */
    record ConsumerSource(DestinationKind kind, String destination, String subscription, String selector, Terms terms) {
        static ConsumerSource queue(String name) {
            return new ConsumerSource(DestinationKind.QUEUE, name, "", "", new Terms(false, false, false));
        }
    }

    /**
     * Opens a consumer, or opens it again.
     *
     * @param nextDeliveryId 1 for a new one
     * @param held pairs of delivery id and message number
     */
    WireClient openConsumer(
            int session, int consumer, ConsumerSource source, long nextDeliveryId, long[][] held, long heldMore)
            throws IOException {
        OpenConsumerEncoder frame = new OpenConsumerEncoder();
        frame.wrapAndApplyHeader(buffer, 0, header)
                .request(100 + consumer)
                .session(session)
                .consumer(consumer)
                .destinationKind(source.kind())
                .nextDeliveryId(nextDeliveryId)
                .shortLived((short) 0)
                .closed((short) 0)
                .recallable((short) (isRecallable ? 1 : 0))
                .settledTo(0)
                .heldMore(heldMore)
                .unconfirmed((short) (nextDeliveryId > 1 ? 0 : 1))
                .priority(0)
                .from(0);
        frame.flags()
                .clear()
                .resumed(nextDeliveryId > 1)
                .durable(source.terms().isDurable())
                .shared(source.terms().isShared())
                .noLocal(source.terms().isNoLocal());
        OpenConsumerEncoder.HeldEncoder group = frame.heldCount(held.length);
        for (long[] delivery : held) {
            group.next().deliveryId(delivery[0]).messageNumber(delivery[1]).rolledBack((short) 0);
        }
        frame.destination(source.destination())
                .subscription(source.subscription())
                .selector(source.selector());
        return write(frame.encodedLength());
    }

    WireClient heldMore(int consumer, long[]... held) throws IOException {
        HeldMoreEncoder frame = new HeldMoreEncoder();
        frame.wrapAndApplyHeader(buffer, 0, header).consumer(consumer);
        HeldMoreEncoder.HeldEncoder group = frame.heldCount(held.length);
        for (long[] delivery : held) {
            group.next().deliveryId(delivery[0]).messageNumber(delivery[1]).rolledBack((short) 0);
        }
        return write(frame.encodedLength());
    }

    public WireClient openDurableConsumer(int session, int consumer, String topic, String subscription, String selector)
            throws IOException {
        return openTopicConsumer(session, consumer, topic, subscription, selector, new Terms(true, false, false));
    }

    public WireClient openSubscriber(int session, int consumer, String topic, String selector) throws IOException {
        return openTopicConsumer(session, consumer, topic, "", selector, new Terms(false, false, false));
    }

    WireClient openSharedConsumer(int session, int consumer, String topic, String subscription, boolean isDurable)
            throws IOException {
        return openTopicConsumer(session, consumer, topic, subscription, "", new Terms(isDurable, true, false));
    }

    WireClient openTopicConsumer(
            int session, int consumer, String topic, String subscription, String selector, Terms terms)
            throws IOException {
        ConsumerSource source = new ConsumerSource(DestinationKind.TOPIC, topic, subscription, selector, terms);
        return openConsumer(session, consumer, source, 1, new long[0][], 0);
    }

    /** Requests the first messages of a queue, or the next page of a snapshot. */
    public WireClient browse(int session, int messages, long lastMessage, long afterMessage, String queue)
            throws IOException {
        BrowseEncoder frame = new BrowseEncoder();
        frame.wrapAndApplyHeader(buffer, 0, header)
                .request(200)
                .session(session)
                .messages(messages)
                .priority((short) (lastMessage == 0 ? 9 : 4))
                .bytes(1 << 20)
                .lastMessage(lastMessage)
                .afterMessage(afterMessage)
                .queue(queue)
                .selector("");
        return write(frame.encodedLength());
    }

    WireClient disconnect(int code) throws IOException {
        DisconnectEncoder frame = new DisconnectEncoder();
        frame.wrapAndApplyHeader(buffer, 0, header).code(code).reason("");
        return write(frame.encodedLength());
    }

    public WireClient resumeComplete() throws IOException {
        ResumeCompleteEncoder frame = new ResumeCompleteEncoder();
        frame.wrapAndApplyHeader(buffer, 0, header).shortLived((short) 0);
        return write(frame.encodedLength());
    }

    public WireClient credit(int consumer, int messages) throws IOException {
        ConsumerCreditEncoder frame = new ConsumerCreditEncoder();
        frame.wrapAndApplyHeader(buffer, 0, header)
                .consumer(consumer)
                .messages(messages)
                .bytes(1 << 20)
                .overdraft(0);
        return write(frame.encodedLength());
    }

    /** Makes the consumers that are opened from now on recallable. */
    WireClient recallable() {
        isRecallable = true;
        return this;
    }

    WireClient startFetch(int consumer, int firstRation) throws IOException {
        StartFetchEncoder frame = new StartFetchEncoder().wrapAndApplyHeader(buffer, 0, header);
        frame.consumer(consumer).firstRation(firstRation).nextDeliveryId(1).cachedCount(0);
        return write(frame.encodedLength());
    }

    /** Polls without ending the credit. */
    WireClient look(int request, int consumer) throws IOException {
        return look(request, consumer, false);
    }

    WireClient look(int request, int consumer, boolean endsCredit) throws IOException {
        LookEncoder frame = new LookEncoder();
        frame.wrapAndApplyHeader(buffer, 0, header)
                .request(request)
                .consumer(consumer)
                .endsCredit((short) (endsCredit ? 1 : 0));
        return write(frame.encodedLength());
    }

    WireClient expired(int consumer, long deliveryId) throws IOException {
        ExpiredEncoder frame = new ExpiredEncoder();
        frame.wrapAndApplyHeader(buffer, 0, header).consumer(consumer).deliveryId(deliveryId);
        return write(frame.encodedLength());
    }

    public WireClient send(int session, long sequence, boolean isTransacted, String queue, String body)
            throws IOException {
        return send(session, sequence, isTransacted, message(queue, body));
    }

    WireClient publish(int session, long sequence, String topic, String body) throws IOException {
        return send(session, sequence, false, message(DestinationKind.TOPIC, topic, body, 0));
    }

    public WireClient send(int session, long sequence, boolean isTransacted, byte[] message) throws IOException {
        SendEncoder frame = new SendEncoder();
        frame.wrapAndApplyHeader(buffer, 0, header)
                .session(session)
                .transacted((short) (isTransacted ? 1 : 0))
                .sequence(sequence)
                .checksum(MessageChecksum.of(message, 0, message.length))
                .putMessage(message, 0, message.length);
        return write(frame.encodedLength());
    }

    public static byte[] message(String queue, String body) {
        return message(DestinationKind.QUEUE, queue, body, 0);
    }

    static byte[] nonPersistentMessage(String queue, String body) {
        byte[] bytes = message(queue, body);
        NioBuffer content = new NioBuffer();
        content.wrap(bytes);
        new MessageEncoder().wrap(content, Protocol.HEADER_LENGTH).flags().persistent(false);
        return bytes;
    }

    /** @param dueMs earliest delivery time, 0 for no delay */
    public static byte[] message(DestinationKind kind, String destination, String body, long dueMs) {
        return message(kind, destination, body, dueMs, "");
    }

    /** @param group empty for none */
    public static byte[] message(DestinationKind kind, String destination, String body, long dueMs, String group) {
        byte[] properties = group.isEmpty() ? new byte[0] : groupId(group);
        NioBuffer content = NioBuffer.growable(256);
        MessageEncoder message = new MessageEncoder();
        message.wrapAndApplyHeader(content, 0, new MessageHeaderEncoder())
                .priority((short) 4)
                .destinationKind(kind)
                .deliveryTimeMs(dueMs);
        message.flags().clear().persistent(true).delayed(dueMs != 0).grouped(!group.isEmpty());
        byte[] encodedBody = body.getBytes(java.nio.charset.StandardCharsets.UTF_8);
        message.destination(destination)
                .messageId("")
                .correlationId("")
                .jmsType("")
                .replyTo("")
                .putProperties(properties, 0, properties.length)
                .putBody(encodedBody, 0, encodedBody.length);
        byte[] bytes = new byte[Protocol.HEADER_LENGTH + message.encodedLength()];
        content.getBytes(0, bytes);
        return bytes;
    }

    private static byte[] groupId(String group) {
        NioBuffer content = NioBuffer.growable(256);
        ValuesEncoder values = new ValuesEncoder().wrapAndApplyHeader(content, 0, new MessageHeaderEncoder());
        byte[] id = group.getBytes(StandardCharsets.UTF_8);
        values.entriesCount(1)
                .next()
                .kind(ValueKind.TEXT)
                .bits(0)
                .name("JMSXGroupID")
                .putContent(id, 0, id.length);
        byte[] bytes = new byte[Protocol.HEADER_LENGTH + values.encodedLength()];
        content.getBytes(0, bytes);
        return bytes;
    }

    public WireClient acknowledge(int session, long sequence, int consumer, long from, long to) throws IOException {
        AcknowledgeEncoder frame = new AcknowledgeEncoder();
        frame.wrapAndApplyHeader(buffer, 0, header).session(session).sequence(sequence);
        frame.rangesCount(1).next().consumer(consumer).from(from).to(to);
        return write(frame.encodedLength());
    }

    /** Requeues the session's in-flight messages and discards its transaction. */
    WireClient recover(int request, int session, int consumer, long deliveredTo) throws IOException {
        RecoverEncoder frame = new RecoverEncoder();
        frame.wrapAndApplyHeader(buffer, 0, header)
                .request(request)
                .session(session)
                .uncounted((short) 0);
        frame.deliveredCount(1).next().consumer(consumer).to(deliveredTo);
        return write(frame.encodedLength());
    }

    /** Moves a delivery of the source to a new consumer of the session. */
    WireClient load(int request, int source, long deliveryId, int session, int consumer) throws IOException {
        LoadEncoder frame = new LoadEncoder();
        frame.wrapAndApplyHeader(buffer, 0, header)
                .request(request)
                .source(source)
                .session(session)
                .consumer(consumer);
        frame.deliveriesCount(1).next().deliveryId(deliveryId);
        return write(frame.encodedLength());
    }

    /** Requests confirmation of all acknowledgements up to this one. */
    WireClient askConfirmed(int session, long sequence) throws IOException {
        AcknowledgeEncoder frame = new AcknowledgeEncoder();
        frame.wrapAndApplyHeader(buffer, 0, header)
                .session(session)
                .sequence(sequence)
                .rangesCount(0);
        return write(frame.encodedLength());
    }

    WireClient commit(int session, long sequence, int sendCount) throws IOException {
        return commit(session, sequence, sendCount, 0, List.of());
    }

    /** @param deliveries of the consumer that the transaction acknowledges */
    WireClient commit(int session, long sequence, int sendCount, int consumer, Collection<Long> deliveries)
            throws IOException {
        CommitEncoder frame = new CommitEncoder();
        frame.wrapAndApplyHeader(buffer, 0, header)
                .session(session)
                .sequence(sequence)
                .sendCount(sendCount);
        CommitEncoder.RangesEncoder ranges = frame.rangesCount(deliveries.size());
        deliveries.forEach(id -> ranges.next().consumer(consumer).from(id).to(id));
        return write(frame.encodedLength());
    }

    private WireClient write(int encodedLength) throws IOException {
        byte[] frame = new byte[Protocol.HEADER_LENGTH + encodedLength];
        buffer.getBytes(0, frame);
        return writeFrame(frame.length, frame);
    }

    WireClient writeFrame(int length, byte[] frame) throws IOException {
        byte[] bytes = ByteBuffer.allocate(Integer.BYTES + frame.length)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(length)
                .put(frame)
                .array();
        return writeBytes(bytes);
    }

    WireClient writeBytes(byte[] bytes) throws IOException {
        out.write(bytes);
        out.flush();
        return this;
    }

    /** Whether unread input is available. */
    boolean hasInput() throws IOException {
        return in.available() > 0;
    }

    /** The next frame, null at the end of the stream. */
    public Frame read() throws IOException {
        int first = in.read();
        if (first < 0) {
            return null;
        }
        int length = first | in.read() << 8 | in.read() << 16 | in.read() << 24;
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        NioBuffer frame = new NioBuffer();
        frame.wrap(bytes);
        if (length == Integer.BYTES) {
            // A multiplexing tag, which names the connection of the following frames.
            return new Frame(0, 0, 0, frame);
        }
        MessageHeaderDecoder decoder = new MessageHeaderDecoder().wrap(frame, 0);
        return new Frame(decoder.templateId(), decoder.blockLength(), decoder.version(), frame);
    }

    /** The next frame of this template; others before it are skipped. */
    public Frame read(int template) throws IOException {
        for (Frame frame = read(); frame != null; frame = read()) {
            if (frame.template() == template) {
                return frame;
            }
        }
        throw new IOException("closed before a frame came: template=" + template);
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }

    /** The text that was sent. */
    public static String body(DeliveryDecoder delivery) {
        NioBuffer content = new NioBuffer();
        byte[] bytes = new byte[delivery.messageLength()];
        delivery.getMessage(bytes, 0, bytes.length);
        content.wrap(bytes);
        MessageDecoder message = new MessageDecoder().wrapAndApplyHeader(content, 0, new MessageHeaderDecoder());
        message.skipDestination();
        message.skipMessageId();
        message.skipCorrelationId();
        message.skipJmsType();
        message.skipReplyTo();
        message.skipProperties();
        byte[] body = new byte[message.bodyLength()];
        message.getBody(body, 0, body.length);
        return new String(body, StandardCharsets.UTF_8);
    }
}
