package io.epona.amqp;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.epona.testing.production.Login;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.buffer.ProtonBufferAllocator;
import org.apache.qpid.protonj2.codec.CodecFactory;
import org.apache.qpid.protonj2.codec.Decoder;
import org.apache.qpid.protonj2.codec.Encoder;
import org.apache.qpid.protonj2.codec.decoders.ProtonDecoderFactory;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.Header;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.Target;
import org.apache.qpid.protonj2.types.security.SaslCode;
import org.apache.qpid.protonj2.types.security.SaslInit;
import org.apache.qpid.protonj2.types.security.SaslMechanisms;
import org.apache.qpid.protonj2.types.security.SaslOutcome;
import org.apache.qpid.protonj2.types.security.SaslPerformative;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.Begin;
import org.apache.qpid.protonj2.types.transport.Close;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.apache.qpid.protonj2.types.transport.Detach;
import org.apache.qpid.protonj2.types.transport.Disposition;
import org.apache.qpid.protonj2.types.transport.ErrorCondition;
import org.apache.qpid.protonj2.types.transport.Flow;
import org.apache.qpid.protonj2.types.transport.Open;
import org.apache.qpid.protonj2.types.transport.Role;
import org.apache.qpid.protonj2.types.transport.Transfer;

/** Writes and reads single frames on one session, to show exactly what the gateway responds. */
final class RawClient implements AutoCloseable {
    static final byte[] AMQP_HEADER = {'A', 'M', 'Q', 'P', 0, 1, 0, 0};
    static final byte[] SASL_HEADER = {'A', 'M', 'Q', 'P', 3, 1, 0, 0};

    private static final int WINDOW = 1_000_000;

    private final Socket socket;
    private final DataInputStream in;
    private final Decoder decoder = ProtonDecoderFactory.create();
    private final Decoder saslDecoder = ProtonDecoderFactory.createSasl();
    private final Map<Long, Integer> deliveryCounts = new HashMap<>();
    private int nextDeliveryId;
    private int transfersRead;
    private int lastChannel;
    private ProtonBuffer payload;

    /** A message that was received. */
    record Delivery(Transfer transfer, List<Object> sections) {
        <T> T section(Class<T> type) {
            return sections.stream()
                    .filter(type::isInstance)
                    .map(type::cast)
                    .findFirst()
                    .orElse(null);
        }

        Object value() {
            AmqpValue<?> body = section(AmqpValue.class);
            return body.getValue();
        }

        long failedDeliveries() {
            Header header = section(Header.class);
            return header == null ? 0 : header.getDeliveryCount();
        }
    }

    /** Connects without writing anything. */
    RawClient(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(60_000);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(socket.getInputStream());
    }

    /** Logs in as an application, and opens a connection and a session. */
    static RawClient open(int port) throws IOException {
        return new RawClient(port).logIn().openSession();
    }

    /** Opens a connection without SASL, and a session. */
    static RawClient openAnonymously(int port) throws IOException {
        return new RawClient(port).openSession();
    }

    RawClient logIn() throws IOException {
        String credentials = "\0" + Login.APPLICATION.user() + "\0" + Login.PASSWORD;
        exchangeHeader(SASL_HEADER);
        expect(SaslMechanisms.class);
        write(new SaslInit()
                .setMechanism(Symbol.valueOf("PLAIN"))
                .setInitialResponse(new Binary(credentials.getBytes(StandardCharsets.UTF_8))));
        assertEquals(SaslCode.OK, expect(SaslOutcome.class).getCode());
        return this;
    }

    private RawClient openSession() throws IOException {
        return openSession(new Open().setContainerId("raw"));
    }

    RawClient openSession(Open open) throws IOException {
        exchangeHeader(AMQP_HEADER);
        write(open);
        write(begin());
        expect(Open.class);
        expect(Begin.class);
        return this;
    }

    static Begin begin() {
        return new Begin().setNextOutgoingId(0).setIncomingWindow(WINDOW).setOutgoingWindow(WINDOW);
    }

    static Attach sender(int handle, String address) {
        return new Attach()
                .setName("link" + handle)
                .setHandle(handle)
                .setRole(Role.SENDER)
                .setInitialDeliveryCount(0)
                .setSource(new Source())
                .setTarget(new Target().setAddress(address));
    }

    static Attach receiver(int handle, String address) {
        return new Attach()
                .setName("link" + handle)
                .setHandle(handle)
                .setRole(Role.RECEIVER)
                .setSource(new Source().setAddress(address))
                .setTarget(new Target());
    }

    static byte[] encode(Object... values) {
        ProtonBuffer buffer = ProtonBufferAllocator.defaultAllocator().allocate();
        for (Object value : values) {
            if (value instanceof byte[] bytes) {
                buffer.writeBytes(bytes);
            } else {
                Encoder encoder = value instanceof SaslPerformative
                        ? CodecFactory.getDefaultSaslEncoder()
                        : CodecFactory.getDefaultEncoder();
                encoder.writeObject(buffer, encoder.newEncoderState(), value);
            }
        }
        byte[] bytes = new byte[buffer.getReadableBytes()];
        buffer.readBytes(bytes, 0, bytes.length);
        return bytes;
    }

    /** A frame of channel 0. An array among the values is taken as it is. */
    static byte[] frame(Object... values) {
        return frameOn(0, values);
    }

    static byte[] frameOn(int channel, Object... values) {
        byte[] body = encode(values);
        return ByteBuffer.allocate(8 + body.length)
                .putInt(8 + body.length)
                .put((byte) 2)
                .put((byte) (values[0] instanceof SaslPerformative ? 1 : 0))
                .putShort((short) channel)
                .put(body)
                .array();
    }

