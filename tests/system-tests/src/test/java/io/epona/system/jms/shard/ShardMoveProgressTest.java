package io.epona.system.jms.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.admin.MoveOptions;
import io.epona.jms.destination.EponaQueue;
import io.epona.protocol.BranchXid;
import io.epona.protocol.report.ConsumerRow;
import io.epona.protocol.report.ReportType;
import io.epona.testing.Extended;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import jakarta.jms.XASession;
import java.util.ArrayList;
import java.util.List;
import javax.transaction.xa.XAResource;
import org.junit.jupiter.api.Test;

/** What a move and the status report while the move waits. */
@Extended
class ShardMoveProgressTest extends ShardedJmsTest {
    private static final EponaQueue ORDERS = new EponaQueue("orders");
    private static final String IN_FLIGHT =
            "shard=0 handover destination=queue://orders reason=\"a message is in flight\"";
    private static final int COUNT = 1_200;

    private final List<String> lines = new ArrayList<>();
    private final MoveOptions recorded = new MoveOptions(IMPATIENT.timeout(), false, lines::add);

    /** Sends messages of as many groups, in one transaction. */
    private void fill(EponaQueue queue, int count) throws JMSException {
        Session session = connect(uri(0)).createSession(Session.SESSION_TRANSACTED);
        for (int i = 0; i < count; i++) {
            send(session, queue, "g" + i, "m");
        }
        session.commit();
    }

    /** Receives messages without committing them, on a connection with this client id. */
    private void hold(String clientId, int count) throws JMSException {
        Session session =
                connect(uri(0) + "?prefetchMessages=0&clientId=" + clientId).createSession(Session.SESSION_TRANSACTED);
        receive(session.createConsumer(ORDERS), count);
    }

    private String connectionOf(String clientId) throws JMSException {
        List<ConsumerRow> consumers = new ArrayList<>();
        admin.shards().forEachRow(0, ReportType.CONSUMERS.name(), "", ReportType.CONSUMERS.reading(consumers::add));
        return consumers.stream()
                .filter(row -> row.clientId().equals(clientId))
                .findFirst()
                .orElseThrow()
                .connection();
    }

    /** Repeats a move until a message in flight stops it, and returns the blockers of the status. */
    private List<String> moveUntilBlocked(Integer... targets) throws Exception {
        await(
                () -> {
                    assertThrows(
                            JMSException.class,
                            () -> admin.shards().move("queue://orders", List.of(targets), false, recorded));
                    lines.add(String.join("\n", admin.shards().status().blockers()));
                    return lines.getLast().contains(IN_FLIGHT);
                },
                "move waits for a message in flight");
        return List.of(lines.removeLast().split("\n"));
    }

    @Test
    void shouldNameOnlyTheConsumerThatTheMoveWaitsForAndCountWhatIsLeft() throws Exception {
        fill(new EponaQueue("unrelated"), 50);
        fill(ORDERS, COUNT);
        hold("earlier", 600);
        hold("later", 1);

        List<String> blockers = moveUntilBlocked(1);

        String consumer = "consumer destination=queue://orders connection=" + connectionOf("later");
        assertEquals(4, blockers.size(), blockers::toString);
        assertEquals("shard=0 backlog destination=queue://orders messages=601 delayed=0 consumers=2", blockers.get(0));
        assertEquals(List.of("shard=0 handover estimatedLeft=601", IN_FLIGHT), blockers.subList(1, 3));
        assertTrue(blockers.get(3).startsWith("shard=0 " + consumer + " address="), blockers::toString);
        await(
                () -> assertThrows(JMSException.class, () -> admin.shards().resume(IMPATIENT))
                        .getMessage()
                        .contains(consumer),
                "command names the consumer");
    }

    @Test
    void shouldLeaveTheKeysThatStayOutOfTheEstimate() throws Exception {
        admin.shards().add(uri(2), BOUNDED);
        fill(ORDERS, COUNT);
        hold("all", COUNT);

        String estimate = moveUntilBlocked(0, 1, 2).get(1);

        // Each sweep has passed the few last messages that are not for its target.
        long left = Long.parseLong(estimate.replace("shard=0 handover estimatedLeft=", ""));
        assertEquals(COUNT * 2 / 3.0, left, COUNT / 20.0);
    }

    @Test
    void shouldNameTheBranchThatHasAMessage() throws Exception {
        fill(ORDERS, 1);
        BranchXid xid = xid("branch");
        XASession session = connect(uri(0)).createXASession();
        session.getXAResource().start(xid, XAResource.TMNOFLAGS);
        receive(session.createConsumer(ORDERS), 1);
        session.getXAResource().end(xid, XAResource.TMSUCCESS);
        session.getXAResource().prepare(xid);

        List<String> blockers = moveUntilBlocked(1);

        assertTrue(blockers.contains("shard=0 branch destination=queue://orders xid=" + xid), blockers::toString);
        session.getXAResource().commit(xid, false);
    }

    @Test
    void shouldSayThatAnotherMoveOrADrainHasNotStarted() throws Exception {
        fill(ORDERS, 1);
        hold("slow", 1);
        moveUntilBlocked(1);
        moveUntilBlocked(1);
        assertEquals(List.of(), notices(), "a repetition is no other move");

        assertThrows(JMSException.class, () -> admin.shards().move("queue://orders", List.of(0, 1), false, recorded));
        assertThrows(JMSException.class, () -> admin.shards().drain(1, recorded));

        String earlier = " has not started, an earlier move must end first: destinations=queue://orders shards=[1]";
        String repeat = " has not started, and starts only if you repeat the command";
        assertEquals(
                List.of("this move" + earlier, "this move" + repeat, "this drain" + earlier, "this drain" + repeat),
                notices());
    }

    @Test
    void shouldSayThatACancellationFirstFinishesAnAssignedMove() throws Exception {
        fill(ORDERS, 1);
        hold("slow", 1);
        moveUntilBlocked(1);

        for (int attempt = 0; attempt < 2; attempt++) {
            lines.clear();
            assertThrows(JMSException.class, () -> admin.shards().cancel(recorded));
            assertTrue(lines.getFirst().endsWith("finishes it and then moves back to shards [0]"), lines::toString);
        }
    }

    private List<String> notices() {
        return lines.stream().filter(line -> line.contains("has not started")).toList();
    }
}
