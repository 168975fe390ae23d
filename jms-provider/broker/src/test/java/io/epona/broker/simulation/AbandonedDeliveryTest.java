package io.epona.broker.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.protocol.wire.BranchEnd;
import io.epona.protocol.wire.BranchVerb;
import io.epona.testing.driver.BrokerSetup;
import io.epona.testing.driver.ModelConsumerSpec;
import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelMessage;
import io.epona.testing.driver.ModelMessageProperties;
import io.epona.testing.driver.ModelSelector;
import io.epona.testing.driver.ModelSessionId;
import io.epona.testing.driver.ModelTestFeature;
import io.epona.testing.driver.ObservedDelivery;
import io.epona.testing.driver.SeededTestMessageBody;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Workers that complete some jobs and are then killed. */
class AbandonedDeliveryTest {
    private static final ModelDestinationName JOBS = ModelDestinationName.queue("jobs");
    private static final ModelDestinationName DEAD = ModelDestinationName.queue("dead");
    private static final int GATEWAY = 0;
    private static final int JMS = 1;
    private static final int PRODUCER = 2;
    private static final int MAX_DELIVERIES = 3;
    private static final int URGENT = 9;
    private static final int NORMAL = 4;

    private final BrokerSimulation simulation =
            new BrokerSimulation(new BrokerSetup(1, Set.of(ModelTestFeature.GATEWAYS), Map.of()), new WireCoverage());
    private final WireClients clients = new WireClients(simulation);
    private final WireAdmin admin = new WireAdmin(simulation);
    private int lastNumber;

    @BeforeEach
    void createQueues() {
        admin.create(JOBS);
        admin.create(DEAD);
        Map<String, String> policy = Map.of("maxDeliveries", "" + MAX_DELIVERIES, "deadLetterQueue", DEAD.name());
        assertTrue(admin.setProperties(JOBS, policy).isAccepted());
    }

    @Test
    void shouldCompleteAllJobsInOrderWhateverNumberEachIncarnationTakes() {
        List<String> sent = send(NORMAL, 30);

        List<String> done = new ArrayList<>();
        for (int incarnation = 0; incarnation < 15; incarnation++) {
            int count = 1 + incarnation % 3;
            run(GATEWAY, count).stream().limit(count).forEach(job -> done.add(job.id()));
        }

        assertEquals(sent, done);
    }

