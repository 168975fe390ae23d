package io.epona.system.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaConnectionFactory;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.SimulatedBroker;
import io.epona.system.simulation.world.VirtualScheduler;
import io.epona.testing.production.Login;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Freezes or stops one shard, and checks on the virtual clock that an application on another hardly notices. One that
 * needs the shard uses up no delivery attempts.
 */
final class ShardOutage {
    private static final long OUTAGE_NS = VirtualScheduler.ms(30_000);
    /** For all rounds together: the client notices the silence once on an old connection, and once on a new one. */
    private static final long DELAY_LIMIT_MS = 4_000;

    private static final int ROUND_COUNT = 6;
    private static final int FORWARDING_ATTEMPTS = 3;

    private final Workload workload;
    private final Scenario scenario;
    private final ClientMachine machine;
    private final List<SimulatedBroker> brokers;

    ShardOutage(Workload workload, ClientMachine machine, List<SimulatedBroker> brokers) {
        this.workload = workload;
        this.scenario = workload.scenario;
        this.machine = machine;
        this.brokers = brokers;
    }

    /** An outage needs a scenario with faults, and room on the shards. */
    static boolean fits(Scenario scenario) {
        return scenario.has(Feature.SHARDS)
                && !scenario.isHealthy()
                && !scenario.has(Feature.TINY_DISK)
                && !scenario.has(Feature.SMALL_HEAP);
    }

    /** Runs when the other applications and the faults have ended. */
    void run(ShardOperator operator) {
        int healthy = workload.random.nextInt(2);
        operator.place("queue://bystander", healthy);
        operator.place("topic://bystanders", healthy);
        operator.place("queue://absent", 1 - healthy);
        EponaConnectionFactory factory = scenario.accounts()
                .factory(
                        scenario.uri(
                                healthy,
                                "&temporaryFailover=1&prefetchMessages="
                                        + Scenario.oneOf(workload.random, List.of(0, 1, 9))),
                        Login.APPLICATION)
                .with(machine.runtime());
        Coroutine thread = Coroutine.start(machine.process(), "bystander", () -> outlast(factory, 1 - healthy));
        if (!workload.scheduler.runUntil(thread::isOver, 2 * OUTAGE_NS)) {
            throw thread.stuck("call waits for a shard that it does not need");
        }
    }

    private void outlast(EponaConnectionFactory factory, int failed) throws JMSException {
        Connection old = factory.createConnection();
        work(old, "before");
        boolean isFrozen = workload.random.nextBoolean();
        long startNs = workload.scheduler.nowNs();
        workload.scheduler.after(0, () -> fail(brokers.get(failed), isFrozen));
        for (int round = 0; round < ROUND_COUNT; round++) {
            Connection connection = workload.random.nextBoolean() ? old : factory.createConnection();
            work(connection, "round" + round);
            if (connection != old) {
                if (!isFrozen || failed != 0) {
                    useTemporaryQueue(connection);
                }
                connection.close();
            }
        }
        long elapsedMs = TimeUnit.NANOSECONDS.toMillis(workload.scheduler.nowNs() - startNs);
        assertTrue(elapsedMs < DELAY_LIMIT_MS, "a failed shard has delayed another: elapsedMs=" + elapsedMs);
        old.close();
        try (Connection connection = factory.createConnection()) {
            // This waits for the connect timeout if shard 0 is frozen.
            useTemporaryQueue(connection);
        }
        if (!isFrozen) {
            failToForward(1 - failed);
        }
        workload.observer.count(isFrozen ? "bystander of a frozen shard" : "bystander of an absent shard", "");
        Coroutine.delay(OUTAGE_NS);
    }

    private void failToForward(int healthy) throws JMSException {
        Connection connection = scenario.accounts()
                .factory(scenario.address(healthy) + "?resumeTimeoutMs=500&sendTimeoutMs=500", Login.APPLICATION)
                .with(machine.runtime())
                .createConnection();
        connection.start();
        Session session = connection.createSession(Session.SESSION_TRANSACTED);
        Queue input = session.createQueue("bystander");
        session.createProducer(input).send(session.createMessage());
        session.commit();
        MessageConsumer consumer = session.createConsumer(input);
        for (int attempt = 1; attempt <= FORWARDING_ATTEMPTS; attempt++) {
            Message message = consumer.receive();
            assertEquals(Math.min(attempt, 2), message.getIntProperty("JMSXDeliveryCount"), "attempt=" + attempt);
            assertThrows(JMSException.class, () -> {
                session.createProducer(session.createQueue("absent")).send(message);
                session.commit();
            });
            session.rollback();
        }
        consumer.receive();
        session.commit();
        connection.close();
        workload.observer.count("uncounted rollback", "");
    }

    private void fail(SimulatedBroker broker, boolean isFrozen) {
        if (isFrozen) {
            broker.pause(OUTAGE_NS);
        } else {
            broker.stop(SimulatedBroker.Stop.GRACEFUL);
            workload.scheduler.after(OUTAGE_NS, broker::start);
        }
    }

    private void work(Connection connection, String text) throws JMSException {
        connection.start();
        Session session = connection.createSession(Session.SESSION_TRANSACTED);
        passThrough(session, session.createQueue("bystander"), text);
        Topic topic = session.createTopic("bystanders");
        MessageConsumer subscriber = session.createSharedDurableConsumer(topic, "bystander");
        session.createProducer(topic).send(session.createTextMessage(text));
        session.commit();
        receiveOnly(session, subscriber, text);
        session.close();
        connection.stop();
    }

    /** An old connection would ask a frozen shard 0, until it has missed its heartbeats. */
    private static void useTemporaryQueue(Connection connection) throws JMSException {
        connection.start();
        Session session = connection.createSession(Session.SESSION_TRANSACTED);
        passThrough(session, session.createTemporaryQueue(), "reply");
    }

    private static void passThrough(Session session, Queue queue, String text) throws JMSException {
        session.createProducer(queue).send(session.createTextMessage(text));
        session.commit();
        assertEquals(
                1,
                Collections.list((Enumeration<?>) session.createBrowser(queue).getEnumeration())
                        .size());
        receiveOnly(session, session.createConsumer(queue), text);
    }

    private static void receiveOnly(Session session, MessageConsumer consumer, String text) throws JMSException {
        assertEquals(text, consumer.receive().getBody(String.class));
        session.rollback();
        assertEquals(text, consumer.receive().getBody(String.class));
        session.commit();
        assertNull(consumer.receiveNoWait());
        consumer.close();
    }
}
