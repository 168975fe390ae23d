package io.epona.system.simulation;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaRuntime;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.protocol.ErrorCode;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.SimulatedProcess;
import io.epona.system.simulation.world.VirtualScheduler;
import io.epona.testing.production.Login;
import jakarta.jms.Connection;
import jakarta.jms.ExceptionListener;
import jakarta.jms.JMSException;
import jakarta.jms.XAConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Runs workers in sessions of one connection, and replaces what fails, as a careful application does. */
final class Application {
    private static final long RETRY_NS = VirtualScheduler.ms(400);

    private final String name;
    private final String uri;
    private final EponaConnectionFactory factory;
    private final EponaXAConnectionFactory xaFactory;
    private final List<Worker> workers;
    private final Workload workload;
    private final XaCoordinator coordinator;
    private final List<Coroutine> threads = new ArrayList<>();
    private Coroutine main;
    private int connectionCount;

    Application(String name, String uri, List<Worker> workers, Workload workload, XaCoordinator coordinator) {
        this.name = name;
        this.uri = uri;
        this.workers = workers;
        this.workload = workload;
        this.coordinator = coordinator;
        factory = workload.scenario.accounts().factory(uri, login());
        xaFactory = workload.scenario.accounts().xaFactory(uri, login());
    }

    /** The user with the fewest permissions that will do. */
    private Login login() {
        if (workload.scenario.has(Feature.QUOTAS) && uri.endsWith(ProducerWorker.BYSTANDER_OPTIONS)) {
            // An administrator is exempt, and must not notice that the others are throttled.
            return Login.OPERATOR;
        } else if (workers.stream().allMatch(ProducerWorker.class::isInstance)) {
            return Login.PRODUCER;
        }
        boolean onlyReceives = workers.stream().allMatch(ConsumerWorker.class::isInstance)
                && !workload.scenario.has(Feature.FORWARDING);
        return onlyReceives ? Login.CONSUMER : Login.APPLICATION;
    }

    void start(SimulatedProcess process, EponaRuntime runtime) {
        workload.observer.trace("start " + name + " " + uri + " " + workers);
        main = Coroutine.start(process, name, () -> {
            while (!workers.stream().allMatch(Worker::isDone)) {
                try {
                    // Not closed in a finally block: that would also run in a killed process, when the trial ends.
                    Connection connection = connect(runtime);
                    Connection joining = connectJoining(runtime, connection);
                    runWorkers(
                            process, new ApplicationConnection(connection, joining, login(), connectionCount++ == 0));
                    close(connection);
                    close(joining);
                } catch (JMSException e) {
                    workload.observer.onException("connection", name, e, false);
                    Coroutine.delay(RETRY_NS);
                }
            }
        });
    }

    private Connection connect(EponaRuntime runtime) throws JMSException {
        return workers.stream().anyMatch(worker -> worker.mode() == Mode.XA)
                ? xaFactory.with(runtime).createXAConnection()
                : factory.with(runtime).createConnection();
    }

    /** Like a server's connection pool beside a message-driven bean. */
    private Connection connectJoining(EponaRuntime runtime, Connection first) {
        try {
            return first instanceof XAConnection && workload.random.nextBoolean() ? connect(runtime) : first;
        } catch (JMSException e) {
            workload.observer.onException("connection", name, e, false);
            return first;
        }
    }

    private void close(Connection connection) {
        try {
            connection.close();
        } catch (JMSException e) {
            workload.observer.onException("connection", name, e, false);
        }
    }

    private void runWorkers(SimulatedProcess process, ApplicationConnection connection) throws JMSException {
        ExceptionListener onFailure = e -> {
            workload.observer.onException("exception listener", name, e, false);
            if (workload.scenario.has(Feature.RESUME_FOREVER) && Observer.codeOf(e) == ErrorCode.CONNECT_FAILED) {
                workload.observer.fail("connection has stopped resuming: " + e.getMessage(), e);
            }
            connection.onFailed();
        };
        connection.jms().setExceptionListener(onFailure);
        connection.joining().setExceptionListener(onFailure);
        try {
            connection.jms().start();
            connection.joining().start();
        } catch (JMSException e) {
            workload.observer.onException("connection", name, e, false);
            Coroutine.delay(RETRY_NS);
            return;
        }
        threads.clear();
        for (Worker worker : workers) {
            threads.add(Coroutine.start(process, name + "." + threads.size(), () -> runSessions(worker, connection)));
        }
        Coroutine.await(() -> threads.stream().allMatch(Coroutine::isOver));
        workload.observer.trace("close connection");
        workload.beforeCall();
    }

    private void runSessions(Worker worker, ApplicationConnection connection) {
        while (!worker.isDone() && connection.isUsable()) {
            try {
                runSession(worker, connection);
            } catch (JMSException e) {
                workload.observer.onException("session", worker, e, false);
                connection.abandon();
                Coroutine.delay(RETRY_NS);
            }
        }
    }

    private void runSession(Worker worker, ApplicationConnection connection) throws JMSException {
        RecordingSession session = new RecordingSession(workload, connection, worker.mode(), coordinator);
        try {
            worker.work(session);
        } catch (JMSException e) {
            workload.observer.onException("session", worker, e, false);
        }
        if (!workload.isDraining() && workload.random.nextInt(8) == 0) {
            connection.abandon();
        }
        session.end();
    }

    /** The threads of its workers that have not ended. */
    List<Coroutine> workerThreads() {
        return threads.stream().filter(thread -> !thread.isOver()).toList();
    }

    boolean isDone() {
        return main.isOver() && workers.stream().allMatch(Worker::isDone);
    }

    /** The thread that keeps it from ending, preferably that of one of these workers. */
    Coroutine busyThread(List<Worker> suspects) {
        return IntStream.range(0, threads.size())
                .filter(i ->
                        suspects.contains(workers.get(i)) && !threads.get(i).isOver())
                .mapToObj(threads::get)
                .findFirst()
                .or(() -> workerThreads().stream().findFirst())
                .orElse(main);
    }

    List<Worker> workers() {
        return workers;
    }
}