    @Test
    void shouldKeepAJobThatIsAlwaysNextForAWorkerThatTakesOne() {
        send(NORMAL, 1);

        for (int incarnation = 0; incarnation < 20; incarnation++) {
            send(URGENT, 1);
            assertEquals(incarnation == 0 ? 1 : 2, run(GATEWAY, 1).get(1).count());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {GATEWAY, JMS})
    void shouldDeadLetterAPoisonMessageOnTimeIfTheNextWorkersBeginWithIt(int worker) {
        send(NORMAL, 4);
        run(worker, 2);

        for (int delivery = 2; delivery <= MAX_DELIVERIES; delivery++) {
            assertEquals(0, deadCount());
            assertEquals(delivery, run(worker, 0).getFirst().count());
        }

        assertEquals(1, deadCount());
    }

    @Test
    void shouldDeadLetterAPoisonMessageLaterIfItOnlyMeetsBusyWorkers() {
        send(NORMAL, 1);

        for (int delivery = 1; delivery <= MAX_DELIVERIES + 5; delivery++) {
            assertEquals(0, deadCount());
            simulation.setClock(simulation.nowMs() + 60_000);
            send(URGENT, 2);
            assertEquals(delivery, run(GATEWAY, 2).get(2).count());
        }

        assertEquals(1, deadCount());
    }

    @Test
    void shouldKeepAJobThatIsPassedAlongAFleetThatShutsDown() {
        String job = send(NORMAL, 1).getFirst();

        for (int incarnation = 0; incarnation < 20; incarnation++) {
            send(URGENT, 2);
            run(GATEWAY, 2);
        }

        simulation.setClock(simulation.nowMs() + 60_000);
        List<ObservedDelivery> left = run(GATEWAY, 0);
        assertFalse(left.isEmpty());
        assertEquals(job, left.getFirst().id());
    }

    @Test
    void shouldCountEveryLossOfAJmsWorkerAgainstItsOldestDeliveryOnly() {
        String behind = send(NORMAL, 2).get(1);

        for (int delivery = 1; delivery <= MAX_DELIVERIES; delivery++) {
            send(URGENT, 2);
            assertEquals(delivery, run(JMS, 2).get(2).count());
        }

        assertEquals(1, deadCount());
        ObservedDelivery left = run(JMS, 0).get(0);
        assertEquals(behind, left.id());
        assertEquals(2, left.count());
        for (int failures = 1; failures < MAX_DELIVERIES; failures++) {
            assertEquals(1, deadCount());
            assertEquals(2 + failures, run(JMS, 0).get(0).count());
        }
        assertEquals(2, deadCount());
    }

    @Test
    void shouldKeepASuspectedJobInOrderBelowTheLimit() {
        assertTrue(admin.setProperties(JOBS, Map.of("maxDeliveries", "10")).isAccepted());
        String job = send(NORMAL, 2).get(0);

        for (int delivery = 1; delivery <= 10; delivery++) {
            send(URGENT, 2);
            assertEquals(job, run(GATEWAY, 2).get(2).id());
        }
    }

    @Test
    void shouldResumeAfterAnIsolationWhileTheEndedBranchHoldsItsGroup() {
        List<String> group = send(NORMAL, 2, new ModelMessageProperties("g", null, "", null));
        run(JMS, 0);
        run(JMS, 0);
        List<String> ungrouped = send(NORMAL, 1);
        ModelSessionId id = new ModelSessionId(JMS, ModelSessionId.Mode.XA);
        List<ObservedDelivery> isolated = prefetch(id);
        assertEquals(group.subList(0, 1), idsOf(isolated));
        WireSession session = clients.session(id);

        session.endBranch(isolated, BranchEnd.SUCCESS);
        assertEquals(ungrouped, idsOf(clients.takeDeliveries()));

        session.complete(session.branch(), BranchVerb.COMMIT_ONE_PHASE);
        assertEquals(group.subList(1, 2), idsOf(clients.takeDeliveries()));
    }

    private static List<String> idsOf(List<ObservedDelivery> deliveries) {
        return deliveries.stream().map(ObservedDelivery::id).toList();
    }

    private List<ObservedDelivery> prefetch(ModelSessionId session) {
        int consumer = ++lastNumber;
        clients.open(new ModelConsumerSpec(
                consumer, session, JOBS, ModelSelector.ALL, ModelConsumerSpec.Kind.PLAIN, "", false, 0, 0));
        clients.grant(consumer, 100);
        return clients.takeDeliveries();
    }

    /** Prefetches all that is ready, completes the first jobs, and returns all deliveries. */
    private List<ObservedDelivery> run(int worker, int completed) {
        List<ObservedDelivery> received = prefetch(session(worker));
        if (completed > 0) {
            assertTrue(clients.commit(session(worker), received.subList(0, completed))
                    .isAccepted());
        }
        simulation.loseClient(worker);
        return received;
    }

    private List<String> send(int priority, int count) {
        return send(priority, count, ModelMessageProperties.NONE);
    }

    private List<String> send(int priority, int count, ModelMessageProperties properties) {
        List<ModelMessage> jobs = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            SeededTestMessageBody body = new SeededTestMessageBody(1, 10);
            jobs.add(new ModelMessage("m" + ++lastNumber, JOBS, true, priority, 0, 0, properties, body));
        }
        clients.send(session(PRODUCER), jobs);
        return jobs.stream().map(ModelMessage::id).toList();
    }

    private long deadCount() {
        return admin.destinations().get(DEAD).messages();
    }

    private static ModelSessionId session(int client) {
        return new ModelSessionId(client, ModelSessionId.Mode.INDIVIDUAL_ACKNOWLEDGE);
    }
}
