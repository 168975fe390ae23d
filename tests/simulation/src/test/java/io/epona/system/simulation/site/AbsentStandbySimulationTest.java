package io.epona.system.simulation.site;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import ch.qos.logback.classic.Level;
import io.epona.jms.EponaConnectionFactory;
import io.epona.system.simulation.SimulationLog;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.SimulatedBroker;
import io.epona.system.simulation.world.VirtualScheduler;
import io.epona.testing.Extended;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.Queue;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A primary on a small disk, which keeps its log for a standby that is down. */
@Extended
class AbsentStandbySimulationTest {
    private static final int PRIMARY = 7667;
    private static final int STANDBY = 7767;
    private static final int DISK_SIZE = 1024 * 1024;
    private static final int BODY_LENGTH = 2048;

    /** In the cluster, only a follower's disk is small. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldGiveUpTheStandbyBeforeRejectingSends(boolean isCluster) {
        try (SimulationLog log = new SimulationLog(Level.WARN, _ -> {});
                SiteWorld world = new SiteWorld(1)) {
            SiteOperator sites = new SiteOperator(world.scheduler, (_, _) -> {}, _ -> {}, true);
            SimulatedBroker primary = world.newBroker(PRIMARY, isCluster);
            SimulatedBroker standby = world.newBroker(STANDBY, false);
            primary.setDiskSize(DISK_SIZE);
            sites.add(primary, standby);
            primary.start();
            sites.startStandbys();
            sites.awaitReplication();
            standby.stop(SimulatedBroker.Stop.KILL);

            world.run(() -> {
                JMSContext context = new EponaConnectionFactory(SiteWorld.address(PRIMARY, PRIMARY + 1))
                        .with(world.newRuntime(1))
                        .createContext();
                Queue queue = context.createQueue("orders");
                JMSConsumer consumer = context.createConsumer(queue);
                for (int sent = 0; sent < DISK_SIZE; sent += BODY_LENGTH) {
                    context.createProducer().send(queue, new byte[BODY_LENGTH]);
                    assertNotNull(consumer.receive(1_000));
                    Coroutine.delay(VirtualScheduler.ms(10));
                }
            });
            assertEquals(List.of(), log.takeErrors());
        }
    }
}
