package io.epona.system.simulation.site;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.protocol.BranchXid;
import io.epona.system.simulation.world.SimulatedBroker;
import io.epona.testing.Seeds;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients act between the marks of two shards. Times are virtual. */
class CutSimulationTest {
    /** Less than the supervisor's round trip, and more than an fsync. */
    private static final int UNDELAYED_MS = 20;

    private final SiteWorld world = new SiteWorld(Seeds.fixed(1));
    private final ShardedSites sites = new ShardedSites(world);
    private XAConnection connection;
    private Session session;

    @BeforeEach
    void connect() {
        world.run(() -> {
            connection = CrossShardLoad.connect(world.newPlatform(1));
            connection.start();
            session = connection.createSession(Session.CLIENT_ACKNOWLEDGE);
            send(CrossShardLoad.FIRST);
            session.createConsumer(session.createQueue(CrossShardLoad.FIRST))
                    .receive()
                    .acknowledge();
        });
        world.pass(10_000);
    }

    @AfterEach
    void stop() {
        world.close();
    }

    private void send(String queue) throws JMSException {
        session.createProducer(session.createQueue(queue)).send(session.createMessage());
    }

    /**
     * Shard 0 is idle, so its next mark is that of the cut which a send to shard 1 causes. The supervisor has yet to
     * reach shard 1.
     */
    private long awaitFirstMark() {
        long sequence = sites.primary(0).status().mark().sequence();
        world.run(() -> send(CrossShardLoad.SECOND));
        world.await("cut begins", () -> sites.primary(0).status().mark().sequence() > sequence);
        return sequence + 1;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotDelayASend(boolean doesOtherShardFail) {
        awaitFirstMark();
        if (doesOtherShardFail) {
            sites.primary(1).broker().stop(SimulatedBroker.Stop.POWER_LOSS);
        }
        long startMs = world.scheduler.nowMs();
        world.run(() -> send(CrossShardLoad.FIRST));
        long tookMs = world.scheduler.nowMs() - startMs;

        assertTrue(tookMs < UNDELAYED_MS, "tookMs=" + tookMs);
    }

    @Test
    void shouldNotKeepAnAcknowledgementWithoutTheSendBeforeIt() {
        long sequence = awaitFirstMark();
        world.run(() -> {
            Message input = session.createConsumer(session.createQueue(CrossShardLoad.SECOND))
                    .receive();
            send(CrossShardLoad.FIRST);
            input.acknowledge();
            connection.close();
        });
        promoteAt(sequence);

        world.run(() -> {
            Session promoted = CrossShardLoad.connect(world.newPlatform(1)).createSession();
            assertFalse(hasMessage(promoted, CrossShardLoad.FIRST), "the output follows the cut");
            assertTrue(hasMessage(promoted, CrossShardLoad.SECOND), "the input is lost as well");
        });
    }

    @Test
    void shouldNotCommitABranchBeforeTheCutIfAnotherProcessHasPreparedAfterIt() {
        BranchXid first = BranchXid.of(1, new byte[] {1}, new byte[] {1});
        BranchXid second = BranchXid.of(1, new byte[] {1}, new byte[] {2});
        List<XAResource> resources = new ArrayList<>();
        world.run(() -> {
            resources.add(sendInNewProcess(first, CrossShardLoad.FIRST));
            resources.add(sendInNewProcess(second, CrossShardLoad.SECOND));
            resources.get(1).prepare(second);
        });
        world.pass(5_000);
        long sequence = awaitFirstMark();

        world.run(() -> {
            resources.get(0).prepare(first);
            resources.get(1).commit(second, false);
        });
        promoteAt(sequence);

        world.run(() -> {
            XAResource promoted = CrossShardLoad.connect(world.newPlatform(1))
                    .createXASession()
                    .getXAResource();
            assertEquals(
                    List.of(second),
                    Stream.of(promoted.recover(XAResource.TMSTARTRSCAN))
                            .map(BranchXid::of)
                            .toList());
        });
    }

    private XAResource sendInNewProcess(BranchXid xid, String queue) throws JMSException, XAException {
        XASession branch = CrossShardLoad.connect(world.newPlatform(1)).createXASession();
        branch.getXAResource().start(xid, XAResource.TMNOFLAGS);
        branch.createProducer(branch.createQueue(queue)).send(branch.createMessage());
        branch.getXAResource().end(xid, XAResource.TMSUCCESS);
        return branch.getXAResource();
    }

    private void promoteAt(long sequence) {
        long id = sites.primary(0).status().state().deploymentId();
        world.await(
                "cut is released", () -> sites.standby(0).status().shard().cut().sequenceOf(id) == sequence);
        sites.separate();
        sites.loseActiveSite();
        world.pass(4_000);
        sites.finish(List.of(0, 1), commands -> commands.promotion().run(false));
    }

    private static boolean hasMessage(Session session, String queue) throws JMSException {
        return session.createBrowser(session.createQueue(queue))
                .getEnumeration()
                .hasMoreElements();
    }
}
