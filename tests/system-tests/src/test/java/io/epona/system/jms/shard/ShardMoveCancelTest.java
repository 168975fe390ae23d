package io.epona.system.jms.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MoveOptions;
import io.epona.jms.admin.ShardStatus;
import io.epona.jms.destination.EponaQueue;
import io.epona.protocol.ErrorCode;
import io.epona.testing.Extended;
import io.epona.testing.production.Login;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A move is cancelled, or finished by a second client, while its own command is dead or slow. */
@Extended
class ShardMoveCancelTest extends ShardedJmsTest {
    private static final String RULE = "queue://orders";
    private static final Queue ORDERS = new EponaQueue("orders");

    /** Returns options whose progress callback runs the task once, when the move first reaches this phase. */
    private static MoveOptions at(String phase, Executable task) {
        AtomicBoolean hasRun = new AtomicBoolean();
        return new MoveOptions(Duration.ofMillis(TIMEOUT_MS), false, line -> {
            try {
                if (line.endsWith(phase) && !hasRun.getAndSet(true)) {
                    task.execute();
                }
            } catch (RuntimeException e) {
                throw e;
            } catch (Throwable e) {
                throw new AssertionError(e);
            }
        });
    }

    private void abandonMove(String phase, Integer... targets) {
        MoveOptions dying = dyingAt(phase);
        assertThrows(CancellationException.class, () -> admin.shards().move(RULE, List.of(targets), false, dying));
    }

    private EponaAdmin secondAdmin() throws JMSException {
        return EponaAdmin.connect(uri(1), Login.OPERATOR.user(), Login.PASSWORD);
    }

    @ParameterizedTest
    @ValueSource(strings = {"fenced", "closed", "assigned"})
    void shouldKeepAKeyInOrderAndOnItsShard(String phase) throws Exception {
        place(RULE, 1);
        Session sender = connect(uri(0)).createSession();
        send(sender, ORDERS, "key", "before");
        abandonMove(phase, 0);
        BackgroundCall during = new BackgroundCall(() -> send(sender, ORDERS, "key", "during"));
        during.awaitBlockedOrDone();

        BackgroundCall cancel = new BackgroundCall(
                () -> assertEquals(List.of(1), admin.shards().cancel(BOUNDED).shards()));
        MessageConsumer consumer = connect(uri(0)).createSession().createConsumer(ORDERS);
        assertEquals(List.of("before", "during"), receive(consumer, 2));
        during.join();
        cancel.join();
        assertNull(consumer.receiveNoWait());
        consumer.close();
        send(sender, ORDERS, "key", "after");

        assertEquals(
                List.of(new ShardStatus.Rule(RULE, List.of(1), false, "")),
                admin.shards().status().rules());
        assertEquals(List.of(0L, 1L), backlogs());
    }

    @Test
    void shouldLeaveNoHistoryGapAndNeedNoConsumerBeforeTheMoveIsAssigned() throws Exception {
        place(RULE, 0, 1);
        sendToGroups(connect(uri(0)).createSession(), ORDERS, "m");
        List<Long> before = backlogs();
        abandonMove("closed", 1);

        admin.shards().cancel(BOUNDED);

        assertEquals(before, backlogs());
        assertEquals(List.of(0, 1), admin.shards().status().rules().getFirst().shards());
        admin.forEachRow("historyStart", RULE, row -> assertEquals(0L, row.get("completeFromMs")));
        assertFails(
                ErrorCode.ILLEGAL_STATE,
                "no move is in progress",
                () -> admin.shards().cancel(BOUNDED));
    }

    private static MoveOptions dyingAt(String phase) {
        return at(phase, () -> {
            throw new CancellationException();
        });
    }

    private List<ShardStatus.Rule> rules() throws JMSException {
        return admin.shards().status().rules();
    }

    @ParameterizedTest
    @ValueSource(strings = {"[0]: assigned", "[1]: fenced", "[1]: closed", "[1]: assigned"})
    void shouldContinueAnInterruptedCancelWhenItIsRepeated(String phase) throws Exception {
        place(RULE, 1);
        send(connect(uri(0)).createSession(), ORDERS, "key", "before");
        abandonMove("assigned", 0);
        assertThrows(CancellationException.class, () -> admin.shards().cancel(dyingAt(phase)));

        assertEquals(List.of(1), admin.shards().cancel(BOUNDED).shards());

        assertEquals(List.of(new ShardStatus.Rule(RULE, List.of(1), false, "")), rules());
        assertEquals(List.of(0L, 1L), backlogs());
    }

