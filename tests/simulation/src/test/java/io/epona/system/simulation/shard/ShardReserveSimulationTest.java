package io.epona.system.simulation.shard;

import static io.epona.system.simulation.shard.MoveScenario.BOUNDED;
import static io.epona.system.simulation.shard.MoveScenario.NAME;
import static io.epona.system.simulation.shard.MoveScenario.ORDERS;
import static io.epona.system.simulation.shard.MoveScenario.PAST_DEADLINE_MS;
import static io.epona.system.simulation.shard.MoveScenario.REPORTS;
import static io.epona.system.simulation.shard.MoveScenario.SOON_MS;
import static io.epona.system.simulation.shard.MoveScenario.pass;
import static io.epona.system.simulation.shard.MoveScenario.send;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.system.simulation.SimulatedShards;
import io.epona.testing.Extended;
import jakarta.jms.BytesMessage;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.ResourceAllocationException;
import jakarta.jms.Session;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Writes that could take the part of a shard's reserve without which compaction cannot free a full disk. */
@Extended
class ShardReserveSimulationTest {
    private static final int KIB = 1024;

    private SimulatedShards shards;
    private Session sender;

    private void connect(SimulatedShards started) {
        shards = started;
        shards.run(admin -> sender = shards.connect().createSession());
    }

    @AfterEach
    void close() {
        shards.close();
    }

    private void sendBytes(Queue queue, int length) throws JMSException {
        BytesMessage message = sender.createBytesMessage();
        message.writeBytes(new byte[length]);
        sender.createProducer(queue).send(message);
    }

    /** The bodies are admitted by their length, but their chunks do not fill the segments. */
    @Test
    void shouldKeepServingAfterBodiesThatAlmostFit() {
        connect(new SimulatedShards(false));
        shards.run(admin -> {
            MessageConsumer consumer = sender.createConsumer(ORDERS);
            shards.broker(0).setDiskSize(1_216 * KIB);
            for (int kib = 1_040; kib >= 960; kib -= 8) {
                int length = kib * KIB;
                assertThrows(ResourceAllocationException.class, () -> sendBytes(ORDERS, length));
                pass(PAST_DEADLINE_MS);

                send(sender, ORDERS, "small");
                assertEquals("small", consumer.receive(SOON_MS).getBody(String.class));
            }
        });
    }

    /** Only a follower's disk is full, and each move writes several maps to its reserve. */
    @Test
    void shouldLeaveCompactionItsRoomDuringManyMoves() {
        connect(SimulatedShards.ofClusters());
        shards.run(admin -> {
            for (int rule = 0; rule < 12; rule++) {
                admin.shards().move("queue://other" + rule, List.of(1, 2), false, BOUNDED);
            }
            shards.broker(0).setDiskSize(2_048 * KIB);
            assertThrows(ResourceAllocationException.class, () -> {
                for (int sent = 1; true; sent++) {
                    sendBytes(sent % 6 == 0 ? ORDERS : REPORTS, 20 * KIB);
                }
            });
        });

        for (int move = 0; move < 20; move++) {
            List<Integer> target = List.of(1 + move % 2);
            shards.run(admin -> admin.shards().move("queue://other0", target, false, BOUNDED));
        }

        shards.run(admin -> {
            MessageConsumer consumer = sender.createConsumer(ORDERS);
            for (long left = admin.queue(NAME).messages(); left > 0; left--) {
                assertNotNull(consumer.receive(PAST_DEADLINE_MS));
            }
            // Only copying the reports frees the space of the orders.
            pass(120_000);
            sendBytes(ORDERS, 20 * KIB);
        });
    }
}
