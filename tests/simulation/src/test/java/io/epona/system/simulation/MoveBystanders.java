package io.epona.system.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.epona.jms.EponaJms;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.SimulatedAdmins;
import io.epona.jms.destination.EponaQueue;
import io.epona.system.simulation.history.Outcome;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.VirtualScheduler;
import io.epona.testing.production.Login;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageListener;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Ordinary applications on the queues of one rule: an idle cached consumer, a slow listener, a worker with a long job,
 * a consumer that leaves the first message of a group unacknowledged, and listeners whose messages have a time to live
 * or a limit that evicts. No move may cost them a message, or keep a listener waiting for long. Only an outage of a
 * broker or a lack of room excuses a pause, an expiry or an eviction.
 */
final class MoveBystanders {
    static final String DESTINATIONS = "queue://side.#";

    /**
     * A pause that waits for a slow link, a command that dies and its supervisor's takeover, and the deadline of a
     * hold.
     */
    private static final long MAX_PAUSE_MS = 16_000;

    private static final long LONG_JOB_MS = 25_000;
    private static final long UNACKNOWLEDGED_MS = 45_000;
    private static final long INTERVAL_MS = 500;
    private static final long TIME_TO_LIVE_MS = 1_000;
    private static final int MAX_ROUNDS = 80;
    private static final int LONG_JOB = -1;
    private static final String CACHED = "side.cached";
    private static final String SLOW = "side.slow";
    private static final String JOBS = "side.jobs";
    private static final String EXPIRING = "side.expiring";
    private static final String LIMITED = "side.limited";
    private static final String GROUPED = "side.grouped";

    private final Workload workload;
    private final Scenario scenario;
    private final ClientMachine machine;
    private final Map<String, List<Integer>> received = new TreeMap<>();
    private final List<Sent> sent = new ArrayList<>();
    private Session sender;
    private Session job;
    private Connection producing;
    private Connection consuming;
    private Connection competing;
    private MessageConsumer cached;
    private MessageConsumer groupOwner;
    private Message firstOfGroup;
    private Coroutine producer;
    private Coroutine worker;
    private Coroutine groupWorker;
    private int rounds;
    private boolean isEnding;

    private record Sent(String queue, int round, long timeMs, Outcome outcome) {}

    MoveBystanders(Workload workload, ClientMachine machine) {
        this.workload = workload;
        this.scenario = workload.scenario;
        this.machine = machine;
    }

    /** Runs in a coroutine, before the faults. */
    void connect() throws JMSException {
        EponaAdmin admin = SimulatedAdmins.connect(
                scenario.uri(0, ""), scenario.accounts().credentials(Login.OPERATOR), machine.newPlatform());
        admin.setQueueProperties(LIMITED, true, Map.of("maxMessages", "2", "atLimit", "dropOldest"));
        admin.close();
        // An administrator is exempt from the send rate that the other applications use up.
        producing = connect(Login.OPERATOR, "");
        consuming = connect(Login.CONSUMER, "&prefetchMessages=" + Scenario.oneOf(workload.random, List.of(1, 1_000)));
        sender = producing.createSession();
        send(CACHED, 0);
        send(CACHED, 1);
        cached = consuming.createSession().createConsumer(new EponaQueue(CACHED));
        cached.receive();
        send(JOBS, LONG_JOB);
        job = consuming.createSession(Session.SESSION_TRANSACTED);
        try (MessageConsumer consumer = job.createConsumer(new EponaQueue(JOBS))) {
            consumer.receive();
        }
        for (String queue : List.of(SLOW, JOBS, EXPIRING, LIMITED)) {
            received.put(queue, new ArrayList<>());
            consuming
                    .createSession()
                    .createConsumer(new EponaQueue(queue))
                    .setMessageListener(message -> onMessage(queue, message));
        }
        beginGroup();
    }

    private void beginGroup() throws JMSException {
        received.put(GROUPED, new ArrayList<>());
        send(GROUPED, LONG_JOB);
        groupOwner = consuming.createSession(EponaJms.INDIVIDUAL_ACKNOWLEDGE).createConsumer(new EponaQueue(GROUPED));
        firstOfGroup = groupOwner.receive();
        if (workload.random.nextBoolean()) {
            competing = connect(Login.CONSUMER, "");
            competing.createSession().createConsumer(new EponaQueue(GROUPED)).setMessageListener(message -> {
                if (firstOfGroup != null && scenario.isHealthy()) {
                    workload.observer.fail("a move has given a group to two consumers", null);
                }
                onMessage(GROUPED, message);
            });
        }
    }

    /** In a quarter of the trials, only the deadline of the hold lets the consumer continue its group in time. */
    private void continueGroup() throws JMSException {
        long endMs = workload.scheduler.nowMs() + (workload.random.nextInt(4) == 0 ? UNACKNOWLEDGED_MS : 0);
        MessageListener listener = message -> {
            onMessage(GROUPED, message);
            acknowledge(message);
        };
        while (workload.scheduler.nowMs() < endMs) {
            Optional.ofNullable(groupOwner.receive(INTERVAL_MS)).ifPresent(listener::onMessage);
        }
        Message first = firstOfGroup;
        firstOfGroup = null;
        acknowledge(first);
        groupOwner.setMessageListener(listener);
    }

    private void acknowledge(Message message) {
        try {
            message.acknowledge();
        } catch (JMSException e) {
            workload.observer.onException("bystander's acknowledge", GROUPED, e, false);
        }
    }