    void exchangeHeader(byte[] header) throws IOException {
        writeBytes(header);
        assertArrayEquals(header, readHeader());
    }

    byte[] readHeader() throws IOException {
        return in.readNBytes(8);
    }

    void writeBytes(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    void write(Object... values) throws IOException {
        writeBytes(frame(values));
    }

    void endOutput() throws IOException {
        socket.shutdownOutput();
    }

    /** Returns the next performative; null at the end of the input. */
    Object read() throws IOException {
        byte[] start = in.readNBytes(8);
        if (start.length == 0) {
            return null;
        }
        byte[] body = in.readNBytes(ByteBuffer.wrap(start).getInt() - start.length);
        if (body.length == 0) {
            return read();
        }
        lastChannel = ByteBuffer.wrap(start).getShort(6);
        payload = ProtonBufferAllocator.defaultAllocator().copy(body);
        Decoder chosen = start[5] == 1 ? saslDecoder : decoder;
        Object performative = chosen.readObject(payload, chosen.newDecoderState());
        if (performative instanceof Transfer transfer) {
            transfersRead++;
            deliveryCounts.merge(transfer.getHandle(), transfer.getMore() ? 0 : 1, Integer::sum);
        } else if (performative instanceof Flow flow && flow.getDrain()) {
            deliveryCounts.put(flow.getHandle(), (int) flow.getDeliveryCount());
        }
        return performative;
    }

    /** The channel of the frame that was read last. */
    int lastChannel() {
        return lastChannel;
    }

    /** Reads up to a performative of this type. */
    <T> T skipTo(Class<T> type) throws IOException {
        Object performative = read();
        while (performative != null && !type.isInstance(performative)) {
            performative = read();
        }
        return assertInstanceOf(type, performative);
    }

    /** Reads a performative of this type. Credit for a sender may come first. */
    <T> T expect(Class<T> type) throws IOException {
        Object performative = read();
        while (performative instanceof Flow && type != Flow.class) {
            performative = read();
        }
        return assertInstanceOf(type, performative);
    }

    /** Returns the response. A sender that is accepted has credit afterwards. */
    Attach attach(Attach request) throws IOException {
        write(request);
        deliveryCounts.put(request.getHandle(), 0);
        Attach response = expect(Attach.class);
        if (request.getRole() == Role.SENDER && response.getTarget() != null) {
            expect(Flow.class);
        }
        return response;
    }

    Detach detach(int handle, boolean isClosing) throws IOException {
        write(new Detach().setHandle(handle).setClosed(isClosing));
        return expect(Detach.class);
    }

    /** The first frame of the next message. */
    Transfer transfer(int handle) {
        int id = nextDeliveryId++;
        return new Transfer().setHandle(handle).setDeliveryId(id).setDeliveryTag(new byte[] {(byte) id});
    }

    /** Sends a message, and returns its outcome. */
    DeliveryState send(Transfer transfer, Object... sections) throws IOException {
        write(transfer, encode(sections));
        return expect(Disposition.class).getState();
    }

    /** Sends a durable text, which must be accepted. */
    void sendText(int handle, String text) throws IOException {
        assertInstanceOf(Accepted.class, send(transfer(handle), new Header().setDurable(true), new AmqpValue<>(text)));
    }

    Flow flow(int handle, int credit) {
        return new Flow()
                .setNextIncomingId(transfersRead)
                .setIncomingWindow(WINDOW)
                .setNextOutgoingId(nextDeliveryId)
                .setOutgoingWindow(WINDOW)
                .setHandle(handle)
                .setDeliveryCount(deliveryCounts.get((long) handle))
                .setLinkCredit(credit);
    }

    /** Grants one credit, and waits for the message. */
    Delivery receive(int handle) throws IOException {
        write(flow(handle, 1));
        return delivery(expect(Transfer.class));
    }

    /** Drains one credit; returns null if there is no message. */
    Delivery drain(int handle) throws IOException {
        write(flow(handle, 1).setDrain(true));
        Object next = read();
        Delivery delivery = next instanceof Transfer transfer ? delivery(transfer) : null;
        Flow flow = delivery == null ? assertInstanceOf(Flow.class, next) : expect(Flow.class);
        assertEquals(0, flow.getLinkCredit());
        return delivery;
    }

    /** Decodes the transfer that was read last. */
    Delivery delivery(Transfer transfer) {
        List<Object> sections = new ArrayList<>();
        while (payload.isReadable()) {
            sections.add(decoder.readObject(payload, decoder.newDecoderState()));
        }
        return new Delivery(transfer, sections);
    }

    static Disposition disposition(Delivery delivery, DeliveryState state) {
        return new Disposition()
                .setRole(Role.RECEIVER)
                .setFirst(delivery.transfer().getDeliveryId())
                .setSettled(true)
                .setState(state);
    }

    void settle(Delivery delivery, DeliveryState state) throws IOException {
        write(disposition(delivery, state));
    }

    /** Reads up to the gateway's {@code close}, checks that the socket ends there, and returns the error. */
    ErrorCondition awaitClose() throws IOException {
        Object performative = read();
        while (performative != null && !(performative instanceof Close)) {
            performative = read();
        }
        ErrorCondition error = assertInstanceOf(Close.class, performative).getError();
        assertEquals(-1, in.read());
        return error;
    }

    /** Discards the input up to its end. */
    void awaitEnd() throws IOException {
        in.readAllBytes();
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
