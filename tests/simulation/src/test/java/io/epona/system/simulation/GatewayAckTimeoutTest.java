package io.epona.system.simulation;

import static io.epona.system.simulation.DeliveryFixture.LATEST_MS;
import static io.epona.system.simulation.DeliveryFixture.QUEUE;
import static io.epona.system.simulation.DeliveryFixture.TIMEOUT_MS;
import static io.epona.system.simulation.DeliveryFixture.drain;
import static io.epona.system.simulation.DeliveryFixture.pass;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.system.simulation.DeliveryFixture.GatewayClient;
import io.epona.system.simulation.gateway.ProtocolClient;
import io.epona.system.simulation.world.VirtualScheduler;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The acknowledgement timeout for AMQP and STOMP clients, on a simulated clock. */
class GatewayAckTimeoutTest {
    private final DeliveryFixture world = new DeliveryFixture();

    @AfterEach
    void stop() {
        world.close();
    }

    private static Queue<ProtocolClient.Delivery> prefetch(GatewayClient worker, int count) throws IOException {
        Queue<ProtocolClient.Delivery> deliveries = worker.wire().newDeliveryQueue();
        worker.client().subscribe("/queue/" + QUEUE, null, ProtocolClient.AckMode.INDIVIDUAL, 100);
        worker.wire().await(() -> deliveries.size() == count);
        return deliveries;
    }

    private static void accept(GatewayClient worker, ProtocolClient.Delivery delivery) {
        worker.client().settle(delivery, delivery, true, null);
    }

    private static void assertClosed(GatewayClient worker) {
        IOException e = assertThrows(IOException.class, () -> worker.wire().await(() -> false, 1));
        assertTrue(e.getMessage().contains("EPONA-3006"), e.getMessage());
    }

    @ParameterizedTest
    @EnumSource
    void shouldCloseAHungWorkerAndNotDeadLetterWhatItMayOnlyHavePrefetched(GatewayProtocol protocol) {
        world.run(() -> {
            world.admin().setQueueProperties(QUEUE, false, Map.of("maxDeliveries", "1", "deadLetterQueue", "dead"));
            world.fill(QUEUE, 3);
            GatewayClient worker = world.connect(protocol);
            prefetch(worker, 3);
            MessageConsumer other = world.competitor();

            assertNull(other.receive(TIMEOUT_MS - 100));
            pass(LATEST_MS - TIMEOUT_MS);

            assertEquals(List.of("0#2", "1#2", "2#2"), drain(other));
            assertClosed(worker);
            assertEquals(1, world.timeouts());
        });
    }

    @ParameterizedTest
    @EnumSource
    void shouldDeadLetterAMessageThatHangsFiveMoreWorkersThanTheLimit(GatewayProtocol protocol) {
        world.run(() -> {
            world.admin().setQueueProperties(QUEUE, false, Map.of("maxDeliveries", "1", "deadLetterQueue", "dead"));
            world.fill(QUEUE, 1);
            for (int i = 0; i < 6; i++) {
                prefetch(world.connect(protocol), 1);
                pass(LATEST_MS);
            }

            assertEquals(1, world.admin().queue("dead").messages());
        });
    }

    @ParameterizedTest
    @EnumSource
    void shouldNotCountTheTimeInWhichTheDeliveryRateHoldsUpABatch(GatewayProtocol protocol) {
        world.run(() -> {
            world.set(QUEUE, "deliveryRate", 1);
            world.fill(QUEUE, 40);
            GatewayClient worker = world.connect(protocol);
            prefetch(worker, 40);
            assertEquals(0, world.timeouts());

            pass(LATEST_MS);
            assertClosed(worker);
        });
    }

    private void limitDeliveries(String queue, long timeoutMs) throws JMSException {
        world.set(queue, "ackTimeoutMs", timeoutMs);
        world.set(queue, "maxDeliveries", 1);
        world.set(queue, "deadLetterQueue", "DLQ." + queue);
    }

    /** A new worker takes the message of {@code first}, prefetches that of the fixture's queue, and hangs. */
    private StompWorker hangAtFirstOfTwoQueues() throws IOException {
        StompWorker worker = new StompWorker();
        worker.take("first", 1);
        worker.take(QUEUE, 1);
        return worker;
    }

    private final class StompWorker {
        private final GatewayClient connection = world.connect(GatewayProtocol.STOMP);
        private final Queue<ProtocolClient.Delivery> deliveries =
                connection.wire().newDeliveryQueue();

        StompWorker() throws IOException {}

