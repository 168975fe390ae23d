package io.epona.system.simulation.delivery;

import static io.epona.system.simulation.DeliveryFixture.pass;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.system.simulation.DeliveryFixture;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.SimulatedProcess;
import io.epona.testing.Extended;
import io.epona.testing.Full;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Workers that do not finish an isolated message within the isolation's timeout, or do not wait for it. One job crashes
 * them.
 */
class CrashIsolationTest {
    private static final int MAX_DELIVERIES = 4;
    private static final int BATCH = 4;
    private static final int POISON = 1;

    private final DeliveryFixture world = new DeliveryFixture();
    private final Map<String, Integer> lastOfGroup = new HashMap<>();
    private SimulatedProcess worker;
    private int crashCount;
    private int highestHealthyCount;

    @AfterEach
    void stop() {
        world.close();
    }

    @Extended
    @ParameterizedTest
    @CsvSource({"false, 0", "false, 17", "true, 0"})
    void shouldFindTheCulpritInABatchThatIsCollectedWithoutATimeout(boolean isSharded, int groupCount) {
        world.run(() -> {
            send(isSharded, 201, groupCount);

            restartUntil(() -> world.admin().queue(Jobs.NAME).messages() < BATCH, () -> runBatches(true));
            // The other jobs may all be done during any of the culprit's five backoffs, and its batch then needs more.
            for (int i = 0; i < 5; i++) {
                Jobs.send(world, 201 + i * 10 * BATCH, 10 * BATCH, groupCount);
                restartUntil(() -> world.admin().queue(Jobs.NAME).messages() < BATCH, () -> runBatches(true));
            }

            assertEquals(List.of(POISON), Jobs.takeAll(world, Jobs.DEAD));
            assertTrue(highestHealthyCount <= (isSharded ? 6 : 4), "count=" + highestHealthyCount);
        });
    }

    @Extended
    @ParameterizedTest
    @CsvSource({"0, 7", "1, 12"})
    void shouldNeedNoCompanionsForABatchThatIsProcessedAsItArrives(int groupCount, int expectedCrashes) {
        world.run(() -> {
            send(false, BATCH + 1, groupCount);

            restartUntil(this::isEmpty, () -> runBatches(false));

            assertEquals(List.of(POISON), Jobs.takeAll(world, Jobs.DEAD));
            assertEquals(expectedCrashes, crashCount);
        });
    }

    @Full
    @Test
    void shouldEndTheCrashesOfABatchWithoutOtherMessages() {
        world.run(() -> {
            send(false, BATCH, 0);

            restartUntil(() -> world.admin().queue(Jobs.NAME).messages() < BATCH, () -> runBatches(true));

            assertTrue(crashCount > MAX_DELIVERIES + 5, "crashes=" + crashCount);
        });
    }

