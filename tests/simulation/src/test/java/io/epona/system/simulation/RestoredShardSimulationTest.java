package io.epona.system.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MoveOptions;
import io.epona.jms.admin.Schedule;
import io.epona.jms.admin.ShardStatus;
import io.epona.jms.admin.SimulatedAdmins;
import io.epona.protocol.Durability;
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
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.slf4j.LoggerFactory;

/**
 * Restores shards alone after the map and the definitions have changed, while clients publish and go on changing them,
 * and brokers crash. In the end every shard has exactly the right definitions, and a subscription that is newer than
 * the backup has every confirmed message. The history checker of the main simulation could not allow for what a restore
 * loses.
 */
class RestoredShardSimulationTest {
    private static final int SEED_COUNT = 4;

    @TestFactory
    Stream<DynamicTest> shouldGiveARestoredShardTheMapAndTheDefinitionsBeforeItServes() {
        return SeedTests.of(Seeds.soakOr(Seeds.series(2, Integer.getInteger("epona.seedCount", SEED_COUNT))), seed -> {
            List<String> lines = new ArrayList<>();
            try (SimulationLog log = new SimulationLog(Seeds.isReplay() ? Level.INFO : Level.WARN, lines::add)) {
                new Trial(seed).check();
                assertEquals(List.of(), log.takeErrors(), "logged");
            } finally {
                if (Seeds.isReplay()) {
                    lines.forEach(LoggerFactory.getLogger("simulation")::warn);
                }
            }
        });
    }

    private static final class Trial {
        private static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(10);
        private static final int MESSAGE_COUNT = 24;
        private static final String TOPIC = DefinitionModel.TOPICS.getFirst();
        private static final String WITNESS = "subscriptionAfterTheBackup";
        private static final String LOCAL = "local";
        private static final String SCHEDULED = "scheduled";

        private final Random random;
        private final VirtualScheduler scheduler;
        private final Scenario scenario;
        private final ClientMachine machine;
        private final ShardSupervisors supervisors;
        private final DefinitionModel model;
        private final List<SimulatedBroker> brokers = new ArrayList<>();
        private final Set<Integer> confirmed = new TreeSet<>();
        private final int restored;
        private boolean hasShards;
        private String lastFailure = "";

        Trial(long seed) {
            random = new Random(new SplittableRandom(seed).nextLong());
            scheduler = new VirtualScheduler(random);
            Set<Feature> features =
                    random.nextInt(4) == 0 ? Set.of(Feature.SHARDS) : Set.of(Feature.SHARDS, Feature.NO_LOGINS);
            scenario = new Scenario(features, Set.of(Fault.KILL_BROKER), Durability.FSYNC, 1_000, 500, 20_000);
            SimulatedNetwork network = new SimulatedNetwork(scheduler);
            machine = new ClientMachine(
                    scheduler,
                    network,
                    new NetworkPath(scheduler, 300_000, 64 * Scenario.KIB, NetworkPath.FAST_BYTES_PER_S));
            Observer observer = new Observer(scheduler, scenario, _ -> {}, new HashSet<>());
            supervisors = new ShardSupervisors(new Workload(scenario, scheduler, observer), network);
            model = new DefinitionModel(random);
            for (int shard = 0, count = 2 + random.nextInt(2); shard < count; shard++) {
                brokers.add(new SimulatedBroker(
                        scheduler,
                        network,
                        Scenario.port(shard),
                        scenario.drawCoreSettings(random),
                        scenario.drawJournalConfig(random),
                        400_000,
                        false));
                supervisors.install(brokers.get(shard));
            }
            restored = random.nextInt(brokers.size());
        }

