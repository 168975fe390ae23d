package io.epona.system.simulation.shard;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.HandoverSteps;
import io.epona.jms.admin.MoveOptions;
import io.epona.jms.admin.Schedule;
import io.epona.jms.destination.EponaQueue;
import io.epona.protocol.shard.BacklogReceipt;
import io.epona.system.simulation.SimulatedShards;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.VirtualScheduler;
import jakarta.jms.BytesMessage;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A move's target whose disk fills with messages that it holds until the move ends, or is slow. */
class FullTargetSimulationTest {
    private static final Queue ORDERS = new EponaQueue("orders");
    private static final int BODY_LENGTH = 4096;
    private static final long DISK_SIZE = 2 * 1024 * 1024;

    private final SimulatedShards shards = new SimulatedShards(false);
    private final List<String> progress = new ArrayList<>();
    private final MoveOptions bounded = new MoveOptions(Duration.ofSeconds(30), false, progress::add);

    @AfterEach
    void close() {
        shards.close();
    }

    /** @param item null for none */
    private static void send(Session session, String group, String item) throws JMSException {
        BytesMessage message = session.createBytesMessage();
        message.writeBytes(new byte[BODY_LENGTH]);
        message.setStringProperty("JMSXGroupID", group);
        message.setStringProperty("item", item);
        session.createProducer(ORDERS).send(message);
    }

    private static void fillTarget(Session session) {
        JMSException full = assertThrows(JMSException.class, () -> {
            while (true) {
                send(session, "g", null);
            }
        });
        assertTrue(full.getMessage().contains("disk is full"), full.getMessage());
    }

    private static List<String> consumeItems(Session session) throws JMSException {
        List<String> items = new ArrayList<>();
        try (MessageConsumer consumer = session.createConsumer(ORDERS)) {
            for (Message next = consumer.receive(2_000); next != null; next = consumer.receive(2_000)) {
                if (next.getStringProperty("item") != null) {
                    items.add(next.getStringProperty("item"));
                }
            }
        }
        return items;
    }

    @Test
    void shouldGiveAFullTargetTheIdsOfALateCommit() {
        shards.run(admin -> {
            admin.setQueueProperties("orders", true, Map.of("duplicateIdKey", "item"));
            Session session = shards.connect().createSession();
            Session late = shards.connect().createSession(Session.SESSION_TRANSACTED);
            send(late, "g", "late");
            HandoverSteps.assign(admin, "queue://orders", 1);
            shards.broker(1).setDiskSize(DISK_SIZE);
            fillTarget(session);
            late.commit();
            assertEquals(List.of("late"), consumeItems(session));

            admin.shards().resume(bounded);

            assertEquals(List.of(), consumeItems(session));
            Coroutine.delay(VirtualScheduler.ms(10_000));
            send(session, "g", "late");
            send(session, "g", "new");
            assertEquals(List.of("new"), consumeItems(session), progress::toString);
        });
    }

    @Test
    void shouldHandOverAllSchedulesBeforeABacklogFillsTheTarget() {
        shards.run(admin -> {
            admin.createQueue("orders");
            admin.shards().move("queue://orders", List.of(1), false, bounded);
            admin.createSchedule(new Schedule("year", "0 9 1 1 *", ZoneOffset.UTC, "queue://orders", ""));
            admin.shards().move("queue://orders", List.of(0, 1), false, bounded);
            assertEquals(1, scheduleCount(admin, 1));
            Session session = shards.connect().createSession();
            for (int i = 0; i < 3 * DISK_SIZE / BODY_LENGTH; i++) {
                send(session, "g" + i, null);
            }
            shards.broker(2).setDiskSize(DISK_SIZE);
            JMSException blocked = assertThrows(
                    JMSException.class, () -> admin.shards().move("queue://orders", List.of(2), false, bounded));
            assertTrue(blocked.getMessage().contains("disk is full"), blocked.getMessage());

            assertTrue(blocked.getMessage().contains("shard 0 has earlier messages"), blocked.getMessage());
            assertEquals(List.of(0, 1), List.of(scheduleCount(admin, 1), scheduleCount(admin, 2)));
            consumeItems(session);
            admin.shards().resume(bounded);
        });
    }

    @Test
    void shouldHandOverAScheduleAfterTheHoldIfSendersHaveFilledTheTarget() {
        shards.run(admin -> {
            admin.createQueue("orders");
            admin.createSchedule(new Schedule("minute", "* * * * *", ZoneOffset.UTC, "queue://orders", ""));
            Session session = shards.connect().createSession();
            HandoverSteps.assign(admin, "queue://orders", 1);
            shards.broker(1).setDiskSize(DISK_SIZE);
            fillTarget(session);
            consumeItems(session);
            Coroutine.delay(VirtualScheduler.ms(120_000));
            assertEquals(0, admin.shards().status().shards().getFirst().messages(), "sent on the source");

            admin.shards().resume(bounded);

            assertTrue(progress.toString().contains("shard 0 has postponed schedules"), progress::toString);
            consumeItems(session);
            Coroutine.delay(VirtualScheduler.ms(10_000));
            admin.shards().resume(bounded);
            assertEquals(List.of(0, 1), List.of(scheduleCount(admin, 0), scheduleCount(admin, 1)));
        });
    }

    private static int scheduleCount(EponaAdmin admin, int shard) throws JMSException {
        List<Map<String, Object>> rows = new ArrayList<>();
        admin.shards().forEachRow(shard, "schedules", "", rows::add);
        return rows.size();
    }

    /** The second client finds a transfer of the first open, in the step that is for duplicate ids. */
    @Test
    void shouldCountDownAndClaimNoDuplicateIdsWhileATargetIsSlow() {
        shards.run(_ -> {
            Session session = shards.connect().createSession(Session.SESSION_TRANSACTED);
            for (int i = 0; i < 40; i++) {
                Message message = session.createTextMessage("x".repeat(50_000));
                session.createProducer(session.createQueue(i < 30 ? "orders" : "unrelated"))
                        .send(message);
                session.commit();
            }
        });
        Coroutine first = shards.start(admin -> {
            MoveOptions options = new MoveOptions(bounded.timeout(), false, line -> {
                progress.add(line);
                if (line.endsWith("assigned")) {
                    // The step for schedules must then carry messages, as if another client had opened their transfer.
                    assertDoesNotThrow(() -> HandoverSteps.takeMoving(admin, 0, BacklogReceipt.NONE));
                }
            });
            admin.shards().move("queue://orders", List.of(1), false, options);
        });
        shards.start(_ -> {
            while (!first.isOver()) {
                shards.broker(1).stallDisk(VirtualScheduler.ms(3_000));
                Coroutine.delay(VirtualScheduler.ms(100));
            }
        });
        shards.run(admin -> {
            while (progress.stream().noneMatch(line -> line.startsWith("waiting, shard 0 has earlier"))) {
                Coroutine.delay(VirtualScheduler.ms(100));
            }
            admin.shards().resume(bounded);
        });

        List<String> waits = progress.stream()
                .filter(line -> line.startsWith("waiting, shard 0"))
                .toList();
        assertTrue(waits.stream().anyMatch(line -> line.contains("has not finished its handover")), waits::toString);
        assertTrue(waits.stream().noneMatch(line -> line.matches(".*(duplicate ids|schedules).*")), waits::toString);
        assertTrue(waits.stream().noneMatch(line -> line.endsWith("estimatedLeft=0")), waits::toString);
        assertTrue(waits.getFirst().matches(".*: handover estimatedLeft=[12][0-9]"), waits::toString);
    }
}