    @Extended
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldSpareALongJobOfAnotherThread(boolean isSharded) {
        world.run(() -> {
            send(isSharded, 4, 4);

            restartUntil(this::isEmpty, () -> {
                Connection connection = world.connection(worker, "");
                for (int i = 0; i < 4; i++) {
                    Jobs.open(connection.createSession()).setMessageListener(Jobs.listener((number, job) -> {
                        pass(number == POISON ? 100 : 15_000);
                        process(job);
                    }));
                }
            });

            assertEquals(List.of(POISON), Jobs.takeAll(world, Jobs.DEAD));
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {Session.AUTO_ACKNOWLEDGE, Session.DUPS_OK_ACKNOWLEDGE})
    void shouldRaiseOnlyTheDeliveryCountOfTheCulpritWithEachCrash(int mode) {
        world.run(() -> {
            send(false, 20, 0);
            List<Integer> counts = new ArrayList<>();

            restartUntil(this::isEmpty, () -> {
                Jobs.open(world.connection(worker, "").createSession(mode))
                        .setMessageListener(Jobs.listener((number, job) -> {
                            if (number == POISON) {
                                counts.add(job.getIntProperty("JMSXDeliveryCount"));
                            }
                            process(job);
                        }));
            });

            assertEquals(List.of(1, 2, 3, 4, 5), counts);
            assertEquals(2, highestHealthyCount);
            assertEquals(List.of(POISON), Jobs.takeAll(world, Jobs.DEAD));
        });
    }

    @Test
    void shouldKeepAllThreadsBusyHoweverOftenTheirWorkerWasKilled() {
        world.run(() -> {
            Jobs.send(world, 100, 0);
            for (int kills = 0; kills < 7; kills++) {
                List<Integer> inWork = new ArrayList<>();
                worker = new SimulatedProcess(world.scheduler());
                Coroutine.start(worker, "main", () -> {
                    Connection connection = world.connection(worker, "");
                    for (int i = 0; i < 10; i++) {
                        Jobs.open(connection.createSession()).setMessageListener(Jobs.listener((number, _) -> {
                            inWork.add(number);
                            pass(60_000);
                        }));
                    }
                });
                pass(1_000);

                assertEquals(10, inWork.size(), "kills=" + kills);
                world.network().kill(worker, false);
                pass(7_000);
            }
        });
    }

    @Extended
    @Test
    void shouldKeepTheOrderOfAnExclusiveQueue() {
        world.run(() -> {
            world.set(Jobs.NAME, "exclusive", true);
            send(false, 3 * BATCH + 1, 1);

            restartUntil(this::isEmpty, () -> runBatches(false));

            assertEquals(List.of(POISON), Jobs.takeAll(world, Jobs.DEAD));
        });
    }

    @Test
    void shouldDeliverAnIsolatedMessageToTheFirstPoll() {
        world.run(() -> {
            crashUntilIsolated();

            assertEquals("1#5", DeliveryFixture.describe(Jobs.open(world, "").receiveNoWait()));
        });
    }

    @Extended
    @Test
    void shouldPassTheTurnOnWhenAClosedConsumerSettlesTheLastMessage() {
        world.run(() -> {
            ConnectionFactory survivor = world.factory();
            for (int i = 0; i < 2; i++) {
                crashUntilIsolated();
                Connection connection = survivor.createConnection();
                connection.start();
                Session session = connection.createSession(Session.SESSION_TRANSACTED);
                try (MessageConsumer consumer = Jobs.open(session)) {
                    assertNotNull(consumer.receive(2_000), "round=" + i);
                }
                pass(1_000);
                session.commit();
            }
        });
    }

    private void crashUntilIsolated() throws Exception {
        crashCount = 0;
        send(false, POISON + 1, 0);
        restartUntil(() -> crashCount == 4, () -> {
            MessageConsumer consumer = Jobs.open(world.connection(worker, "").createSession());
            consumer.setMessageListener(Jobs.listener((_, job) -> process(job)));
        });
    }

    private void send(boolean isSharded, int count, int groupCount) throws JMSException {
        world.set(Jobs.NAME, "maxDeliveries", MAX_DELIVERIES);
        if (isSharded) {
            Jobs.spreadOverShards(world);
        }
        Jobs.send(world, count, isSharded ? count : groupCount);
    }

    private boolean isEmpty() throws JMSException {
        return world.admin().queue(Jobs.NAME).messages() == 0;
    }

    private void restartUntil(Callable<Boolean> isDone, Coroutine.Body main) throws Exception {
        while (!isDone.call()) {
            if (worker == null || !worker.isAlive()) {
                worker = new SimulatedProcess(world.scheduler());
                Coroutine.start(worker, "main", main);
            }
            pass(5_000);
            // The broker first waits for a lost worker to resume.
            pass(worker.isAlive() ? 0 : 7_000);
        }
    }

    private void runBatches(boolean isCollected) throws JMSException {
        Session session = world.connection(worker, "").createSession(Session.SESSION_TRANSACTED);
        MessageConsumer consumer = Jobs.open(session);
        while (true) {
            List<Message> batch = new ArrayList<>();
            for (int i = 0; i < BATCH; i++) {
                batch.add(consumer.receive());
                if (!isCollected) {
                    process(batch.get(i));
                }
            }
            for (int i = 0; i < BATCH && isCollected; i++) {
                process(batch.get(i));
            }
            session.commit();
            for (Message job : batch) {
                checkOrder(job.getStringProperty("JMSXGroupID"), job.getIntProperty("number"));
            }
        }
    }

    private void checkOrder(String group, int number) {
        Integer previous = lastOfGroup.put(group, number);
        assertTrue(group == null || previous == null || previous < number, "overtaken: number=" + number);
    }

    private void process(Message job) throws JMSException {
        pass(20);
        if (job.getIntProperty("number") == POISON) {
            crashCount++;
            world.network().kill(worker, false);
            pass(1);
        } else {
            highestHealthyCount = Math.max(highestHealthyCount, job.getIntProperty("JMSXDeliveryCount"));
        }
    }
}
