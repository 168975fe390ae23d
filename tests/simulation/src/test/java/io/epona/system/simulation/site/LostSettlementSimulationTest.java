package io.epona.system.simulation.site;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.SimulatedRuntimes;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.NetworkPath;
import io.epona.system.simulation.world.SimulatedBroker;
import io.epona.system.simulation.world.SimulatedClientPlatform;
import io.epona.system.simulation.world.VirtualScheduler;
import io.epona.testing.Seeds;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.TransactionRolledBackRuntimeException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A crash undoes one consumer's commit or rollback, while a second consumer waits for messages. */
class LostSettlementSimulationTest {
    private static final int PORT = 7667;
    private static final long STALL_NS = VirtualScheduler.ms(1_000);

    private final SiteWorld world = new SiteWorld(Seeds.any());
    /** The event loop would write to a faster disk itself, and so not go on while that stalls. */
    private final SimulatedBroker broker = world.newBroker(PORT, false, VirtualScheduler.ms(2));

    private final Client first = new Client();
    private final Client second = new Client();

    private final class Client {
        final NetworkPath path =
                new NetworkPath(world.scheduler, VirtualScheduler.ms(1), 64 * 1024, NetworkPath.FAST_BYTES_PER_S);
        JMSContext context;
        JMSConsumer consumer;

        void open() {
            context = new EponaConnectionFactory(SiteWorld.address(PORT) + "?resumeTimeoutMs=0&requestTimeoutMs=0")
                    .with(SimulatedRuntimes.on(new SimulatedClientPlatform(world.process, world.network, path)))
                    .createContext(JMSContext.SESSION_TRANSACTED);
            consumer = context.createConsumer(context.createQueue("q"));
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
        world.run(first::open);
    }

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    void shouldLeaveARolledBackMessageToTheConsumerThatHasReceivedItSince() {
        world.run(() -> {
            first.sendInGroup("m");
            first.context.commit();
            first.receive();
            second.open();
        });
        Coroutine receive = world.start("second", second::receive);
        world.pass(100);

        broker.stallDisk(STALL_NS);
        Coroutine rollback = world.start("first", first.context::rollback);
        world.join(receive);
        // Both clients make their claims before the first can repeat its rollback.
        broker.setWriterDelay(STALL_NS);
        crash();

        world.run(() -> second.context.commit());
        world.join(rollback);
        world.run(() -> assertNull(second.consumer.receive(1_000)));
    }

    @Test
    void shouldNotMoveAGroupBeforeItsOwnersCommitIsDurable() {
        world.run(() -> {
            first.sendInGroup("1");
            first.sendInGroup("2");
            first.context.commit();
            assertEquals("1", first.receive());
            first.consumer.close();
            second.open();
        });
        List<String> received = new ArrayList<>();
        Coroutine receive = world.start("second", () -> {
            received.add(second.receive());
            received.add(second.receive());
            second.context.commit();
        });
        world.pass(100);

        broker.stallDisk(STALL_NS);
        Coroutine commit = world.start(
                "first", () -> assertThrows(TransactionRolledBackRuntimeException.class, first.context::commit));
        world.pass(100);
        first.path.partition(VirtualScheduler.ms(2 * SiteWorld.GRACE_MS));
        crash();

        world.join(receive);
        assertEquals(List.of("1", "2"), received);
        world.join(commit);
    }

    private void crash() {
        broker.stop(SimulatedBroker.Stop.KILL);
        broker.start();
        world.await("broker serves", broker::isServing);
    }
}
