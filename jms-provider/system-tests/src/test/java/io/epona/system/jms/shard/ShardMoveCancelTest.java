package io.epona.system.jms.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MoveOptions;
import io.epona.jms.admin.ShardStatus;
import io.epona.jms.destination.EponaQueue;
import io.epona.protocol.ErrorCode;
import io.epona.testing.production.Login;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A move is cancelled, or finished by a second client, while its own command is dead or slow. */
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
        MoveOptions dying = at(phase, () -> {
            throw new CancellationException();
        });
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
        assertEquals(List.of(0, 1), admin.shards().status().rules().get(0).shards());
        admin.forEachRow("historyStart", RULE, row -> assertEquals(0L, row.get("completeFromMs")));
        assertFails(
                ErrorCode.ILLEGAL_STATE,
                "no move is in progress",
                () -> admin.shards().cancel(BOUNDED));
    }

    @Test
    void shouldSayHowToContinueAnInterruptedReversal() throws Exception {
        place(RULE, 1);
        abandonMove("assigned", 0);
        List<String> lines = new ArrayList<>();
        MoveOptions interrupted = new MoveOptions(Duration.ofMillis(TIMEOUT_MS), false, line -> {
            lines.add(line);
            if (line.endsWith("[1]: closed")) {
                Thread.currentThread().interrupt();
            }
        });

        JMSException failure;
        try (EponaAdmin second = secondAdmin()) {
            try {
                failure = assertThrows(JMSException.class, () -> second.shards().cancel(interrupted));
            } finally {
                Thread.interrupted();
            }
        }

        String advice = "do not repeat cancel, which would undo the move back; continue with epona shards resume";
        assertTrue(failure.getMessage().contains(advice), failure::toString);
        assertTrue(lines.stream().anyMatch(line -> line.contains(advice)), lines::toString);
        admin.shards().resume(BOUNDED);
        assertEquals(
                List.of(new ShardStatus.Rule(RULE, List.of(1), false, "")),
                admin.shards().status().rules());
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
