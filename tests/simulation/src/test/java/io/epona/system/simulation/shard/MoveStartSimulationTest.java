package io.epona.system.simulation.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MoveOptions;
import io.epona.jms.admin.ShardStatus;
import io.epona.jms.admin.Shards;
import io.epona.jms.destination.EponaQueue;
import io.epona.system.simulation.SimulatedShards;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.VirtualScheduler;
import io.epona.testing.Extended;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The checks and the wait that precede a move. */
@Extended
class MoveStartSimulationTest {
    private static final String RULE = "queue://orders";
    private static final Queue ORDERS = new EponaQueue("orders");
    private static final int MIB = 1024 * 1024;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldContinueAMoveThatHasTimedOutBehindAnOpenTransaction(boolean hasSupervisors) {
        MoveOptions impatient = new MoveOptions(Duration.ofSeconds(1), false, _ -> {});
        try (SimulatedShards shards = new SimulatedShards(hasSupervisors)) {
            shards.run(admin -> {
                MessageConsumer consumer = shards.connect().createSession().createConsumer(ORDERS);
                Session open = shards.connect().createSession(Session.SESSION_TRANSACTED);
                open.createProducer(ORDERS).send(open.createMessage());
                assertThrows(JMSException.class, () -> admin.shards().move(RULE, List.of(1), false, impatient));

                open.commit();
                assertNotNull(consumer.receive(1_000));
                if (hasSupervisors) {
                    Coroutine.delay(VirtualScheduler.ms(7_000));
                } else {
                    admin.shards().resume(MoveOptions.DEFAULT);
                }

                assertEquals(
                        List.of(new ShardStatus.Rule(RULE, List.of(1), false, "")),
                        admin.shards().status().rules());
            });
        }
    }

    @Test
    void shouldWarnOfATargetWhoseDiskIsSmallerThanItsShareOfTheBacklog() {
        try (SimulatedShards shards = new SimulatedShards(false)) {
            shards.run(admin -> {
                shards.broker(1).setDiskSize(4 * MIB);
                Session session = shards.connect().createSession();
                for (int i = 0; i < 16; i++) {
                    session.createProducer(ORDERS).send(session.createTextMessage("x".repeat(MIB / 4)));
                }
                Coroutine.delay(VirtualScheduler.ms(3_000));

                assertLinesMatch(List.of("target has no room on its disk.*shard=1 .*"), warnings(admin, 1));
                assertEquals(List.of(), warnings(admin, 0, 1, 2));
                assertEquals(List.of(), warnings(admin, 2));
            });
        }
    }

    @Test
    void shouldWarnOfAConsumerThatDoesNotAcknowledge() {
        try (SimulatedShards shards = new SimulatedShards(false)) {
            shards.run(admin -> {
                Session session = shards.connect().createSession(Session.CLIENT_ACKNOWLEDGE);
                session.createProducer(ORDERS).send(session.createMessage());
                Message received = session.createConsumer(ORDERS).receive(1_000);
                assertEquals(List.of(), warnings(admin, 1));

                Coroutine.delay(VirtualScheduler.ms(35_000));

                assertLinesMatch(List.of("consumer is not acknowledging.*orders.*connection=.*"), warnings(admin, 1));
                Shards.CheckResult other = admin.shards().checkMove("queue://other", List.of(1), false);
                assertEquals(List.of(), other.warnings());
                received.acknowledge();
                assertEquals(List.of(), warnings(admin, 1));
            });
        }
    }

    private static List<String> warnings(EponaAdmin admin, Integer... to) throws JMSException {
        return admin.shards().checkMove(RULE, List.of(to), false).warnings();
    }
}
