package io.epona.system.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.buffer.ProtonBufferAllocator;
import org.apache.qpid.protonj2.engine.Engine;
import org.apache.qpid.protonj2.engine.EngineFactory;
import org.apache.qpid.protonj2.engine.IncomingDelivery;
import org.apache.qpid.protonj2.engine.OutgoingDelivery;
import org.apache.qpid.protonj2.engine.Receiver;
import org.apache.qpid.protonj2.engine.Sender;
import org.apache.qpid.protonj2.engine.Session;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.Target;
import org.apache.qpid.protonj2.types.transport.DeliveryState;

/** Sends and receives the payloads of AMQP transfers as they are. Blocking, for one thread. */
final class RawAmqpClient implements AutoCloseable {
    private static final int TIMEOUT_MS = 30_000;

    private final Engine engine = EngineFactory.PROTON.createNonSaslEngine();
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final Socket socket;
    private final Session session;
    private int links;

    RawAmqpClient(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(TIMEOUT_MS);
        socket.setTcpNoDelay(true);
        engine.outputConsumer(frames -> output.writeBytes(bytesOf(frames)));
        session = engine.start().setContainerId("raw").open().session().open();
    }

    /** Returns when the broker has accepted the message. */
    void send(String address, byte[] payload) throws IOException {
        Sender sender = session.sender("link-" + links++).setSource(new Source());
        sender.setTarget(new Target().setAddress(address)).open();
        await(sender::isSendable);
        OutgoingDelivery delivery = sender.next().setTag(new byte[] {1});
        delivery.streamBytes(ProtonBufferAllocator.defaultAllocator().copy(payload), true);
        await(delivery::isRemotelySettled);
        assertEquals(Accepted.getInstance(), delivery.getRemoteState());
        await(sender.close()::isRemotelyClosed);
    }

    byte[] receive(String address, DeliveryState outcome) throws IOException {
        List<IncomingDelivery> read = new ArrayList<>();
        Receiver receiver = session.receiver("link-" + links++).setTarget(new Target());
        receiver.setSource(new Source().setAddress(address))
                .deliveryReadHandler(read::add)
                .open()
                .addCredit(1);
        await(() -> !read.isEmpty() && !read.getFirst().isPartial());
        byte[] payload = bytesOf(read.getFirst().readAll());
        read.getFirst().disposition(outcome, true);
        await(receiver.close()::isRemotelyClosed);
        return payload;
    }

    private void await(BooleanSupplier condition) throws IOException {
        byte[] input = new byte[64 * 1024];
        while (!condition.getAsBoolean()) {
            output.writeTo(socket.getOutputStream());
            output.reset();
            int length = socket.getInputStream().read(input);
            assertTrue(
                    length > 0,
                    () -> "connection ended: error=" + engine.connection().getRemoteCondition());
            engine.ingest(ProtonBufferAllocator.defaultAllocator().copy(input, 0, length));
        }
    }

    private static byte[] bytesOf(ProtonBuffer buffer) {
        byte[] bytes = new byte[buffer.getReadableBytes()];
        buffer.readBytes(bytes, 0, bytes.length);
        return bytes;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
