package io.epona.system.simulation.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.users.PermissionRules;
import io.epona.broker.users.QuotaRules;
import io.epona.broker.users.Users;
import io.epona.broker.users.UsersFile;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MoveOptions;
import io.epona.jms.destination.EponaQueue;
import io.epona.protocol.ErrorCode;
import io.epona.system.simulation.Accounts;
import io.epona.system.simulation.SimulatedShards;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.SimulatedBroker;
import io.epona.system.simulation.world.VirtualScheduler;
import io.epona.testing.Extended;
import io.epona.testing.Full;
import io.epona.testing.production.Login;
import io.epona.testing.production.ProductionConditions;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Permissions and quotas allow the same on several shards as on one. */
@Extended
class PartitionedAccessSimulationTest {
    /** The scripts' administrator and the supervisors are anonymous. */
    private static final String RULES = """
            deny  producer,consumer,operator  administer  broker
            deny  consumer                    create      queue://shop.closed queue://DLQ.#
            allow *                           all         queue://#
            allow *                           administer  broker
            """;

    private static final int GROUPS = 12;
    private static final int RATE = 20_000;

    @TempDir
    Path directory;

    private SimulatedShards shards;

    private void start(boolean hasSupervisors, String quotas) throws IOException {
        shards = new SimulatedShards(hasSupervisors);
        restrict(quotas);
    }

    private void restrict(String quotas) throws IOException {
        PermissionRules rules = PermissionRules.read(Files.writeString(directory.resolve("rights"), RULES));
        Users users = Users.of(UsersFile.read(ProductionConditions.usersFile()), true, rules)
                .withQuotas(QuotaRules.read(Files.writeString(directory.resolve("quotas"), quotas)));
        IntStream.range(0, 3).forEach(shard -> shards.broker(shard).changeUsers(users));
    }

    @AfterEach
    void close() {
        shards.close();
    }

    private Session sessionOf(Login login) throws JMSException {
        return shards.connect(Accounts.LOGINS, login).createSession();
    }

    private static void partition(EponaAdmin admin) throws JMSException {
        admin.shards().move("queue://shop.#", List.of(0, 1, 2), false, MoveOptions.DEFAULT);
    }

    private static void send(Session session, String queue, int group) throws JMSException {
        Message message = session.createTextMessage("x".repeat(1_000));
        message.setStringProperty("JMSXGroupID", "g" + group);
        session.createProducer(session.createQueue(queue)).send(message);
    }

    private static void assertRejectedOnEachShard(ErrorCode code, Session session, String queue) {
        IntStream.range(0, GROUPS).forEach(group -> {
            JMSException failure = assertThrows(JMSException.class, () -> send(session, queue, group));
            assertEquals(code.label(), failure.getErrorCode(), failure.getMessage());
        });
    }

    @ParameterizedTest
    @CsvSource({"shop.closed, NOT_AUTHORIZED", "shop.open, QUOTA_EXCEEDED"})
    void shouldNeedNoSecondCreationForAnotherKey(String queue, ErrorCode code) throws IOException {
        start(false, "role:consumer destinations=0");
        shards.run(admin -> {
            partition(admin);
            Session restricted = sessionOf(Login.CONSUMER);
            assertRejectedOnEachShard(code, restricted, queue);

            send(sessionOf(Login.PRODUCER), queue, 0);

            for (int group = 0; group < GROUPS; group++) {
                send(restricted, queue, group);
            }
            assertNotNull(restricted.createConsumer(new EponaQueue(queue)).receive(1_000));
        });
    }

    @Test
    void shouldCreateThePartOfAShardThatWasDown() throws IOException {
        start(true, "role:consumer destinations=0");
        shards.run(admin -> {
            partition(admin);
            Coroutine.delay(VirtualScheduler.ms(3_000));
            shards.broker(2).stop(SimulatedBroker.Stop.KILL);
            Connection creator = shards.connect(Accounts.LOGINS, Login.PRODUCER);
            creator.createSession().createConsumer(new EponaQueue("shop.closed"));
            creator.close();

            shards.broker(2).start();
            Coroutine.delay(VirtualScheduler.ms(10_000));

            Session restricted = sessionOf(Login.CONSUMER);
            for (int group = 0; group < GROUPS; group++) {
                send(restricted, "shop.closed", group);
            }
        });
    }