        void take(String queue, int count) throws IOException {
            int expected = deliveries.size() + count;
            connection.client().subscribe("/queue/" + queue, null, ProtocolClient.AckMode.INDIVIDUAL, 100);
            connection.wire().await(() -> deliveries.size() == expected);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {TIMEOUT_MS / 2, TIMEOUT_MS, 3 * TIMEOUT_MS})
    void shouldDeadLetterThePoisonMessageAndNotThatOfAnotherQueueBehindIt(long firstTimeoutMs) {
        world.run(() -> {
            limitDeliveries("first", firstTimeoutMs);
            limitDeliveries(QUEUE, TIMEOUT_MS);
            world.fill("first", 1);
            world.fill(QUEUE, 1);
            for (int i = 0; i < 6; i++) {
                StompWorker worker = hangAtFirstOfTwoQueues();
                pass(firstTimeoutMs * 3 / 2);
                assertClosed(worker.connection);
            }

            assertEquals(List.of("0#2"), drain(world.competitor()));
            assertEquals(1, world.admin().queue("DLQ.first").messages());
        });
    }

    @Test
    void shouldCountNothingBehindAMessageWithoutATimeout() {
        world.run(() -> {
            limitDeliveries(QUEUE, TIMEOUT_MS);
            world.set("first", "maxDeliveries", 1);
            world.fill("first", 1);
            world.fill(QUEUE, 1);
            for (int i = 0; i < 7; i++) {
                StompWorker worker = hangAtFirstOfTwoQueues();
                pass(LATEST_MS);
                assertClosed(worker.connection);
            }

            assertEquals(List.of("0#2"), drain(world.competitor()));
            assertEquals(1, world.admin().queue("first").messages());
        });
    }

    @Test
    void shouldKeepTheOrderOfMessagesThatDoNotCountDespiteARedeliveryDelay() {
        world.run(() -> {
            limitDeliveries(QUEUE, TIMEOUT_MS);
            world.set(QUEUE, "redeliveryDelayMs", 60_000);
            world.fill("first", 1);
            world.fill(QUEUE, 2);
            StompWorker worker = new StompWorker();
            worker.take("first", 1);
            worker.take(QUEUE, 2);
            pass(LATEST_MS);
            assertClosed(worker.connection);

            assertEquals(List.of("0#2", "1#2"), drain(world.competitor()));
        });
    }

    @Test
    void shouldBlameByTheOrderOfDeliveryAndNotOfSubscription() {
        world.run(() -> {
            limitDeliveries("first", TIMEOUT_MS);
            world.fill(QUEUE, 1);
            StompWorker worker = new StompWorker();
            worker.take(QUEUE, 1);
            worker.take("first", 0);
            pass(100);
            world.fill("first", 1);
            pass(100);
            world.fill(QUEUE, 1);
            accept(worker.connection, worker.deliveries.remove());
            pass(2 * LATEST_MS);

            assertEquals(1, world.count("queue://first", "ackTimeouts"));
            assertEquals(0, world.timeouts());
        });
    }

    /**
     * The simulated AMQP client always has the same container id, like one that fails over while its listener hangs.
     * The STOMP client has no id.
     */
    @ParameterizedTest
    @EnumSource
    void shouldDeadLetterOnlyOneMessageForAHungClientThatKeepsReconnecting(GatewayProtocol protocol) {
        world.run(() -> {
            limitDeliveries(QUEUE, TIMEOUT_MS);
            world.fill(QUEUE, 3);
            hang(protocol, 20);
            pass(60_000);

            assertEquals(1, world.admin().queue("DLQ." + QUEUE).messages());
            assertEquals(List.of("1#2", "2#2"), drain(world.competitor()));
        });
    }

