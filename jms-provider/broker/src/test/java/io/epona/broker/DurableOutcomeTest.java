package io.epona.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.SimulatedBranch.Phase;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.BranchStart;
import io.epona.protocol.wire.DeliveryDecoder;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The messages that a rollback or a commit releases are delivered only once it is durable. */
class DurableOutcomeTest {
    /** With this source of randomness the disk syncs only on the test's request. */
    private static final class Never extends Random {
        private static final long serialVersionUID = 1;

        @Override
        public boolean nextBoolean() {
            return false;
        }
    }

    private final SimulatedBroker broker = new SimulatedBroker(new Never());
    private final SimulatedSocket socket = new SimulatedSocket(broker);
    private final WireClient wire = socket.client();

    @BeforeEach
    void openConsumer() throws Exception {
        broker.start();
        socket.connect();
        wire.hello(Protocol.VERSION, 1, false, "", 10_000).openSession(1, 1).openQueueConsumer(1, 1, "orders");
    }

    /** Passes the client's frames to the broker and returns the number of resulting deliveries. */
    private int deliveries() throws IOException {
        while (socket.carry()) {
            // Continue with the next frame.
        }
        broker.cycle();
        int count = 0;
        while (socket.nextSentMs() >= 0) {
            count += wire.read().template() == DeliveryDecoder.TEMPLATE_ID ? 1 : 0;
        }
        return count;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldDeliverANonPersistentMessageOnceItsTransactionIsDurable(boolean hasPersistent) throws Exception {
        if (hasPersistent) {
            wire.send(1, 1, true, "other", "x");
        } else {
            wire.send(1, 1, true, WireClient.nonPersistentMessage("other", "x"));
        }
        wire.credit(1, 10).send(1, 2, true, WireClient.nonPersistentMessage("orders", "x"));
        deliveries();
        broker.sync();

        wire.commit(1, 1, 2);

        assertEquals(0, deliveries(), "the commit is not durable");
        // The flush waits a moment for other commits.
        broker.pass(1);
        broker.sync();
        assertEquals(1, deliveries());
    }

    @Test
    void shouldRedeliverMessagesOfAPartWhoseEndIsReplayedAlone() throws Exception {
        wire.send(1, 1, false, "orders", "x").credit(1, 10);
        deliveries();
        broker.sync();
        assertEquals(1, deliveries());

        new SimulatedBranch(1, 1).writeEnd(wire, 1, false, List.of(1L));

        int count = deliveries();
        broker.sync();
        assertEquals(1, count + deliveries());
    }

    @Test
    void shouldRedeliverMessagesOfAPreparedBranchOnceItsRollbackIsDurable() throws Exception {
        wire.send(1, 1, false, "orders", "x").credit(1, 10);
        deliveries();
        broker.sync();
        assertEquals(1, deliveries());
        SimulatedBranch branch = new SimulatedBranch(1, 1);
        branch.writeStart(wire, 1, BranchStart.BEGIN);
        branch.writeEnd(wire, 1, false, List.of(1L));
        branch.ask(Phase.PREPARING);
        branch.writeComplete(wire, 1, 2);
        deliveries();
        broker.sync();

        branch.ask(Phase.ROLLING_BACK);
        branch.writeComplete(wire, 1, 3);

        assertEquals(0, deliveries(), "the rollback is not durable");
        broker.sync();
        assertEquals(1, deliveries());
    }
}
