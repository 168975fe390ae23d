package io.epona.system.simulation;

import io.epona.protocol.ErrorCode;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.VirtualScheduler;
import io.epona.testing.production.Login;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.util.Optional;

/**
 * An application that uses all that its quotas allow, and keeps asking for more. Under every fault it must keep what it
 * has, get nothing more, and get it all again once its lost connections are gone.
 */
final class QuotaHolder {
    static final Login LOGIN = Login.CHECKING_APPLICATION;
    static final String RULE = "user:" + LOGIN.user() + " connections=1 consumers=1 destinations=2";

    private static final String OWN_QUEUE = "quota.own";
    static final String DESTINATION = "queue://" + OWN_QUEUE;
    private static final long PAUSE_NS = VirtualScheduler.ms(300);

    private final Workload workload;
    private Coroutine thread;

    private interface Request {
        void run() throws JMSException;
    }

    QuotaHolder(Workload workload) {
        this.workload = workload;
    }

    boolean isEnabled() {
        return workload.scenario.has(Feature.QUOTAS);
    }

    /** Creates the queue that must count against the quota after every restart. */
    static void createQueue(Connection connection) throws JMSException {
        Session session = connection.createSession();
        session.createProducer(session.createQueue(OWN_QUEUE)).send(session.createMessage());
    }

    /** Runs after the faults. It takes all that the quotas allow again, and leaves the queue empty. */
    static void check(Connection connection) throws JMSException {
        Session session = connection.createSession();
        takeAll(session).close();
        session.createConsumer(session.createQueue(OWN_QUEUE)).receive();
    }

    /** Takes the one consumer and the one temporary queue that the quotas leave. */
    private static MessageConsumer takeAll(Session session) throws JMSException {
        session.createTemporaryQueue();
        return session.createConsumer(session.createQueue(OWN_QUEUE), "JMSPriority < 0");
    }

    void start(ClientMachine machine) {
        machine.run(process -> thread = Coroutine.start(process, "quota holder", () -> {
            while (!workload.isDraining()) {
                connectAndHold(machine);
                Coroutine.delay(PAUSE_NS);
            }
        }));
    }

    Optional<Coroutine> busyThread() {
        return Optional.ofNullable(thread).filter(running -> !running.isOver());
    }

    private void connectAndHold(ClientMachine machine) {
        Scenario scenario = workload.scenario;
        String uri = scenario.uri(0, scenario.drawOptions(workload.random));
        Connection connection = null;
        boolean isHolding = false;
        try {
            connection = scenario.accounts()
                    .factory(uri, LOGIN)
                    .with(machine.runtime())
                    .createConnection();
            connection.setExceptionListener(
                    e -> workload.observer.onException("exception listener", "quota holder", e, false));
            Session session = connection.createSession();
            MessageConsumer consumer = takeAll(session);
            isHolding = true;
            while (!workload.isDraining()) {
                Coroutine.delay(PAUSE_NS);
                askForMore(session, consumer);
            }
        } catch (JMSException e) {
            // An earlier connection counts until the broker has given it up.
            if (isHolding || scenario.isHealthy() || Observer.codeOf(e) != ErrorCode.QUOTA_EXCEEDED) {
                workload.observer.onException("connection", "quota holder", e, false);
            }
        }
        // Not in a finally block: that would also run in a killed process.
        close(connection);
    }

    private void askForMore(Session session, MessageConsumer consumer) throws JMSException {
        switch (workload.random.nextInt(3)) {
            case 0 -> expectRejection("consumer", consumer, () -> openAnotherConsumer(session));
            case 1 -> expectRejection("temporary queue", consumer, session::createTemporaryQueue);
            default ->
                expectRejection(
                        "queue",
                        consumer,
                        () -> session.createProducer(session.createQueue("quota.extra"))
                                .send(session.createMessage()));
        }
    }

    /**
     * A consumer whose shards all become unreachable during the call attaches when they are back, so none of them can
     * reject the call. The next call waits for a shard, unless the queue's shard is down and the other is silent.
     * That lasts until the outage has ended and the silent link has timed out, for which the client must be running.
     */
    private void openAnotherConsumer(Session session) throws JMSException {
        MessageConsumer consumer = session.createConsumer(session.createQueue(OWN_QUEUE));
        if (workload.scenario.has(Feature.SHARDS) && !workload.scenario.isHealthy()) {
            consumer.close();
            long timeoutNs = VirtualScheduler.ms(4L * workload.scenario.heartbeatMs());
            for (long leftNs = timeoutNs; leftNs > 0; leftNs -= PAUSE_NS) {
                if (workload.outages.overlap(workload.scheduler.nowMs(), workload.scheduler.nowMs())) {
                    leftNs = timeoutNs;
                }
                session.createConsumer(session.createQueue(OWN_QUEUE)).close();
                Coroutine.delay(PAUSE_NS);
            }
            session.createConsumer(session.createQueue(OWN_QUEUE));
        }
    }

    private void expectRejection(String what, MessageConsumer held, Request request) throws JMSException {
        try {
            request.run();
        } catch (JMSException e) {
            if (Observer.codeOf(e) != ErrorCode.QUOTA_EXCEEDED) {
                throw e;
            }
            workload.observer.count(what + " over its quota", e.getMessage());
            return;
        }
        // This throws if the consumer could not be resumed for another reason, which has freed its quota.
        held.receiveNoWait();
        workload.observer.fail("request over a quota has succeeded: request=" + what, null);
    }

    private void close(Connection connection) {
        try {
            if (connection != null) {
                connection.close();
            }
        } catch (JMSException e) {
            workload.observer.onException("connection", "quota holder", e, false);
        }
    }
}
