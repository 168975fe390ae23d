package io.epona.system.simulation.idiom;

import static io.epona.system.simulation.DeliveryFixture.describe;
import static io.epona.system.simulation.DeliveryFixture.drain;
import static io.epona.system.simulation.DeliveryFixture.pass;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.users.Users;
import io.epona.protocol.BranchXid;
import io.epona.system.simulation.world.SimulatedBroker;
import io.epona.testing.Extended;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.XASession;
import java.util.List;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A restart loses a branch that has ended and is not prepared, but not the fact that its messages were delivered. */
@Extended
class EndedBranchRestartTest {
    private static final int ROUND_TRIP_MS = 100;
    private static final int TIMEOUT_S = 60;
    private static final Xid XID = BranchXid.of(1, new byte[] {1}, new byte[] {1});

    private final IdiomWorld world = new IdiomWorld(ROUND_TRIP_MS, Users.none());
    private XAResource resource;
    private MessageConsumer consumer;
    private Queue queue;

    @AfterEach
    void close() {
        world.close();
    }

    private void receiveAndEnd(boolean closes) throws JMSException, XAException {
        XASession session = world.xaConnection().createXASession();
        resource = session.getXAResource();
        queue = world.queue("q", 2);
        resource.setTransactionTimeout(TIMEOUT_S);
        resource.start(XID, XAResource.TMNOFLAGS);
        consumer = session.createConsumer(queue);
        consumer.receive();
        if (closes) {
            consumer.close();
        }
        resource.end(XID, XAResource.TMSUCCESS);
        // The scan flushes the early end, and outlasts its response.
        resource.recover(XAResource.TMSTARTRSCAN);
    }

    private void killForASecond() {
        world.broker().stop(SimulatedBroker.Stop.KILL);
        world.after(1_000, world.broker()::start);
    }

    private void assertQueueHas(String... expected) throws JMSException {
        pass(5_000);
        consumer.close();
        assertEquals(List.of(expected), drain(world.neighbour().createConsumer(queue)));
    }

    /** A queue whose last consumer is gone before the resume is complete may be marked as a whole. */
    private void assertRolledBack(boolean isClosed) throws JMSException {
        if (isClosed) {
            pass(5_000);
            assertEquals("0#2", describe(world.neighbour().createConsumer(queue).receive()));
        } else {
            assertQueueHas("0#2", "1#1");
        }
    }

    /** The broker dies before the call, before the request arrives, or before the response does. */
    @ParameterizedTest
    @CsvSource({"false,0", "true,0", "false,120", "true,120", "false,170", "true,170"})
    void shouldMarkTheMessageOfABranchThatIsRolledBack(boolean closes, int killMs) {
        world.run(() -> {
            receiveAndEnd(closes);
            world.after(killMs, this::killForASecond);
            pass(ROUND_TRIP_MS);
            resource.rollback(XID);
            assertRolledBack(closes);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldMarkTheMessageIfAnotherConnectionRollsBack(boolean closes) {
        world.run(() -> {
            XAResource other = world.xaConnection().createXASession().getXAResource();
            receiveAndEnd(closes);
            killForASecond();
            pass(ROUND_TRIP_MS);
            try {
                other.rollback(XID);
            } catch (XAException e) {
                // It has reconnected before the branch's own client, which then replays the branch.
                assertEquals(XAException.XAER_NOTA, e.errorCode);
                pass(TIMEOUT_S * 1_000L);
            }
            assertRolledBack(closes);
        });
    }

    @Test
    void shouldMarkNothingIfTheBranchOfAClosedConsumerCommitsDuringTheOutage() {
        world.run(() -> {
            receiveAndEnd(true);
            killForASecond();
            resource.commit(XID, true);
            assertQueueHas("1#1");
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepTheMessageOfAClosedConsumerForItsCommit(boolean isPrepared) {
        world.run(() -> {
            receiveAndEnd(true);
            if (isPrepared) {
                resource.prepare(XID);
                pass(2_000);
            }
            world.broker().stop(SimulatedBroker.Stop.KILL);
            world.broker().start();
            assertEquals("1#1", describe(world.neighbour().createConsumer(queue).receive()));
            resource.commit(XID, !isPrepared);
            assertQueueHas();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRestartAfterTheDeletionOfTheQueue(boolean rollsBack) {
        world.run(() -> {
            receiveAndEnd(true);
            world.admin().deleteQueue("q", true);
            if (rollsBack) {
                resource.rollback(XID);
            }
            world.broker().stop(SimulatedBroker.Stop.GRACEFUL);
            world.broker().start();
            world.queue("q", 1);
            assertQueueHas("0#1");
        });
    }
}