    void start() {
        worker = Coroutine.start(machine.process(), "long job", this::finishLongJob);
        groupWorker = Coroutine.start(machine.process(), "owner of a group", this::continueGroup);
        producer = Coroutine.start(machine.process(), "bystanders' producer", () -> {
            for (; !isEnding && rounds < MAX_ROUNDS; rounds++) {
                for (String queue : received.keySet()) {
                    sent.add(new Sent(queue, rounds, workload.scheduler.nowMs(), trySend(queue)));
                }
                Coroutine.delay(VirtualScheduler.ms(INTERVAL_MS));
            }
        });
    }

    private Connection connect(Login login, String options) throws JMSException {
        String uri = scenario.uri(0, options).replaceFirst("resumeTimeoutMs=\\d+", "resumeTimeoutMs=0");
        Connection connection =
                scenario.accounts().factory(uri, login).with(machine.runtime()).createConnection();
        connection.setExceptionListener(e -> workload.observer.fail("connection of a bystander has failed", e));
        connection.start();
        return connection;
    }

    /** In half of the trials the job ends at once, so that the later moves overlap with the other applications. */
    private void finishLongJob() {
        Coroutine.delay(VirtualScheduler.ms(workload.random.nextBoolean() ? LONG_JOB_MS : 0));
        try (Session session = job) {
            session.commit();
        } catch (JMSException e) {
            workload.observer.onException("long job", JOBS, e, false);
        }
    }

    private Outcome trySend(String queue) {
        try {
            send(queue, rounds);
            return Outcome.CONFIRMED;
        } catch (JMSException e) {
            if (scenario.isHealthy()) {
                workload.observer.fail("send of a bystander has failed", e);
            }
            return workload.observer.onException("bystander's send", queue, e, false);
        }
    }

    private void send(String queue, int round) throws JMSException {
        Message message = sender.createMessage();
        message.setIntProperty("round", round);
        // The timestamp omits the senders' pause.
        message.setLongProperty("sentMs", workload.scheduler.nowMs());
        message.setStringProperty("JMSXGroupID", queue.equals(GROUPED) ? "g" : null);
        try (MessageProducer each = sender.createProducer(new EponaQueue(queue))) {
            each.setTimeToLive(List.of(EXPIRING, GROUPED).contains(queue) && round != LONG_JOB ? TIME_TO_LIVE_MS : 0);
            each.send(message);
        }
    }

    private static long maxPauseMs(String queue) {
        return MAX_PAUSE_MS + (queue.equals(GROUPED) ? Scenario.OVERDUE_HOLD_MS : 0);
    }

    private boolean isDisturbed(String queue, long sentMs) {
        return !scenario.hasRoom() || workload.outages.overlap(sentMs, sentMs + maxPauseMs(queue));
    }

    private boolean mustArrive(Sent message) {
        boolean isPerishable = List.of(EXPIRING, LIMITED, GROUPED).contains(message.queue());
        return message.outcome() == Outcome.CONFIRMED
                && !(isPerishable && isDisturbed(message.queue(), message.timeMs()));
    }

    private boolean hasArrived(Sent message) {
        return received.get(message.queue()).contains(message.round());
    }

    private void onMessage(String queue, Message message) {
        try {
            int round = message.getIntProperty("round");
            boolean isRepeated = round == LONG_JOB || received.get(queue).contains(round);
            if (isRepeated && message.getJMSRedelivered() && !scenario.isHealthy()) {
                return;
            }
            received.get(queue).add(round);
            long sentMs = message.getLongProperty("sentMs");
            long pauseMs = workload.scheduler.nowMs() - sentMs;
            if (pauseMs > maxPauseMs(queue) && !isDisturbed(queue, sentMs)) {
                workload.observer.fail("a move has stalled a listener: queue=" + queue + " pauseMs=" + pauseMs, null);
            } else if (queue.equals(SLOW)) {
                Coroutine.delay(VirtualScheduler.ms(INTERVAL_MS / 2));
            }
        } catch (JMSException e) {
            workload.observer.fail("message of a bystander cannot be read", e);
        }
    }

    /** Runs after the faults and the moves, and leaves the queues empty. */
    void check() throws JMSException {
        isEnding = true;
        Coroutine.await(() -> producer.isOver() && worker.isOver() && groupWorker.isOver());
        long endMs = workload.scheduler.nowMs() + MAX_PAUSE_MS;
        Coroutine.await(() -> workload.scheduler.nowMs() > endMs
                || sent.stream().allMatch(each -> each.outcome() == Outcome.REJECTED || hasArrived(each)));
        received.forEach((queue, actual) -> {
            List<Integer> expected = sent.stream()
                    .filter(each -> each.queue().equals(queue))
                    .filter(each -> mustArrive(each) || each.outcome() != Outcome.REJECTED && hasArrived(each))
                    .map(Sent::round)
                    .toList();
            assertEquals(expected, actual, queue);
        });
        Message kept = cached.receive(MAX_PAUSE_MS);
        assertNotNull(kept, CACHED);
        assertEquals(1, kept.getIntProperty("round"), CACHED);
        assertFalse(kept.getJMSRedelivered() && !workload.outages.overlap(0, Long.MAX_VALUE), CACHED);
        consuming.close();
        producing.close();
        if (competing != null) {
            competing.close();
        }
    }
}
