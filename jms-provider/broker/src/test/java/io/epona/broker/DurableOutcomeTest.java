package io.epona.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.SimulatedBranch.Phase;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.BranchStart;
import io.epona.protocol.wire.DeliveryDecoder;
import io.epona.protocol.wire.ResponseDecoder;
import io.epona.protocol.wire.SendConfirmedDecoder;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The messages that a rollback or a commit releases are delivered only once it is durable. */
class DurableOutcomeTest {
    private final SimulatedCore broker = new SimulatedCore(new SyncOnRequest());
    private final SimulatedSocket socket = new SimulatedSocket(broker);
    private final WireClient wire = socket.client();
    private long confirmedSequence;
    private int responseCount;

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
            WireClient.Frame frame = wire.read();
            count += frame.template() == DeliveryDecoder.TEMPLATE_ID ? 1 : 0;
            responseCount += frame.template() == ResponseDecoder.TEMPLATE_ID ? 1 : 0;
            if (frame.template() == SendConfirmedDecoder.TEMPLATE_ID) {
                confirmedSequence = new SendConfirmedDecoder()
                        .wrap(frame.buffer(), frame.body(), frame.blockLength(), frame.version())
                        .sequence();
            }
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
        assertEquals(hasPersistent ? 0 : 1, confirmedSequence);
        assertEquals(1, syncedDeliveries());
        assertEquals(1, confirmedSequence);
    }

    private int syncedDeliveries() throws IOException {
        int count = deliveries();
        // The flush waits a moment for other commits.
        broker.pass(1);
        broker.sync();
        return count + deliveries();
    }

    private void commitNonPersistent(long sequence) throws IOException {
        wire.send(1, 1, true, WireClient.nonPersistentMessage("orders", "x")).commit(1, sequence, 1);
    }

    @Test
    void shouldAnswerAPollWithoutWaitingForLaterTransactions() throws Exception {
        wire.credit(1, 100);
        syncedDeliveries();
        int earlierResponses = responseCount;
        commitNonPersistent(1);
        wire.look(100, 1);
        deliveries();
        broker.pass(1);
        assertEquals(List.of(0, earlierResponses), List.of(deliveries(), responseCount));

        commitNonPersistent(2);
        while (socket.carry()) {
            // The broker appends it, and has yet to flush.
        }
        broker.sync();

        assertEquals(List.of(1, earlierResponses + 1), List.of(deliveries(), responseCount));
    }

    @Test
    void shouldLetNonPersistentTransactionsShareOneFsync() throws Exception {
        wire.credit(1, 100);
        syncedDeliveries();

        for (int sequence = 1; sequence <= 20; sequence++) {
            commitNonPersistent(sequence);
            assertEquals(0, deliveries());
            assertEquals(sequence, confirmedSequence);
        }

        assertEquals(20, syncedDeliveries());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldWaitForTheDiskToCommitAReceivedMessageOnlyIfItIsPersistent(boolean isPersistent) throws Exception {
        wire.credit(1, 1);
        wire.send(
                1,
                1,
                false,
                isPersistent ? WireClient.message("orders", "x") : WireClient.nonPersistentMessage("orders", "x"));
        assertEquals(1, syncedDeliveries());
        // Leaves a record that is not durable.
        commitNonPersistent(2);

        wire.commit(1, 3, 0, 1, List.of(1L));

        deliveries();
        assertEquals(isPersistent ? 2 : 3, confirmedSequence);
        syncedDeliveries();
        assertEquals(3, confirmedSequence);
    }

    /** The record that has removed such a message may not be durable. */
    @Test
    void shouldWaitForTheDiskToCommitADeliveryThatIsGone() throws Exception {
        syncedDeliveries();
        commitNonPersistent(1);

        wire.commit(1, 2, 0, 1, List.of(1L));

        deliveries();
        assertEquals(1, confirmedSequence);
    }

    @Test
    void shouldNotConfirmANonPersistentTransactionBeforeAnEarlierPersistentOne() throws Exception {
        syncedDeliveries();
        wire.send(1, 1, true, "other", "x").commit(1, 1, 1);

        commitNonPersistent(2);

        deliveries();
        assertEquals(0, confirmedSequence);
        syncedDeliveries();
        assertEquals(2, confirmedSequence);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldDeliverAReplayedNonPersistentTransactionAtMostOnce(boolean wasDurable) throws Exception {
        wire.credit(1, 10);
        syncedDeliveries();
        commitNonPersistent(1);
        int count = wasDurable ? syncedDeliveries() : deliveries();

        broker.crash();
        openConsumer();
        wire.credit(1, 10);
        count += syncedDeliveries();
        commitNonPersistent(1);

        count += syncedDeliveries();
        // A record that survives the crash without an fsync suppresses the replay, and the message is lost with the
        // broker's memory.
        assertTrue(count == 1 || count == 0 && !wasDurable, "count=" + count);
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
