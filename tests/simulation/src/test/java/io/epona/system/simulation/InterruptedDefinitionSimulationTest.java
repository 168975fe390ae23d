package io.epona.system.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import io.epona.jms.admin.DurableSubscriptionInfo;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MoveOptions;
import io.epona.jms.admin.SimulatedAdmins;
import io.epona.jms.shard.SlowChangeCheck;
import io.epona.protocol.Durability;
import io.epona.protocol.ErrorCode;
import io.epona.system.simulation.DefinitionModel.Change;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.NetworkPath;
import io.epona.system.simulation.world.SimulatedBroker;
import io.epona.system.simulation.world.SimulatedNetwork;
import io.epona.system.simulation.world.VirtualScheduler;
import io.epona.testing.SeedTests;
import io.epona.testing.Seeds;
import io.epona.testing.production.Login;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Kills or pauses a client while it changes a definition of a partitioned destination on one shard after the other.
 * Afterwards the shards agree without anybody's help, and a subscription that still exists misses no further message.
 */
class InterruptedDefinitionSimulationTest {
    private static final int SEED_COUNT = 12;

    @TestFactory
    Stream<DynamicTest> shouldRepairWhatAnInterruptedChangeHasLeft() {
        return SeedTests.of(Seeds.soakOr(Seeds.series(2, Integer.getInteger("epona.seedCount", SEED_COUNT))), seed -> {
            try (SimulationLog log = new SimulationLog(Level.WARN, _ -> {})) {
                Trial trial = new Trial(seed);
                trial.check(trial::interruptChanges);
                assertEquals(List.of(), log.takeErrors(), "logged");
            }
        });
    }

    @Test
    void shouldRejectACreationWithAStartPositionThatTheRepairHasOvertaken() {
        try (SimulationLog log = new SimulationLog(Level.WARN, _ -> {})) {
            Trial trial = new Trial(Seeds.any());
            trial.check(trial::pauseCreations);
            assertEquals(List.of(), log.takeErrors(), "logged");
        }
    }

    private enum Operation {
        SUBSCRIBE,
        SUBSCRIBE_FROM_START,
        REDEFINE,
        DELETE_TOPIC,
        UNSUBSCRIBE,
        DELETE_BY_FORCE,
        SET_PROPERTY,
        REMOVE_PROPERTY;

        boolean isCreation() {
            return this == SUBSCRIBE || this == SUBSCRIBE_FROM_START;
        }
    }

    private static final class Trial {
        private static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(10);
        private static final long REPAIR_NS = TimeUnit.MINUTES.toNanos(1);

        /**
         * Long enough for a repair, and below the request timeout, which could end the call before it has created
         * anything.
         */
        private static final long CREATION_PAUSE_NS = SlowChangeCheck.REPAIR_DELAY_NS + TimeUnit.SECONDS.toNanos(10);

        private static final int ROUNDS = 4;
        private static final int MESSAGE_COUNT = 32;
        private static final String TOPIC = "prices";
        private static final String SELECTOR = "JMSPriority > 0";
        private static final String PROPERTY = "maxDeliveries";

        private final Random random;
        private final VirtualScheduler scheduler;
        private final Scenario scenario;
        private final SimulatedNetwork network;
        private final ClientMachine healthy;
        private final ClientMachine victim;
        private final List<SimulatedBroker> brokers = new ArrayList<>();
        private boolean hasBegun;
        private boolean isConfirmed;
        private JMSException rejection;
        private boolean hasLackedHistory;
        private int publishedCount;
        private boolean hasAllHistory = true;

        Trial(long seed) {
            random = new Random(new SplittableRandom(seed).nextLong());
            scheduler = new VirtualScheduler(random);
            Set<Feature> features =
                    random.nextInt(4) == 0 ? Set.of(Feature.SHARDS) : Set.of(Feature.SHARDS, Feature.NO_LOGINS);
            scenario = new Scenario(features, Set.of(Fault.KILL_CLIENT), Durability.FSYNC, 1_000, 500, 120_000);
            network = new SimulatedNetwork(scheduler);
            healthy = newMachine();
            victim = newMachine();
            Observer observer = new Observer(scheduler, scenario, _ -> {}, new HashSet<>());
            ShardSupervisors supervisors = new ShardSupervisors(new Workload(scenario, scheduler, observer), network);
            for (int shard = 0, count = 2 + random.nextInt(2); shard < count; shard++) {
                brokers.add(new SimulatedBroker(
                        scheduler,
                        network,
                        Scenario.port(shard),
                        scenario.drawCoreSettings(random),
                        scenario.drawJournalConfig(random),
                        400_000,
                        false));
                supervisors.installAlways(brokers.get(shard));
            }
        }

