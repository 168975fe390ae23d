package io.epona.cluster.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.cluster.log.RaftVoteFile;
import io.epona.cluster.simulation.SimulatedDisk;
import io.epona.consensus.Correction;
import io.epona.testing.Extended;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Nodes of another cluster have the addresses of members that are down. A resync or an exit fails a trial. */
@Extended
class StrangerSimulationTest {
    private static final long WATCH_NS = TimeUnit.SECONDS.toNanos(8);

    @Test
    void shouldKeepTheLeaderBesideAStrangerInALaterTerm() throws Exception {
        run(cluster -> {
            SimulatedNode leader = cluster.leader();
            long term = leader.status().term();
            SimulatedNode down = cluster.nodes().get(2);
            down.shutDown();
            RaftVoteFile.raise(down.disk.directory(), term + 10);
            cluster.network().estrange(down.id);

            down.start();

            assertFalse(cluster.run(WATCH_NS, () -> !leader.isServing()));
            assertTrue(down.isUp());
            assertEquals(term, leader.status().term());
            return cluster.awaitService(() -> {});
        });
    }

    @Test
    void shouldKeepItsDataAndRejoinAfterARestartAmongTwoStrangers() throws Exception {
        run(cluster -> {
            cluster.network().estrange(1);
            cluster.network().estrange(2);
            cluster.run(WATCH_NS, () -> false);
            cluster.nodes().getFirst().shutDown();
            cluster.startAll();
            cluster.run(WATCH_NS, () -> false);

            cluster.network().heal();

            return cluster.awaitRecovery(() -> {});
        });
    }

    @Test
    void shouldResyncAnEmptyNodeOnlyFromItsOwnCluster() throws Exception {
        run(cluster -> {
            cluster.nodes().get(1).loseData(SimulatedDisk::erase);
            cluster.network().estrange(2);
            cluster.run(WATCH_NS, cluster.nodes().get(1)::isDown);
            cluster.startAll();
            cluster.run(WATCH_NS, () -> false);

            cluster.network().heal();

            return cluster.awaitRecovery(() -> {});
        });
    }

    private static void run(RaftSimulation.Scenario scenario) throws Exception {
        new RaftSimulation(2, EnumSet.allOf(Correction.class)).run(3, 1_000, cluster -> {
            cluster.monitor((_, _) -> {});
            cluster.preferLeaders(Set.of(0));
            cluster.awaitRecovery(cluster::startAll);
            return scenario.run(cluster);
        });
    }
}
