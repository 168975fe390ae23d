package io.epona.system.simulation.site;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaRuntime;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.SimulatedRuntimes;
import io.epona.jms.admin.SimulatedAdmins;
import io.epona.jms.link.Credentials;
import io.epona.protocol.BranchXid;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.NetworkPath;
import io.epona.system.simulation.world.SimulatedBroker;
import io.epona.system.simulation.world.SimulatedClientPlatform;
import io.epona.system.simulation.world.VirtualScheduler;
import io.epona.testing.Seeds;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSRuntimeException;
import jakarta.jms.TransactionRolledBackRuntimeException;
import jakarta.jms.XAJMSContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One consumer's commit or rollback is not durable yet, and a crash may undo it, while a second one competes. */
class LostSettlementSimulationTest {
    private static final int PORT = 7667;
    private static final String URI = SiteWorld.address(PORT) + "?resumeTimeoutMs=0&requestTimeoutMs=0";
    private static final long STALL_NS = VirtualScheduler.ms(3_000);

    private final SiteWorld world = new SiteWorld(Seeds.any());
    /** The event loop would write to a faster disk itself, and so not go on while that stalls. */
    private final SimulatedBroker broker = world.newBroker(PORT, false, VirtualScheduler.ms(2));

    private final Client first = new Client(100);

    /** After a restart, its claim arrives between that of the first and the repeated rollback. */
    private final Client second = new Client(120);

    private final class Client {
        final NetworkPath path;
        JMSContext context;
        JMSConsumer consumer;

        Client(int latencyMs) {
            path = new NetworkPath(
                    world.scheduler, VirtualScheduler.ms(latencyMs), 64 * 1024, NetworkPath.FAST_BYTES_PER_S);
        }

        EponaRuntime runtime() {
            return SimulatedRuntimes.on(new SimulatedClientPlatform(world.process, world.network, path));
        }

        void open(JMSContext newContext) {
            context = newContext;
            consumer = context.createConsumer(context.createQueue("q"));
        }

        void open(int mode) {
            open(new EponaConnectionFactory(URI).with(runtime()).createContext(mode));
        }

        void sendInGroup(String body) {
            context.createProducer().setProperty("JMSXGroupID", "g").send(context.createQueue("q"), body);
        }

        String receive() {
            return consumer.receiveBody(String.class);
        }
    }

    @BeforeEach
    void start() {
        broker.start();
        world.await("broker serves", broker::isServing);
    }

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    void shouldLeaveARolledBackMessageToTheConsumerThatHasReceivedItSince() {
        world.run(() -> {
            first.open(JMSContext.SESSION_TRANSACTED);
            first.sendInGroup("m");
            first.context.commit();
            first.receive();
        });

        assertSecondKeepsMessage(() -> first.context.rollback());
    }

    @Test
    void shouldLeaveTheMessageOfARolledBackBranchToTheConsumerThatHasReceivedItSince() {
        Xid xid = BranchXid.of(1, new byte[] {1}, new byte[] {1});
        List<XAResource> resource = new ArrayList<>();
        world.run(() -> {
            XAJMSContext context =
                    new EponaXAConnectionFactory(URI).with(first.runtime()).createXAContext();
            first.open(context);
            first.sendInGroup("m");
            resource.add(context.getXAResource());
            resource.getFirst().start(xid, XAResource.TMNOFLAGS);
            first.receive();
            resource.getFirst().end(xid, XAResource.TMSUCCESS);
            first.consumer.close();
        });

        assertSecondKeepsMessage(() -> resource.getFirst().rollback(xid));
    }

    @Test
    void shouldLeaveTheMessageOfARejectedCommitToTheConsumerThatHasReceivedItSince() {
        world.run(() -> {
            first.open(JMSContext.SESSION_TRANSACTED);
            first.sendInGroup("m");
            first.context.commit();
            first.receive();
            first.context.createProducer().send(first.context.createQueue("full"), "late");
            SimulatedAdmins.connect(URI, Credentials.ANONYMOUS, world.newPlatform(1))
                    .setQueueProperties("full", true, Map.of("maxMessages", "1", "atLimit", "refuse"));
            JMSContext other =
                    new EponaConnectionFactory(URI).with(first.runtime()).createContext();
            other.createProducer().send(other.createQueue("full"), "early");
        });

        assertSecondKeepsMessage(() -> assertThrows(JMSRuntimeException.class, first.context::commit));
    }