        private ClientMachine newMachine() {
            return new ClientMachine(
                    scheduler,
                    network,
                    new NetworkPath(scheduler, 2_000_000, 64 * Scenario.KIB, NetworkPath.FAST_BYTES_PER_S));
        }

        void check(Runnable steps) {
            try {
                brokers.forEach(SimulatedBroker::start);
                complete((session, admin) -> {
                    for (int shard = 1; shard < brokers.size(); shard++) {
                        admin.shards().add(scenario.address(shard), MoveOptions.DEFAULT);
                    }
                    List<Integer> slots = List.of(random.nextInt(brokers.size() - 1), brokers.size() - 1);
                    admin.shards().move("topic://" + TOPIC, slots, false, MoveOptions.DEFAULT);
                    admin.setTopicProperties(TOPIC, true, Map.of("retentionMs", "86400000"));
                    publish(session);
                });
                steps.run();
            } finally {
                scheduler.close();
            }
        }

        void interruptChanges() {
            for (int round = 0; round < ROUNDS; round++) {
                interrupt(Scenario.oneOf(random, List.of(Operation.values())), "subscription" + random.nextInt(2));
            }
        }

        /**
         * Pauses each creation later than the last, by less than a round trip, until one has ended before its pause.
         */
        void pauseCreations() {
            for (int delayMs = 0; ; delayMs += 2) {
                String name = "paused" + delayMs;
                Coroutine thread = begin(Operation.SUBSCRIBE_FROM_START, name);
                scheduler.run(VirtualScheduler.ms(delayMs));
                if (rejection != null || isConfirmed) {
                    break;
                }
                victim.process().pause(CREATION_PAUSE_NS);
                await(thread);
                complete((_, admin) -> checkHistory(name, admin));
            }
            assertTrue(isConfirmed, () -> "creation without a pause has failed: " + rejection);
            assertTrue(hasLackedHistory, "no pause has let the supervisor copy the subscription");
        }

        private void checkHistory(String name, EponaAdmin admin) throws JMSException {
            if (backlogOf(name, admin) < publishedCount) {
                hasLackedHistory = true;
                assertNotNull(rejection, "creation has succeeded without the history of a shard");
                assertEquals(ErrorCode.SHARD_UNAVAILABLE.label(), rejection.getErrorCode());
                assertTrue(rejection.getMessage().contains("seek it to its start position"), rejection::toString);
                admin.seek("", name, "start");
                assertEquals(publishedCount, backlogOf(name, admin), "history after the advised seek");
            }
        }

        /** A catch-up fills the subscription in the background. */
        private static long backlogOf(String name, EponaAdmin admin) throws JMSException {
            Coroutine.delay(VirtualScheduler.ms(2_000));
            return admin.durableSubscriptions().find("", name).backlog().messages();
        }

        private Coroutine begin(Operation operation, String name) {
            hasBegun = false;
            isConfirmed = false;
            rejection = null;
            Coroutine thread = start(victim, (session, admin) -> attempt(operation, name, session, admin));
            assertTrue(scheduler.runUntil(() -> hasBegun, TIMEOUT_NS), "change begins");
            return thread;
        }

        private void interrupt(Operation operation, String name) {
            complete((session, admin) -> {
                admin.setTopicProperties(TOPIC, true, Map.of(PROPERTY, "3", "retentionMs", "86400000"));
                subscribe(session, name).close();
                if (operation.isCreation()) {
                    session.unsubscribe(name);
                } else if (random.nextBoolean()) {
                    publish(session);
                }
            });
            scheduler.run(VirtualScheduler.ms(2_000));
            hasAllHistory &= operation != Operation.DELETE_TOPIC;
            Coroutine thread = begin(operation, name);
            scheduler.run(random.nextLong(VirtualScheduler.ms(operation.name().endsWith("PROPERTY") ? 12 : 45)));
            if (random.nextInt(3) == 0) {
                victim.process().pause(random.nextLong(REPAIR_NS));
                await(thread);
            } else {
                network.kill(victim.process(), false);
                victim.start();
            }
            scheduler.run(REPAIR_NS);
            complete((session, admin) -> checkResult(operation, name, session, admin));
        }