    @Full
    @ParameterizedTest
    @CsvSource({"0, false", "1, false", "2, false", "0, true"})
    void shouldAddThePartsThatAreMissingWhenThePermissionIsRevoked(int usedGroup, boolean areDeleted)
            throws IOException {
        shards = new SimulatedShards(true);
        shards.run(admin -> {
            partition(admin);
            if (areDeleted) {
                admin.setQueueProperties("shop.closed", true, Map.of("autoDeleteAfterMs", "1000"));
            }
            send(shards.connect().createSession(), "shop.closed", usedGroup);
            Coroutine.delay(VirtualScheduler.ms(5_000));
        });

        restrict("role:consumer destinations=0");

        shards.run(admin -> {
            Session restricted = sessionOf(Login.CONSUMER);
            Coroutine.delay(VirtualScheduler.ms(90_000));
            for (int group = 0; group < GROUPS; group++) {
                send(restricted, "shop.closed", group);
            }
            admin.deleteQueue("shop.closed", true);
            assertThrows(JMSException.class, () -> restricted.createConsumer(new EponaQueue("shop.closed")));
            Coroutine.delay(VirtualScheduler.ms(90_000));
            assertRejectedOnEachShard(ErrorCode.NOT_AUTHORIZED, restricted, "shop.closed");
        });
    }

    @Test
    void shouldCountAQueueOnAllItsShardsWhetherItWasCreatedBeforeOrAfterTheMove() throws IOException {
        start(false, "* destinations=2");
        shards.run(admin -> {
            Session session = sessionOf(Login.PRODUCER);
            send(session, "shop.before", 0);
            partition(admin);
            send(session, "shop.after", 0);

            assertRejectedOnEachShard(ErrorCode.QUOTA_EXCEEDED, session, "shop.third");
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {1, GROUPS})
    void shouldGiveAUserTheSendRateOnceHoweverTheKeysAreSpread(int groupCount) throws IOException {
        start(false, "* sendBytesPerSecond=" + RATE);
        shards.run(admin -> {
            partition(admin);
            Session session = sessionOf(Login.PRODUCER);
            long endNs = shards.nowNs() + VirtualScheduler.ms(20_000);

            for (int i = 0; shards.nowNs() < endNs; i++) {
                send(session, "shop.open", i % groupCount);
            }

            assertEquals(20, (double) admin.queue("shop.open").bytes() / RATE, 3);
        });
    }

    @Test
    void shouldReadDeadLettersThatOnlyAnotherShardHasWithoutCreatingTheirQueue() throws IOException {
        start(false, "role:consumer destinations=0");
        shards.run(admin -> {
            admin.shards().move("queue://orders", List.of(1), false, MoveOptions.DEFAULT);
            CrossShardRetrySimulationTest.failAndMove(shards, admin, 1);

            Session session = sessionOf(Login.CONSUMER);

            assertNotNull(session.createConsumer(new EponaQueue("DLQ.orders")).receive(1_000));
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldRetryDeadLettersForAnAdministratorOfTheQueuesThroughTheSupervisor(boolean hasSupervisors)
            throws IOException {
        start(hasSupervisors, "* destinations=0");
        shards.run(admin -> {
            CrossShardRetrySimulationTest.failAndMove(shards, admin, 1, 2);
            Coroutine.delay(VirtualScheduler.ms(3_000));
            long count = admin.queue("DLQ.orders").messages();
            EponaAdmin desk = shards.adminAs(Login.OPERATOR);

            if (hasSupervisors) {
                assertEquals(count, CrossShardRetrySimulationTest.retry(desk, "", EponaAdmin.NO_LIMIT));
                CrossShardRetrySimulationTest.assertRetriedOnceInOrder(shards);
            } else {
                JMSException failure =
                        assertThrows(JMSException.class, () -> CrossShardRetrySimulationTest.retry(desk, "", 1));
                assertTrue(failure.getMessage().contains("without a working supervisor"), failure.getMessage());
                assertEquals(0, admin.queue("DLQ.orders").inFlight());
            }
        });
    }
}
