package io.epona.system.jms.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.jms.admin.HandoverSteps;
import io.epona.jms.admin.MoveOptions;
import io.epona.jms.destination.EponaQueue;
import io.epona.jms.destination.EponaTopic;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.shard.BacklogReceipt;
import io.epona.protocol.wire.TransferOutcome;
import io.epona.server.cli.CliResult;
import io.epona.testing.Full;
import io.epona.testing.production.ProductionConditions;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The transfers that a target takes or refuses, and exports during a handover. */
@Full
class ShardHandoverAdmissionTest extends ShardedJmsTest {
    private static final Queue ORDERS = new EponaQueue("orders");
    private static final MoveOptions FORCED = new MoveOptions(Duration.ofMillis(TIMEOUT_MS), true, _ -> {});

    private Session session;

    @BeforeEach
    void openSession() throws JMSException {
        session = connect(uri(0)).createSession();
    }

    @Override
    BrokerBuilder configure(BrokerBuilder builder) {
        try {
            String rights =
                    "deny operator create queue://failed\n" + Files.readString(ProductionConditions.permissionsFile());
            return builder.rights(Files.writeString(Files.createTempFile(directory, "rights", ".txt"), rights));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void sendValue(String item, String text) throws JMSException {
        Message message = session.createTextMessage(text);
        message.setStringProperty("item", item);
        session.createProducer(ORDERS).send(message);
    }

    /** Places the queue on shard 0, with one message left on shard 1. */
    private void leaveBehind() throws JMSException {
        place("queue://orders", 1);
        sendValue("a", "old");
        Session slow = connect(uri(0)).createSession(Session.SESSION_TRANSACTED);
        receive(slow.createConsumer(ORDERS), 1);
        admin.shards().move("queue://orders", List.of(0), false, FORCED);
        slow.close();
        assertEquals(List.of(0L, 1L), backlogs());
    }

    @Test
    void shouldNotReplaceALastValueByOneFromADrainedShard() throws Exception {
        admin.setQueueProperties("orders", true, Map.of("lastValueKey", "item"));
        leaveBehind();
        sendValue("a", "new");

        await(
                () -> assertThrows(JMSException.class, () -> admin.shards().drain(1, IMPATIENT))
                        .getMessage()
                        .contains("both shards have a last value"),
                "drain waits for a consumer");

        assertEquals(Set.of("old", "new"), Set.copyOf(receive(session.createConsumer(ORDERS), 2)));
        admin.shards().drain(1, BOUNDED);
    }

    @Test
    void shouldDrainTheLastValueOfAnotherKey() throws Exception {
        admin.setQueueProperties("orders", true, Map.of("lastValueKey", "item"));
        leaveBehind();
        sendValue("b", "other");

        admin.shards().drain(1, BOUNDED);

        assertEquals(List.of("other", "old"), receive(session.createConsumer(ORDERS), 2));
    }

    @Test
    void shouldRefuseATransferOfADestinationThatIsElsewhere() throws Exception {
        leaveBehind();
        admin.shards().add(uri(2), BOUNDED);

        BacklogReceipt receipt = HandoverSteps.put(admin, 2, HandoverSteps.take(admin, 1));

        assertEquals(TransferOutcome.REFUSED, receipt.outcome());
        assertEquals("target no longer has the destination", receipt.reason());
        assertEquals(List.of(0L, 1L, 0L), backlogs());
    }

    @Test
    void shouldRejectACompleteExportWhileATransferIsOpen() throws Exception {
        leaveBehind();
        assertEquals(
                TransferOutcome.STORED,
                HandoverSteps.put(admin, 0, HandoverSteps.take(admin, 1)).outcome());
        stop(1);

        assertIsExportRejected();
        CliResult partial = CliResult.run("", "journal", "export", dataOfShard1(), "--messages-only");
        assertEquals(0, partial.exitCode(), partial::toString);
        assertTrue(partial.err().toString().contains("in a handover"), partial::toString);

        restart(1);
        admin.shards().resume(BOUNDED);
        assertEquals(List.of(1L, 0L), backlogs());
        stop(1);
        assertEquals(0, CliResult.exitCodeOf("journal", "export", dataOfShard1()));
    }

    @Test
    void shouldNotCreateAQueueForAUserWhoMayNot() throws Exception {
        admin.setQueueProperties("orders", true, Map.of("maxDeliveries", "1", "deadLetterQueue", "failed"));
        place("queue://orders", 1);
        send(session, ORDERS, null, "first");
        Session failing = connect(uri(0)).createSession(Session.SESSION_TRANSACTED);
        receive(failing.createConsumer(ORDERS), 1);
        failing.close();
        await(() -> admin.queue("orders").messages() == 0, "message is dead-lettered");
        place("queue://orders", 0);

        BacklogReceipt receipt = HandoverSteps.put(admin, 0, HandoverSteps.take(admin, 1));

        assertEquals("user may not create the queue on the target", receipt.reason());
        assertEquals(List.of(0L, 1L), backlogs());
    }

    private String dataOfShard1() {
        return directory.resolve("shard1").toString();
    }

    private void assertIsExportRejected() {
        CliResult export = CliResult.run("", "journal", "export", dataOfShard1());
        assertEquals(1, export.exitCode(), export::toString);
        assertEquals(List.of(), export.out());
        assertTrue(export.err().toString().contains("epona shards resume"), export::toString);
    }

    /** Assigns the queue to shard 1, and returns the transaction that the move waits for. */
    private Session moveBehindTransaction() throws JMSException {
        Session open = connect(uri(0)).createSession(Session.SESSION_TRANSACTED);
        send(open, ORDERS, null, "first");
        assertFails(ErrorCode.ILLEGAL_STATE, "transaction", () -> moveUntilAssigned("queue://orders"));
        return open;
    }

    @Test
    void shouldRejectACompleteExportOfATarget() throws Exception {
        moveBehindTransaction().rollback();
        stop(1);

        assertIsExportRejected();
    }

    @Test
    void shouldHandOverALargeTransactionThatCommitsAfterThePause() throws Exception {
        int count = 101_000;
        Session open = connect(uri(0)).createSession(Session.SESSION_TRANSACTED);
        MessageProducer producer = open.createProducer(ORDERS);
        for (int i = 0; i < count; i++) {
            producer.send(open.createMessage());
        }
        assertFails(ErrorCode.ILLEGAL_STATE, "transaction", () -> moveUntilAssigned("queue://orders"));
        open.commit();

        admin.shards().resume(new MoveOptions(Duration.ofMinutes(1), false, _ -> {}));

        assertEquals(List.of(0L, (long) count), backlogs());
    }

    @Test
    void shouldCompareATopicsLimitOnlyWithItsOwnMessagesInAWildcardSubscription() throws Exception {
        admin.setTopicProperties("news.sport", true, Map.of("maxMessages", "2", "atLimit", "dropOldest"));
        session.createSharedDurableConsumer(new EponaTopic("news.#"), "all").close();
        place("topic://news.local", 1);
        for (String topic : List.of("news.local", "news.local", "news.local", "news.sport", "news.sport")) {
            send(session, new EponaTopic(topic), null, topic);
        }

        admin.shards().move("topic://news.sport", List.of(1), false, BOUNDED);

        assertEquals(List.of(0L, 5L), backlogs());
    }
}
