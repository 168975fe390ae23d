package io.epona.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.protocol.Protocol;
import io.epona.protocol.wire.DeliveryDecoder;
import io.epona.protocol.wire.ResponseDecoder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A poll that ends the credit, with which a client also shrinks its prefetch window. */
class ConsumerPollTest {
    private static final int BACKLOG = 2_000;

    private final SimulatedCore broker = new SimulatedCore(new SyncOnRequest());
    private SimulatedSocket socket;
    private WireClient wire;

    @BeforeEach
    void openConsumer() throws Exception {
        broker.start();
        connect(false).openQueueConsumer(1, 1, "orders");
        exchangeAndSync();
    }

    private WireClient connect(boolean isResumed) throws IOException {
        socket = new SimulatedSocket(broker, Integer.MAX_VALUE);
        wire = socket.client();
        socket.connect();
        return wire.hello(Protocol.VERSION, 1, isResumed, "", 10_000).openSession(1, 1);
    }

    /** Passes the client's frames to the broker, and returns the template ids of the frames that come back. */
    private List<Integer> exchange() throws IOException {
        while (socket.carry()) {
            // Continue with the next frame.
        }
        broker.cycle();
        List<Integer> templates = new ArrayList<>();
        while (socket.nextSentMs() >= 0) {
            templates.add(wire.read().template());
        }
        return templates;
    }

    private List<Integer> exchangeAndSync() throws IOException {
        List<Integer> templates = exchange();
        broker.pass(1);
        broker.sync();
        templates.addAll(exchange());
        return templates;
    }

    private static int deliveries(List<Integer> templates) {
        return Collections.frequency(templates, DeliveryDecoder.TEMPLATE_ID);
    }

    private void sendBacklog() throws IOException {
        for (int sequence = 1; sequence <= BACKLOG; sequence++) {
            wire.send(1, sequence, false, "orders", "x");
            exchangeAndSync();
        }
    }

    private void assertResponseLongBeforeTheBacklogEnds() throws IOException {
        List<Integer> templates = exchangeAndSync();
        int deliveredBefore = deliveries(templates.subList(0, templates.indexOf(ResponseDecoder.TEMPLATE_ID)));
        assertTrue(deliveredBefore >= 10 && deliveredBefore < BACKLOG / 2, "deliveredBefore=" + deliveredBefore);
    }

    @Test
    void shouldAnswerAConsumerWithoutCreditWhileAnotherDrainsABacklog() throws Exception {
        wire.openQueueConsumer(1, 2, "orders");
        sendBacklog();

        wire.credit(1, 10).credit(2, BACKLOG).look(100, 1, true);

        assertResponseLongBeforeTheBacklogEnds();
    }

    @Test
    void shouldAnswerAConsumerThatHasUsedItsRationWhileAnotherDrainsABacklog() throws Exception {
        wire.recallable().openQueueConsumer(1, 2, "orders");
        sendBacklog();

        wire.startFetch(2, 1).credit(2, 10).credit(1, BACKLOG).look(100, 2);

        assertResponseLongBeforeTheBacklogEnds();
    }

    @Test
    void shouldKeepTheCreditOfANewSocketWhenAPollOfTheOldOneEnds() throws Exception {
        wire.credit(1, 10).send(1, 1, false, "orders", "x").look(100, 1, true);
        assertEquals(0, deliveries(exchange()), "the message is not durable");
        socket.breakOff();

        connect(true)
                .resumeQueueConsumer(1, 1, "orders", 2, new long[0][])
                .resumeComplete()
                .credit(1, 10);
        assertEquals(1, deliveries(exchangeAndSync()));
        wire.send(1, 2, false, "orders", "y");

        assertEquals(1, deliveries(exchangeAndSync()));
    }
}