    @Test
    void shouldDeadLetterOnlyOneMessageForAHungClientWhoseLinksAreDetached() {
        world.run(() -> {
            world.detachOnAckTimeout();
            limitDeliveries(QUEUE, TIMEOUT_MS);
            world.fill(QUEUE, 3);

            hang(GatewayProtocol.AMQP, 5);
            assertEquals(3, world.admin().queue(QUEUE).messages());
            hang(GatewayProtocol.AMQP, 8);
            pass(60_000);

            assertEquals(1, world.admin().queue("DLQ." + QUEUE).messages());
            assertEquals(List.of("1#2", "2#2"), drain(world.competitor()));
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldTakeAMessageFromAHungTransactionIfLinksAreDetached(boolean hasClosedItsLink) {
        world.run(() -> {
            world.detachOnAckTimeout();
            world.fill(QUEUE, 1);
            GatewayClient worker = world.connect(GatewayProtocol.AMQP);
            ProtocolClient.Delivery delivery = prefetch(worker, 1).remove();
            worker.client().begin();
            accept(worker, delivery);
            if (hasClosedItsLink) {
                worker.client().unsubscribe();
            }

            pass(LATEST_MS);

            assertClosed(worker);
            assertEquals(List.of("0#2"), drain(world.competitor()));
            assertEquals(1, world.timeouts());
        });
    }

    @Test
    void shouldNotCommitTheSendsOfAWorkerWhoseLinkIsDetachedBeforeItAccepts() {
        world.run(() -> {
            world.detachOnAckTimeout();
            world.fill(QUEUE, 1);
            GatewayClient worker = world.connect(GatewayProtocol.AMQP);
            worker.client().openSender(null);
            prefetch(worker, 1);
            worker.client().begin();
            worker.client().send(new ProtocolClient.Message("/queue/" + QUEUE, true, Map.of(), new byte[1]), null);

            pass(LATEST_MS);
            worker.client().end(true, null);
            pass(100);

            assertEquals(1, world.admin().queue(QUEUE).messages());
        });
    }

    @Test
    void shouldDeadLetterTheNextPoisonMessageOnceTheClientHasRecovered() {
        world.run(() -> {
            limitDeliveries(QUEUE, TIMEOUT_MS);
            world.fill(QUEUE, 2);
            hang(GatewayProtocol.AMQP, 6);
            GatewayClient healthy = world.connect(GatewayProtocol.AMQP);
            accept(healthy, prefetch(healthy, 1).remove());
            pass(TIMEOUT_MS / 2);
            healthy.client().disconnect(_ -> {});
            pass(100);
            world.fill(QUEUE, 1);
            hang(GatewayProtocol.AMQP, 6);

            assertEquals(2, world.admin().queue("DLQ." + QUEUE).messages());
        });
    }

    /** Lets so many connections prefetch, and waits for the timeout of each and the longest backoff. */
    private void hang(GatewayProtocol protocol, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            GatewayClient worker = world.connect(protocol);
            Queue<ProtocolClient.Delivery> deliveries = worker.wire().newDeliveryQueue();
            worker.client().subscribe("/queue/" + QUEUE, null, ProtocolClient.AckMode.INDIVIDUAL, 100);
            worker.wire().await(() -> !deliveries.isEmpty());
            pass(LATEST_MS + 16_000);
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldNotTimeOutAWorkerWhoseSendIsBlocked(GatewayProtocol protocol) {
        world.run(() -> {
            world.fill("out", 1);
            world.fill(QUEUE, 1);
            GatewayClient worker = world.connect(protocol);
            worker.client().openSender(null);
            ProtocolClient.Delivery delivery = prefetch(worker, 1).remove();
            world.pauseProducers("out", LATEST_MS);
            worker.client().send(new ProtocolClient.Message("/queue/out", true, Map.of(), new byte[1]), null);
            pass(LATEST_MS + 100);
            accept(worker, delivery);
            pass(100);

            assertEquals(0, world.admin().queue(QUEUE).messages());
            assertEquals(0, world.timeouts());
        });
    }

    @ParameterizedTest
    @EnumSource
    void shouldLeaveASlowWorkerWithADeepPrefetchBufferAlone(GatewayProtocol protocol) {
        world.run(() -> {
            world.fill(QUEUE, 10);
            GatewayClient worker = world.connect(protocol);
            for (ProtocolClient.Delivery delivery : prefetch(worker, 10)) {
                pass(TIMEOUT_MS - 100);
                accept(worker, delivery);
            }
            pass(100);

            assertEquals(0, world.admin().queue(QUEUE).messages());
            assertEquals(0, world.timeouts());
        });
    }

    @ParameterizedTest
    @EnumSource
    void shouldTimeOutOneHungJobOfAWorkerThatSettlesTheOthers(GatewayProtocol protocol) {
        world.run(() -> {
            world.fill(QUEUE, 4);
            GatewayClient worker = world.connect(protocol);
            Queue<ProtocolClient.Delivery> deliveries = prefetch(worker, 4);
            deliveries.remove();
            for (ProtocolClient.Delivery delivery : deliveries) {
                pass(TIMEOUT_MS * 3 / 10);
                accept(worker, delivery);
            }
            pass(TIMEOUT_MS / 2);

            assertClosed(worker);
            assertEquals(List.of("0#2"), drain(world.competitor()));
        });
    }

    @ParameterizedTest
    @EnumSource
    void shouldRollBackTheTransactionOfAHungWorker(GatewayProtocol protocol) {
        world.run(() -> {
            world.fill(QUEUE, 1);
            GatewayClient worker = world.connect(protocol);
            worker.client().openSender(null);
            ProtocolClient.Delivery delivery = prefetch(worker, 1).remove();
            worker.client().begin();
            accept(worker, delivery);
            worker.client().send(new ProtocolClient.Message("/queue/" + QUEUE, true, Map.of(), new byte[1]), null);
            pass(LATEST_MS);

            assertClosed(worker);
            assertEquals(List.of("0#2"), drain(world.competitor()));
        });
    }

    @ParameterizedTest
    @EnumSource
    void shouldNotTimeOutAWorkerForAPauseOfTheBroker(GatewayProtocol protocol) {
        world.run(() -> {
            world.fill(QUEUE, 5);
            GatewayClient worker = world.connect(protocol);
            for (ProtocolClient.Delivery delivery : prefetch(worker, 5)) {
                pass(TIMEOUT_MS / 2);
                world.broker().pause(VirtualScheduler.ms(2 * TIMEOUT_MS));
                accept(worker, delivery);
                pass(2 * TIMEOUT_MS + 100);
            }

            assertEquals(0, world.timeouts());
        });
    }
}