    @Test
    void shouldResumeACancelAfterARestartOfShard0() throws Exception {
        place(RULE, 1);
        abandonMove("assigned", 0);
        assertThrows(CancellationException.class, () -> admin.shards().cancel(dyingAt("[0]: assigned")));
        stop(0);
        restart(0);

        admin.shards().resume(BOUNDED);

        assertEquals(List.of(new ShardStatus.Rule(RULE, List.of(1), false, "")), rules());
    }

    @Test
    void shouldLetALaterMoveOfTheSameDestinationsReplaceACancel() throws Exception {
        abandonMove("assigned", 1);
        assertThrows(CancellationException.class, () -> admin.shards().cancel(dyingAt("[1]: assigned")));

        place(RULE, 1);
        admin.shards().resume(BOUNDED);

        assertEquals(List.of(new ShardStatus.Rule(RULE, List.of(1), false, "")), rules());
    }

    @ParameterizedTest
    @ValueSource(strings = {"fenced", "closed"})
    void shouldGoOnWithAMoveWhoseCancelIsRejected(String phase) throws Exception {
        place(RULE, 0, 1);
        abandonMove(phase, 1);
        admin.setQueueProperties("orders", true, Map.of("exclusive", "true"));

        assertFails(
                ErrorCode.NOT_SUPPORTED,
                "property=exclusive",
                () -> admin.shards().cancel(BOUNDED));
        admin.shards().resume(BOUNDED);

        assertEquals(List.of(new ShardStatus.Rule(RULE, List.of(1), false, "")), rules());
    }

    /** Leaves shard 1 with two rules, the first of which is moving. */
    private void abandonDrain(String phase) throws JMSException {
        place(RULE, 1);
        place("queue://other", 1);
        assertThrows(CancellationException.class, () -> admin.shards().drain(1, dyingAt(phase)));
    }

    @Test
    void shouldResumeAWholeDrain() throws Exception {
        abandonDrain("closed");

        admin.shards().resume(BOUNDED);

        assertEquals(Set.of(0), admin.shards().addresses().keySet());
    }

    @ParameterizedTest
    @ValueSource(strings = {"closed", "assigned"})
    void shouldEndADrainWithItsCancelledMove(String phase) throws Exception {
        abandonDrain(phase);

        admin.shards().cancel(BOUNDED);
        admin.shards().resume(BOUNDED);

        assertEquals(
                List.of(List.of(1), List.of(1)),
                rules().stream().map(ShardStatus.Rule::shards).toList());
    }

    @Test
    void shouldEndADrainByAMoveToItsShard() throws Exception {
        abandonDrain("closed");

        place(RULE, 1);
        admin.shards().resume(BOUNDED);

        assertEquals(
                List.of(List.of(1), List.of(1)),
                rules().stream().map(ShardStatus.Rule::shards).toList());
    }

    @Test
    void shouldFailTheCommandOfADrainThatIsCancelledBetweenItsMoves() throws Exception {
        place(RULE, 1);
        send(connect(uri(0)).createSession(), ORDERS, null, "in flight");
        Session slow = connect(uri(0)).createSession(Session.SESSION_TRANSACTED);
        receive(slow.createConsumer(ORDERS), 1);
        admin.shards().move(RULE, List.of(0), false, new MoveOptions(BOUNDED.timeout(), true, _ -> {}));
        try (EponaAdmin second = secondAdmin()) {
            BackgroundCall drain = new BackgroundCall(() -> assertFails(
                    ErrorCode.ILLEGAL_STATE,
                    "drain was cancelled",
                    () -> second.shards().drain(1, BOUNDED)));
            await(() -> admin.shards().status().blockers().toString().contains("shard=1 backlog"), "drain waits");

            assertEquals(List.of(1), admin.shards().cancel(BOUNDED).shards());

            drain.join();
        }
        slow.commit();
        admin.shards().resume(BOUNDED);
        assertEquals(Set.of(0, 1), admin.shards().addresses().keySet());
    }

    @Test
    void shouldFailTheCommandOfACancelledMove() throws Exception {
        try (EponaAdmin second = secondAdmin()) {
            MoveOptions cancelled = at("closed", () -> second.shards().cancel(BOUNDED));

            assertFails(
                    ErrorCode.ILLEGAL_STATE,
                    "move was cancelled",
                    () -> admin.shards().move(RULE, List.of(1), false, cancelled));
        }
        assertEquals(List.of(), admin.shards().status().rules());
    }

    @Test
    void shouldSucceedWhenAnotherClientOvertakesTheCommand() throws Exception {
        try (EponaAdmin second = secondAdmin()) {
            admin.shards()
                    .move(
                            RULE,
                            List.of(1),
                            false,
                            at("fenced", () -> second.shards().resume(BOUNDED)));
        }

        assertEquals(
                List.of(new ShardStatus.Rule(RULE, List.of(1), false, "")),
                admin.shards().status().rules());
    }
}
