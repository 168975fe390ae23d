package io.epona.bridge.provider;

import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.Principal;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.buffer.ProtonBufferAllocator;
import org.apache.qpid.protonj2.engine.Connection;
import org.apache.qpid.protonj2.engine.Engine;
import org.apache.qpid.protonj2.engine.EngineFactory;
import org.apache.qpid.protonj2.engine.IncomingDelivery;
import org.apache.qpid.protonj2.engine.Receiver;
import org.apache.qpid.protonj2.engine.sasl.client.SaslAuthenticator;
import org.apache.qpid.protonj2.engine.sasl.client.SaslCredentialsProvider;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.UnknownDescribedType;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.Target;
import org.apache.qpid.protonj2.types.transport.ErrorCondition;

/**
 * Browses a queue of Artemis with AMQP, which shows a message as it was sent. It settles nothing. One thread at a time.
 */
final class AmqpBrowser implements AutoCloseable {
    private static final Symbol SELECTOR = Symbol.valueOf("apache.org:selector-filter:string");
    private static final int MAX_FRAME_SIZE = 64 * 1024;
    private static final long TIMEOUT_MS = 30_000;
    private static final long CLOSE_TIMEOUT_MS = 1_000;

    private final ArtemisChannel channel = new ArtemisChannel();
    private final Engine engine = EngineFactory.PROTON.createEngine();
    private final Deque<IncomingDelivery> deliveries = new ArrayDeque<>();
    private final Deque<byte[]> output = new ArrayDeque<>();
    private Connection connection;
    private Receiver receiver;

    /** Each is null for none. */
    private record Login(String username, String password, String vhost, Principal localPrincipal)
            implements SaslCredentialsProvider {
        @Override
        public String toString() {
            return username;
        }
    }

    /**
     * Logs in as the core session has.
     *
     * @param queue {@code address::queue}. With the capability {@code queue}, the broker also lets a subscription be
     *     browsed.
     */
    void open(Object coreSession, String queue, String filter) throws JMSException, IOException {
        channel.connect(coreSession);
        Login login = new Login(
                (String) Reflection.get(coreSession, "username"),
                (String) Reflection.get(coreSession, "password"),
                null,
                null);
        engine.outputConsumer(this::onOutput);
        engine.saslDriver().client().setListener(new SaslAuthenticator(login));
        String name = "epona-bridge-" + UUID.randomUUID();
        connection = engine.start().setContainerId(name).setMaxFrameSize(MAX_FRAME_SIZE);
        Source source = new Source()
                .setAddress(queue)
                .setCapabilities(Symbol.valueOf("queue"))
                .setDistributionMode(Symbol.valueOf("copy"))
                .setFilter(Map.of(SELECTOR, new UnknownDescribedType(SELECTOR, filter)));
        receiver = connection.open().session().open().receiver(name);
        receiver.setSource(source).setTarget(new Target()).deliveryReadHandler(delivery -> {
            if (deliveries.peekLast() != delivery) {
                deliveries.add(delivery);
            }
        });
        receiver.open();
        require(() -> receiver.getRemoteSource() != null);
    }

    private void onOutput(ProtonBuffer buffer) {
        byte[] bytes = new byte[buffer.getReadableBytes()];
        buffer.readBytes(bytes, 0, bytes.length);
        output.add(bytes);
    }

    /**
     * @param credit the number of messages to request if none is on its way
     * @return null if no message arrives in time
     */
    AmqpBodyOutline next(int credit, long timeoutMs) throws IOException {
        if (deliveries.isEmpty() && receiver.getCredit() == 0) {
            receiver.addCredit(credit);
        }
        if (!await(() -> !deliveries.isEmpty(), timeoutMs)) {
            return null;
        }
        InputStream sections = new DeliveryStream(deliveries.peek());
        AmqpBodyOutline outline = AmqpBodyOutline.read(sections);
        sections.transferTo(OutputStream.nullOutputStream());
        deliveries.remove();
        return outline;
    }

    private void require(BooleanSupplier condition) throws IOException {
        if (!await(condition, TIMEOUT_MS)) {
            throw new IOException("the broker does not respond: waitedMs=" + TIMEOUT_MS);
        }
    }

    private boolean await(BooleanSupplier condition, long timeoutMs) throws IOException {
        long startNs = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (connection.isRemotelyClosed() || receiver.isRemotelyClosedOrDetached()) {
                ErrorCondition error =
                        connection.isRemotelyClosed() ? connection.getRemoteCondition() : receiver.getRemoteCondition();
                throw new IOException("the broker has refused: " + (error == null ? "" : error.getDescription()));
            } else if (System.nanoTime() - startNs > TimeUnit.MILLISECONDS.toNanos(timeoutMs)) {
                return false;
            }
            exchange();
        }
        return true;
    }

    private void exchange() throws IOException {
        try {
            while (!output.isEmpty()) {
                channel.write(output.remove());
            }
        } catch (JMSException e) {
            throw new IOException(e.getMessage(), e);
        }
        byte[] input = channel.read();
        if (input != null) {
            engine.ingest(ProtonBufferAllocator.defaultAllocator().copy(input));
        }
    }

    /** The broker would log a warning for a connection that merely ends. */
    @Override
    public void close() throws JMSException {
        try (channel) {
            if (receiver != null && engine.isRunning() && connection.isRemotelyOpen()) {
                connection.close();
                await(connection::isRemotelyClosed, CLOSE_TIMEOUT_MS);
            }
        } catch (IOException _) {
            // The broker has been the first to close.
            engine.shutdown();
        }
    }

    /** The bytes of a message as they arrive, so that a large one takes no memory. */
    private final class DeliveryStream extends InputStream {
        private final IncomingDelivery delivery;

        DeliveryStream(IncomingDelivery delivery) {
            this.delivery = delivery;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            require(() -> delivery.available() > 0 || !delivery.isPartial() || delivery.isAborted());
            if (delivery.isAborted()) {
                throw new IOException("the broker has aborted a message");
            }
            int count = Math.min(length, delivery.available());
            if (count == 0) {
                return length == 0 ? 0 : -1;
            }
            delivery.readBytes(bytes, offset, count);
            return count;
        }
    }
}
