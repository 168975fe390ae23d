package io.epona.system.simulation;

import static io.epona.system.simulation.AckTimeoutFixture.LATEST_MS;
import static io.epona.system.simulation.AckTimeoutFixture.QUEUE;
import static io.epona.system.simulation.AckTimeoutFixture.TIMEOUT_MS;
import static io.epona.system.simulation.AckTimeoutFixture.drain;
import static io.epona.system.simulation.AckTimeoutFixture.pass;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.system.simulation.AckTimeoutFixture.GatewayClient;
import io.epona.system.simulation.gateway.ProtocolClient;
import io.epona.system.simulation.world.VirtualScheduler;
import jakarta.jms.MessageConsumer;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The acknowledgement timeout for AMQP and STOMP clients, on a simulated clock. */
class GatewayAckTimeoutTest {
    private final AckTimeoutFixture world = new AckTimeoutFixture();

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
