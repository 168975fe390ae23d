package io.epona.system.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.settings.DuplicateDetection;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.Schedule;
import io.epona.jms.admin.SimulatedAdmins;
import io.epona.testing.production.Login;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * A queue with delayed messages, their duplicate ids and a schedule. Nobody uses it during the trial, but its moves
 * must keep all of them.
 */
final class ParkedWork {
    private static final String QUEUE = "parked";
    static final String DESTINATION = "queue://" + QUEUE;

    private static final String ASIDE = "aside";
    private static final int GROUPS = 4;
    private static final long CENTURY_MS = TimeUnit.DAYS.toMillis(36_500);
    private static final long MINUTE_MS = 60_000;
    private static final long RECEIVE_TIMEOUT_MS = 500;

    private final Workload workload;
    private final Scenario scenario;
    private final ClientMachine machine;
    private final Map<String, List<String>> sent = new TreeMap<>();
    private int count;

    ParkedWork(Workload workload, ClientMachine machine) {
        this.workload = workload;
        this.scenario = workload.scenario;
        this.machine = machine;
    }

    /** Runs before the faults. */
    void create(Connection connection) throws JMSException {
        if (scenario.has(Feature.SHARD_MOVES)) {
            count = 1 + workload.random.nextInt(40);
            send(connection, CENTURY_MS);
            for (int i = 0; i < count; i++) {
                sent.computeIfAbsent(groupOf(i), _ -> new ArrayList<>()).add(Integer.toString(i));
            }
            EponaAdmin admin = admin();
            admin.createSchedule(new Schedule(QUEUE, "* * * * *", ZoneOffset.UTC, DESTINATION, "", Map.of()));
            admin.close();
        }
    }

    /** Empty for none. */
    private static String groupOf(int index) {
        return index % GROUPS == 0 ? "" : "g" + index % GROUPS;
    }

    private void send(Connection connection, long delayMs) throws JMSException {
        Session session = connection.createSession(Session.SESSION_TRANSACTED);
        MessageProducer producer = session.createProducer(session.createQueue(QUEUE));
        producer.setDeliveryDelay(delayMs);
        for (int i = 0; i < count; i++) {
            Message message = session.createTextMessage(Integer.toString(i));
            if (!groupOf(i).isEmpty()) {
                message.setStringProperty("JMSXGroupID", groupOf(i));
            }
            message.setStringProperty(DuplicateDetection.DEFAULT.idKey(), "id" + i);
            producer.send(message);
        }
        session.commit();
        session.close();
    }

    private EponaAdmin admin() throws JMSException {
        return SimulatedAdmins.connect(
                scenario.uri(0, ""), scenario.accounts().credentials(Login.OPERATOR), machine.newPlatform());
    }

    /** Runs after the faults and moves, and leaves the queue empty. */
    void check(Connection connection) throws JMSException {
        if (count == 0) {
            return;
        }
        send(connection, 0);
        EponaAdmin admin = admin();
        admin.deleteSchedule(QUEUE);
        // The other queue is on shard 0, wherever the moves have left this one.
        admin.createQueue(ASIDE);
        admin.move(QUEUE, ASIDE, "", EponaAdmin.NO_LIMIT, _ -> {});
        admin.move(ASIDE, QUEUE, "", EponaAdmin.NO_LIMIT, _ -> {});
        assertEquals(count, admin.queue(QUEUE).delayed(), "delayed messages");
        admin.delayed(QUEUE).reschedule("", Instant.EPOCH, EponaAdmin.NO_LIMIT, _ -> {});
        admin.close();
        Session session = connection.createSession(Session.SESSION_TRANSACTED);
        MessageConsumer consumer = session.createConsumer(session.createQueue(QUEUE));
        Map<String, List<String>> received = new TreeMap<>();
        List<Long> dueTimesMs = new ArrayList<>();
        for (Message next = consumer.receive(RECEIVE_TIMEOUT_MS);
                next != null;
                next = consumer.receive(RECEIVE_TIMEOUT_MS)) {
            if (next.propertyExists("JMS_Epona_DueTime")) {
                dueTimesMs.add(next.getLongProperty("JMS_Epona_DueTime"));
            } else {
                String key = Objects.toString(next.getStringProperty("JMSXGroupID"), "");
                received.computeIfAbsent(key, _ -> new ArrayList<>()).add(next.getBody(String.class));
            }
        }
        session.commit();
        assertEquals(sent, received, "parked messages");
        Collections.sort(dueTimesMs);
        for (int i = 1; i < dueTimesMs.size(); i++) {
            assertEquals(MINUTE_MS, dueTimesMs.get(i) - dueTimesMs.get(i - 1), "due times=" + dueTimesMs);
        }
    }
}