        private void attempt(Operation operation, String name, Session session, EponaAdmin admin) {
            hasBegun = true;
            try {
                switch (operation) {
                    case SUBSCRIBE -> subscribe(session, name).close();
                    case SUBSCRIBE_FROM_START ->
                        session.createSharedDurableConsumer(session.createTopic(TOPIC + "?from=start"), name)
                                .close();
                    case REDEFINE ->
                        session.createSharedDurableConsumer(session.createTopic(TOPIC), name, SELECTOR)
                                .close();
                    case DELETE_TOPIC -> admin.deleteTopic(TOPIC, true);
                    case UNSUBSCRIBE -> session.unsubscribe(name);
                    case DELETE_BY_FORCE -> admin.durableSubscriptions().delete("", name, true);
                    case SET_PROPERTY -> admin.setTopicProperties(TOPIC, true, Map.of(PROPERTY, "4"));
                    default -> admin.setTopicProperties(TOPIC, true, Collections.singletonMap(PROPERTY, null));
                }
                isConfirmed = true;
            } catch (JMSException e) {
                rejection = e;
            }
        }

        private void checkResult(Operation operation, String name, Session session, EponaAdmin admin)
                throws JMSException {
            assertEquals(List.of(), admin.shards().definitionDifferences(), operation.name());
            boolean isDeletion = operation == Operation.UNSUBSCRIBE
                    || operation == Operation.DELETE_BY_FORCE
                    || operation == Operation.DELETE_TOPIC;
            DurableSubscriptionInfo found = admin.durableSubscriptions().find("", name);
            if (isConfirmed || !isDeletion && !operation.isCreation()) {
                assertEquals(isDeletion, found == null, "subscription is gone after " + operation);
            }
            if (isConfirmed && operation == Operation.SET_PROPERTY) {
                assertEquals("4", admin.topic(TOPIC).properties().get(PROPERTY));
            } else if (isConfirmed && operation == Operation.REDEFINE) {
                assertEquals(SELECTOR, found.selector());
            } else if (isConfirmed && operation == Operation.SUBSCRIBE_FROM_START && hasAllHistory) {
                assertEquals(publishedCount, found.backlog().messages(), "history of all shards");
            }
            if (found != null) {
                publish(session);
                assertEquals(
                        found.backlog().messages() + MESSAGE_COUNT,
                        admin.durableSubscriptions().find("", name).backlog().messages());
            }
        }

        private static MessageConsumer subscribe(Session session, String name) throws JMSException {
            return session.createSharedDurableConsumer(session.createTopic(TOPIC), name);
        }

        private void publish(Session session) throws JMSException {
            publishedCount += MESSAGE_COUNT;
            for (int i = 0; i < MESSAGE_COUNT; i++) {
                Message message = session.createMessage();
                message.setStringProperty("JMSXGroupID", "group" + i);
                session.createProducer(session.createTopic(TOPIC)).send(message);
            }
        }

        private void complete(Change change) {
            await(start(healthy, change));
        }

        /** Nothing is closed in a finally block, which would also run when the process is killed. */
        private Coroutine start(ClientMachine machine, Change change) {
            return Coroutine.start(machine.process(), "client", () -> {
                String uri = scenario.uri(0, "");
                Connection connection = scenario.accounts()
                        .factory(uri, Login.APPLICATION)
                        .with(machine.runtime())
                        .createConnection();
                EponaAdmin admin = SimulatedAdmins.connect(
                        uri, scenario.accounts().credentials(Login.OPERATOR), machine.newPlatform());
                change.apply(connection.createSession(), admin);
                admin.close();
                connection.close();
            });
        }

        private void await(Coroutine thread) {
            if (!scheduler.runUntil(thread::isOver, TIMEOUT_NS)) {
                throw thread.stuck("client does not end");
            }
        }
    }
}