    private void assertSecondKeepsMessage(Coroutine.Body rollBack) {
        world.run(() -> second.open(JMSContext.SESSION_TRANSACTED));
        Coroutine receive = world.start("second", second::receive);
        world.pass(1_000);

        broker.setWriterDelay(STALL_NS);
        Coroutine rollback = world.start("first", rollBack);
        world.join(receive);
        assertFalse(rollback.isOver());
        crash();

        world.run(() -> second.context.commit());
        world.join(rollback);
        world.run(() -> assertNull(second.consumer.receive(1_000)));
    }

    @Test
    void shouldNotMoveAGroupBeforeItsOwnersCommitIsDurable() {
        world.run(() -> {
            first.open(JMSContext.SESSION_TRANSACTED);
            first.sendInGroup("1");
            first.sendInGroup("2");
            first.context.commit();
            assertEquals("1", first.receive());
            first.consumer.close();
            second.open(JMSContext.SESSION_TRANSACTED);
        });
        List<String> received = new ArrayList<>();
        Coroutine receive = world.start("second", () -> {
            received.add(second.receive());
            received.add(second.receive());
            second.context.commit();
        });
        world.pass(1_000);

        broker.stallDisk(STALL_NS);
        Coroutine commit = world.start(
                "first", () -> assertThrows(TransactionRolledBackRuntimeException.class, first.context::commit));
        world.pass(500);
        first.path.partition(VirtualScheduler.ms(2 * SiteWorld.GRACE_MS));
        crash();

        world.join(receive);
        assertEquals(List.of("1", "2"), received);
        world.join(commit);
    }

    @Test
    void shouldKeepTheOrderOfAnExclusiveQueueWhileAGroupsAcknowledgementIsNotDurable() {
        world.run(() -> {
            SimulatedAdmins.connect(URI, Credentials.ANONYMOUS, world.newPlatform(1))
                    .setQueueProperties("q", true, Map.of("exclusive", "true"));
            first.open(JMSContext.SESSION_TRANSACTED);
            first.sendInGroup("1");
            first.sendInGroup("2");
            first.context.createProducer().send(first.context.createQueue("q"), "3");
            first.context.commit();
            assertEquals("1", first.receive());
            second.open(JMSContext.AUTO_ACKNOWLEDGE);
            first.consumer.close();
        });
        List<String> received = new ArrayList<>();
        Coroutine receive = world.start("second", () -> {
            received.add(second.receive());
            received.add(second.receive());
        });
        world.pass(1_000);

        broker.stallDisk(STALL_NS);
        world.run(() -> first.context.commit());

        world.join(receive);
        assertEquals(List.of("2", "3"), received);
    }

    @Test
    void shouldLetAPollWaitForAGroupWhoseAcknowledgementIsNotDurable() {
        world.run(() -> {
            openBothWithTwoMessages();
            assertEquals("1", first.receive());
            first.consumer.close();

            assertEquals("2", second.consumer.receiveBodyNoWait(String.class));
        });
    }

    @Test
    void shouldMarkARedeliveryAsFirstInItsGroupWhileAnAcknowledgementIsNotDurable() {
        List<Boolean> firstInGroup = new ArrayList<>();
        world.run(() -> {
            openBothWithTwoMessages();
            second.consumer.close();
            second.context.createConsumer(second.context.createQueue("q"), "absent = 1");
            first.consumer.setMessageListener(message -> {
                firstInGroup.add(assertDoesNotThrow(() -> message.propertyExists("JMS_Epona_FirstInGroup")));
                if (firstInGroup.size() == 2) {
                    first.context.recover();
                }
            });
        });

        world.await("message is redelivered", () -> firstInGroup.size() == 3);
        assertEquals(List.of(true, false, true), firstInGroup);
    }

    /** The first consumer has prefetched both messages, and the disk is slow. */
    private void openBothWithTwoMessages() {
        first.open(JMSContext.AUTO_ACKNOWLEDGE);
        first.sendInGroup("1");
        first.sendInGroup("2");
        second.open(JMSContext.AUTO_ACKNOWLEDGE);
        Coroutine.delay(STALL_NS);
        broker.setWriterDelay(STALL_NS);
    }

    private void crash() {
        broker.stop(SimulatedBroker.Stop.KILL);
        broker.start();
        world.await("broker serves", broker::isServing);
    }
}
