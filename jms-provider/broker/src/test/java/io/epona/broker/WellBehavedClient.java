package io.epona.broker;

import io.epona.protocol.Protocol;
import io.epona.protocol.wire.AcknowledgeConfirmedDecoder;
import io.epona.protocol.wire.ConsumerOpenedDecoder;
import io.epona.protocol.wire.DeliveryDecoder;
import io.epona.protocol.wire.SendConfirmedDecoder;
import io.epona.protocol.wire.SessionOpenedDecoder;
import io.epona.protocol.wire.WelcomeDecoder;
import java.io.IOException;

/** A well-behaved client that runs beside misbehaving ones. It must receive all that it sends, once and in order. */
final class WellBehavedClient implements AutoCloseable {
    private static final String QUEUE = "witness";
    private static final int CREDIT = 1_000;
    /** The receiver is silent until the others are done. */
    private static final int HEARTBEAT_MS = 60_000;

    private final WireClient sender;
    private final WireClient receiver;
    private long sentCount;
    private long receivedCount;

    WellBehavedClient(int port, long producerId) throws IOException {
        sender = introduce(port, producerId);
        sender.read(WelcomeDecoder.TEMPLATE_ID);
        sender.openSession(1, producerId).read(SessionOpenedDecoder.TEMPLATE_ID);
        receiver = introduce(port, producerId + 1);
        receiver.read(WelcomeDecoder.TEMPLATE_ID);
        receiver.openSession(1, producerId + 1).openQueueConsumer(1, 1, QUEUE).read(ConsumerOpenedDecoder.TEMPLATE_ID);
    }

    private static WireClient introduce(int port, long id) throws IOException {
        return new WireClient(port).hello(Protocol.VERSION, id, false, "", HEARTBEAT_MS);
    }

    /** Sends a message and waits until that is confirmed. */
    void send() throws IOException {
        sentCount++;
        sender.send(1, sentCount, false, QUEUE, "message " + sentCount).read(SendConfirmedDecoder.TEMPLATE_ID);
    }

    /** Receives all that was sent, and acknowledges it. */
    void receive() throws IOException {
        receiver.credit(1, CREDIT);
        while (receivedCount < sentCount) {
            WireClient.Frame frame = receiver.read(DeliveryDecoder.TEMPLATE_ID);
            DeliveryDecoder delivery =
                    new DeliveryDecoder().wrap(frame.buffer(), frame.body(), frame.blockLength(), frame.version());
            receivedCount++;
            long id = delivery.deliveryId();
            String body = WireClient.body(delivery);
            if (!body.equals("message " + receivedCount)) {
                throw new AssertionError("expected=message " + receivedCount + " received=" + body);
            }
            receiver.acknowledge(1, id, 1, id, id);
        }
        // Otherwise they would be redelivered after a restart.
        receiver.askConfirmed(1, receivedCount + 1).read(AcknowledgeConfirmedDecoder.TEMPLATE_ID);
    }

    @Override
    public void close() throws IOException {
        sender.close();
        receiver.close();
    }
}