        void check() {
            try {
                brokers.forEach(SimulatedBroker::start);
                await(start("before the backup", this::setUp));
                List<Integer> lost = brokers.size() > 2 && random.nextInt(3) == 0
                        ? List.of(restored, (restored + 1) % brokers.size())
                        : List.of(restored);
                List<Runnable> restores =
                        lost.stream().map(shard -> brokers.get(shard).backUp()).toList();
                scheduler.run(VirtualScheduler.ms(2));
                await(start("after the backup", () -> {
                    change(random.nextInt(12));
                    move(random.nextInt(3));
                    repeat(model.subscribe(WITNESS, TOPIC));
                    repeat((session, _) -> session.createSharedDurableConsumer(session.createTopic(LOCAL), SCHEDULED)
                            .close());
                    turnOverJournals();
                }));
                lost.forEach(shard -> brokers.get(shard).stop(SimulatedBroker.Stop.POWER_LOSS));
                // The schedule is due when its shard starts again.
                scheduler.run(TimeUnit.MINUTES.toNanos(1));
                restores.forEach(Runnable::run);
                lost.forEach(shard -> brokers.get(shard).start());
                workDuringReconciliation();
                await(start("check", this::checkResult));
            } finally {
                scheduler.close();
            }
        }

        private void setUp() throws JMSException {
            repeat((_, admin) -> {
                for (int shard = 1; shard < brokers.size(); shard++) {
                    admin.shards().add(scenario.address(shard), MoveOptions.DEFAULT);
                }
                admin.shards().move("topic://" + LOCAL, List.of(restored), false, MoveOptions.DEFAULT);
            });
            hasShards = true;
            move(1 + random.nextInt(2));
            change(random.nextInt(12));
            repeat((_, admin) ->
                    admin.createSchedule(new Schedule(SCHEDULED, "* * * * *", ZoneOffset.UTC, "topic://" + LOCAL, "")));
            // No other shard knows this one, which must not pass for a deleted one.
            Connection local = connect(restored, "&shardRouting=0");
            Session session = local.createSession();
            session.createSharedDurableConsumer(session.createTopic(LOCAL), LOCAL);
            local.close();
            Coroutine.delay(VirtualScheduler.ms(100));
        }

        private void change(int count) {
            for (int left = count; left > 0; left--) {
                repeat(model.next());
            }
        }

        private void move(int count) {
            for (int left = count; left > 0; left--) {
                int set = 1 + random.nextInt((1 << brokers.size()) - 1);
                List<Integer> targets = IntStream.range(0, brokers.size())
                        .filter(shard -> (set >> shard & 1) == 1)
                        .boxed()
                        .toList();
                String topic = "topic://" + Scenario.oneOf(random, DefinitionModel.TOPICS);
                repeat((_, admin) -> admin.shards().move(topic, targets, false, MoveOptions.DEFAULT));
            }
        }

        /** Makes compaction copy the tombstones. */
        private void turnOverJournals() {
            for (int shard = 0; shard < brokers.size() && random.nextBoolean(); shard++) {
                List<Integer> target = List.of(shard);
                repeat((session, admin) -> {
                    admin.shards().move("queue://filler", target, false, MoveOptions.DEFAULT);
                    MessageConsumer consumer = session.createConsumer(session.createQueue("filler"));
                    for (int i = 0; i < 20; i++) {
                        session.createProducer(session.createQueue("filler"))
                                .send(session.createTextMessage("x".repeat(30_000)));
                        assertNotNull(consumer.receive());
                    }
                });
            }
        }

        private void workDuringReconciliation() {
            List<Coroutine> threads = new ArrayList<>();
            threads.add(start("publisher", this::publish));
            threads.add(start("changes", () -> change(random.nextInt(5))));
            for (int left = random.nextInt(2) + (supervisors.isEnabled() ? 0 : 1); left > 0; left--) {
                threads.add(start("operator", () -> {
                    Coroutine.delay(random.nextLong(VirtualScheduler.ms(random.nextBoolean() ? 10 : 2_000)));
                    repeat((_, admin) -> admin.shards().resume(MoveOptions.DEFAULT));
                }));
            }
            for (int left = random.nextInt(3); left > 0; left--) {
                scheduler.run(random.nextLong(VirtualScheduler.ms(60)));
                SimulatedBroker victim = Scenario.oneOf(random, brokers);
                victim.stop(SimulatedBroker.Stop.POWER_LOSS);
                scheduler.run(VirtualScheduler.ms(5));
                victim.start();
            }
            threads.forEach(this::await);
        }

