package io.epona.system.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.SimulatedAdmins;
import io.epona.jms.destination.EponaQueue;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.VirtualScheduler;
import io.epona.testing.production.Login;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Ordinary applications on the queues of one rule: an idle cached consumer, a slow listener, a worker with a long job, and listeners whose
 * messages have a time to live or a limit that evicts. No move may cost them a message, or keep a listener waiting for long.
 */
final class MoveBystanders {
    static final String DESTINATIONS = "queue://side.#";

    /** A fence that waits for a slow link, a command that dies and its supervisor's takeover, and the deadline of a hold. */
    private static final long MAX_PAUSE_MS = 16_000;

    private static final long LONG_JOB_MS = 25_000;
    private static final long INTERVAL_MS = 500;
    private static final long TIME_TO_LIVE_MS = 1_000;
    private static final int MAX_ROUNDS = 80;
    private static final String CACHED = "side.cached";
    private static final String SLOW = "side.slow";
    private static final String JOBS = "side.jobs";
    private static final String EXPIRING = "side.expiring";
    private static final String LIMITED = "side.limited";

    private final Workload workload;
    private final Scenario scenario;
    private final ClientMachine machine;
    private final Map<String, List<Integer>> received = new TreeMap<>();
    private Connection producing;
    private Connection consuming;
    private MessageConsumer cached;
    private Coroutine producer;
    private Coroutine worker;
    private int rounds;
    private boolean isEnding;

    MoveBystanders(Workload workload, ClientMachine machine) {
        this.workload = workload;
        this.scenario = workload.scenario;
        this.machine = machine;
    }

    /** Runs in a coroutine, in a scenario without faults. */
    void start() throws JMSException {
        EponaAdmin admin = SimulatedAdmins.connect(
                scenario.uri(0, ""), scenario.accounts().credentials(Login.OPERATOR), machine.newPlatform());
        admin.setQueueProperties(LIMITED, true, Map.of("maxMessages", "2", "atLimit", "dropOldest"));
        admin.close();
        // An administrator is exempt from the send rate that the other applications use up.
        producing = connect(Login.OPERATOR, "");
        consuming = connect(Login.CONSUMER, "&prefetchMessages=" + Scenario.oneOf(workload.random, List.of(1, 1_000)));
        Session session = producing.createSession();
        send(session, CACHED, 0);
        send(session, CACHED, 1);
        cached = consuming.createSession().createConsumer(new EponaQueue(CACHED));
        cached.receive();
        send(session, JOBS, -1);
        startLongJob();
        for (String queue : List.of(SLOW, JOBS, EXPIRING, LIMITED)) {
            received.put(queue, new ArrayList<>());
            consuming
                    .createSession()
                    .createConsumer(new EponaQueue(queue))
                    .setMessageListener(message -> onMessage(queue, message));
        }
        producer = Coroutine.start(machine.process(), "bystanders' producer", () -> {
            for (; !isEnding && rounds < MAX_ROUNDS; rounds++) {
                for (String queue : received.keySet()) {
                    send(session, queue, rounds);
                }
                Coroutine.delay(VirtualScheduler.ms(INTERVAL_MS));
            }
        });
    }

    private Connection connect(Login login, String options) throws JMSException {
        Connection connection = scenario.accounts()
                .factory(scenario.uri(0, options), login)
                .with(machine.runtime())
                .createConnection();
        connection.setExceptionListener(e -> workload.observer.fail("connection of a bystander has failed", e));
        connection.start();
        return connection;
    }

    /** In half of the runs the job ends at once, so that the later moves overlap with the other applications. */
    private void startLongJob() throws JMSException {
        Session session = consuming.createSession(Session.SESSION_TRANSACTED);
        try (MessageConsumer consumer = session.createConsumer(new EponaQueue(JOBS))) {
            consumer.receive();
        }
        worker = Coroutine.start(machine.process(), "long job", () -> {
            Coroutine.delay(VirtualScheduler.ms(workload.random.nextBoolean() ? LONG_JOB_MS : 0));
            session.commit();
        });
    }

    private static void send(Session session, String queue, int round) throws JMSException {
        Message message = session.createMessage();
        message.setIntProperty("round", round);
        try (MessageProducer sender = session.createProducer(new EponaQueue(queue))) {
            sender.setTimeToLive(queue.equals(EXPIRING) ? TIME_TO_LIVE_MS : 0);
            sender.send(message);
        }
    }

    private void onMessage(String queue, Message message) {
        try {
            received.get(queue).add(message.getIntProperty("round"));
            long pauseMs = workload.scheduler.nowMs() - message.getJMSTimestamp();
            if (pauseMs > MAX_PAUSE_MS) {
                workload.observer.fail("a move has stalled a listener: queue=" + queue + " pauseMs=" + pauseMs, null);
            } else if (queue.equals(SLOW)) {
                Coroutine.delay(VirtualScheduler.ms(INTERVAL_MS / 2));
            }
        } catch (JMSException e) {
            workload.observer.fail("message of a bystander cannot be read", e);
        }
    }

    /** Runs after the moves, and leaves the queues empty. */
    void check() throws JMSException {
        isEnding = true;
        Coroutine.await(() -> producer.isOver() && worker.isOver());
        long endMs = workload.scheduler.nowMs() + MAX_PAUSE_MS;
        Coroutine.await(() -> workload.scheduler.nowMs() > endMs
                || received.values().stream().allMatch(each -> each.size() >= rounds));
        List<Integer> sent = IntStream.range(0, rounds).boxed().toList();
        received.forEach((queue, each) -> assertEquals(sent, each, queue));
        Message kept = cached.receive(MAX_PAUSE_MS);
        assertNotNull(kept, CACHED);
        assertFalse(kept.getJMSRedelivered(), CACHED);
        consuming.close();
        producing.close();
    }
}
