package io.epona.system.simulation.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.HandoverSteps;
import io.epona.jms.admin.MoveOptions;
import io.epona.system.simulation.SimulatedShards;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.VirtualScheduler;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The supervisor of shard 0 repairs what a client has changed on only some shards. */
class DefinitionRepairSimulationTest {
    private static final long REPAIR_NS = VirtualScheduler.ms(90_000);
    private static final int GROUPS = 16;

    private final SimulatedShards shards = new SimulatedShards(true);

    @AfterEach
    void close() {
        shards.close();
    }

    private static void place(EponaAdmin admin, String destinations, Integer... numbers) throws JMSException {
        admin.shards().move(destinations, List.of(numbers), false, MoveOptions.DEFAULT);
    }

    private static List<Integer> shardsWithOrders(EponaAdmin admin) throws JMSException {
        List<Integer> found = new ArrayList<>();
        for (int shard : admin.shards().addresses().keySet()) {
            if (HandoverSteps.hasQueue(admin, shard, "orders")) {
                found.add(shard);
            }
        }
        return found;
    }

    @Test
    void shouldCopyBackAQueueThatStillHasMessagesOnAnotherShard() {
        shards.run(admin -> {
            admin.setQueueProperties("orders", true, Map.of("maxDeliveries", "3"));
            place(admin, "queue://orders", 0, 1);
            Session session = shards.connect().createSession();
            for (int group = 0; group < GROUPS; group++) {
                Message message = session.createMessage();
                message.setStringProperty("JMSXGroupID", "g" + group);
                session.createProducer(session.createQueue("orders")).send(message);
            }
            HandoverSteps.deleteQueue(admin, 0, "orders");
            long left = admin.queue("orders").messages();

            Coroutine.delay(REPAIR_NS);

            assertEquals(List.of(), admin.shards().definitionDifferences());
            assertEquals(List.of(0, 1, 2), shardsWithOrders(admin));
            assertEquals(left, admin.queue("orders").messages());
        });
    }

    @Test
    void shouldCopyBackAQueueWithoutProperties() {
        shards.run(admin -> {
            admin.createQueue("orders");
            place(admin, "queue://orders", 0, 1);
            HandoverSteps.deleteQueue(admin, 0, "orders");

            Coroutine.delay(REPAIR_NS);

            assertEquals(List.of(0, 1, 2), shardsWithOrders(admin));
        });
    }

    @Test
    void shouldFinishADeletionThatHasReachedAllShardsWithSlots() {
        shards.run(admin -> {
            admin.setQueueProperties("orders", true, Map.of("maxDeliveries", "3"));
            place(admin, "queue://orders", 0, 1);
            HandoverSteps.deleteQueue(admin, 0, "orders");
            HandoverSteps.deleteQueue(admin, 1, "orders");

            Coroutine.delay(REPAIR_NS);

            assertEquals(List.of(), shardsWithOrders(admin));
        });
    }

    @Test
    void shouldRepairASubscriptionWhileADrainWaits() {
        shards.run(admin -> {
            place(admin, "topic://prices", 0, 1);
            Session session = shards.connect().createSession();
            session.createSharedDurableConsumer(session.createTopic("prices"), "billing")
                    .close();
            keepShard2FromEmptying(admin);
            HandoverSteps.recordDrain(admin, 2);
            Coroutine.delay(VirtualScheduler.ms(10_000));
            HandoverSteps.deleteSubscription(admin, 0, "billing");
            assertEquals(1, admin.shards().definitionDifferences().size());

            Coroutine.delay(REPAIR_NS);

            assertEquals(3, admin.shards().addresses().size(), "drain still waits");
            assertEquals(List.of(), admin.shards().definitionDifferences());
        });
    }

    /** Leaves a message in flight there. */
    private void keepShard2FromEmptying(EponaAdmin admin) throws JMSException {
        place(admin, "queue://orders", 2);
        Session slow = shards.connect().createSession(Session.CLIENT_ACKNOWLEDGE);
        slow.createProducer(slow.createQueue("orders")).send(slow.createMessage());
        slow.createConsumer(slow.createQueue("orders")).receive();
        admin.shards().move("queue://orders", List.of(0), false, new MoveOptions(Duration.ZERO, true, _ -> {}));
    }
}