        /** Each attempt has a message of its own, since a failed one may have been stored. */
        private void publish() {
            int[] next = {0};
            repeat((session, _) -> {
                while (confirmed.size() < MESSAGE_COUNT) {
                    int number = next[0]++;
                    Message message = session.createMessage();
                    message.setIntProperty("n", number);
                    message.setStringProperty("JMSXGroupID", "group" + number);
                    session.createProducer(session.createTopic(TOPIC)).send(message);
                    confirmed.add(number);
                }
            });
        }

        private void checkResult() {
            repeat((session, admin) -> {
                ShardStatus status = admin.shards().status();
                if (!status.shards().stream().allMatch(ShardStatus.Shard::isReachable)) {
                    throw new JMSException("a shard is unreachable");
                }
                // A restored shard that is the entry of a connection rejects this.
                session.createConsumer(session.createTopic(TOPIC)).close();
                for (ShardStatus.Shard shard : status.shards()) {
                    assertEquals(status.version(), shard.version(), "map of shard " + shard.number());
                    model.check(admin, shard.number());
                }
                assertEquals(List.of(), admin.shards().definitionDifferences());
                assertNotNull(admin.durableSubscriptions().find("", LOCAL), "subscription of a single shard");
                String selector = admin.durableSubscriptions().find("", WITNESS).selector();
                MessageConsumer witness =
                        session.createSharedDurableConsumer(session.createTopic(TOPIC), WITNESS, selector);
                Set<Integer> received = new TreeSet<>();
                for (Message next = witness.receive(2_000); next != null; next = witness.receive(2_000)) {
                    assertTrue(received.add(next.getIntProperty("n")), "duplicate");
                }
                received.retainAll(confirmed);
                assertEquals(confirmed, received);
                assertTrue(
                        admin.durableSubscriptions()
                                        .find("", SCHEDULED)
                                        .backlog()
                                        .messages()
                                > 0,
                        "scheduled message");
            });
        }

        /**
         * Each attempt connects to any shard. Nothing is closed in a finally block, which would also run when the trial
         * ends.
         */
        private void repeat(Change change) {
            for (boolean isDone = false;
                    !isDone;
                    Coroutine.delay(random.nextLong(VirtualScheduler.ms(isDone ? 1 : 200)))) {
                int entry = hasShards ? random.nextInt(brokers.size()) : 0;
                Connection connection = null;
                EponaAdmin admin = null;
                try {
                    connection = connect(entry, "");
                    admin = SimulatedAdmins.connect(
                            scenario.uri(entry, ""),
                            scenario.accounts().credentials(Login.OPERATOR),
                            machine.newPlatform());
                    change.apply(connection.createSession(), admin);
                    isDone = true;
                } catch (JMSException e) {
                    lastFailure = e.toString();
                }
                close(connection, admin);
            }
        }

        private void close(Connection connection, EponaAdmin admin) {
            if (admin != null) {
                admin.close();
            }
            try {
                if (connection != null) {
                    connection.close();
                }
            } catch (JMSException e) {
                lastFailure = e.toString();
            }
        }

        private Connection connect(int shard, String options) throws JMSException {
            Connection connection = scenario.accounts()
                    .factory(scenario.uri(shard, options), Login.APPLICATION)
                    .with(machine.runtime())
                    .createConnection();
            connection.start();
            return connection;
        }

        private Coroutine start(String name, Coroutine.Body body) {
            return Coroutine.start(machine.process(), name, body);
        }

        private void await(Coroutine thread) {
            if (!scheduler.runUntil(thread::isOver, TIMEOUT_NS)) {
                throw thread.stuck("client does not end: lastFailure=" + lastFailure);
            }
        }
    }
}
