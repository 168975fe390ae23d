package io.epona.perf.appserver;

import io.epona.perf.provider.FsyncDelay;
import jakarta.jms.BytesMessage;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs workloads in one server, and verifies their output. The harness fills the input queue before a measurement and
 * drains the output after it, so that neither costs CPU time or fsyncs in between. Not thread-safe.
 */
final class ApplicationLoad {
    private static final int BODY_SIZE = 1024;
    private static final long STALL_TIMEOUT_MS = 60_000;
    private static final long SURPLUS_WAIT_MS = 200;
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** At the end of a backlog, some sessions are idle while others still have prefetched messages. */
    private static final double MEASURED_SHARE = 0.9;

    private final Contender contender;
    private final FsyncDelay databaseFsyncs;
    private long nextId;

    private interface Requests {
        void post(ApplicationClient client, IdRange ids) throws IOException;
    }

    ApplicationLoad(Contender contender, FsyncDelay databaseFsyncs) {
        this.contender = contender;
        this.databaseFsyncs = databaseFsyncs;
    }

    /** @param isFloor whether to leave out the broker and its adapter */
    AppSample run(AppWorkload workload, boolean isFloor, int messagesPerSession) throws Exception {
        IdRange ids = new IdRange(nextId, messagesPerSession * workload.sessions());
        nextId = ids.end();
        try {
            AppSample sample = isFloor ? runFloor(workload, ids) : runOnBroker(workload, ids);
            if (workload.kind() == AppWorkload.Kind.DATABASE) {
                ids.verify(poll("rows", ids.count()), "database");
            } else if (!isFloor) {
                ids.verify(receive(ApplicationArchive.OUTPUT, ids.count(), STALL_TIMEOUT_MS), "queue");
            }
            return sample;
        } catch (NotVerifiedException | ExecutionException e) {
            throw new NotVerifiedException(e.getMessage() + " row=" + workload.id() + " provider="
                    + contender.broker().name() + " serverLog="
                    + contender.server().problems());
        }
    }

    private AppSample runOnBroker(AppWorkload workload, IdRange ids) throws Exception {
        if (!workload.hasBean()) {
            return sample(ids, () -> requestRate(ids, workload.sessions(), oneForEachId("send")));
        }
        enqueue(workload.id(), ids);
        return sample(ids, () -> deliveryRate(ids.count(), workload.sessions()));
    }

    private AppSample runFloor(AppWorkload workload, IdRange ids) throws Exception {
        String path = "floor?insert=" + (workload.kind() == AppWorkload.Kind.DATABASE);
        Requests requests = workload.hasBean()
                ? (client, part) -> client.post(path + "&id=" + part.first() + "&end=" + part.end())
                : oneForEachId("nothing");
        return sample(ids, () -> requestRate(ids, workload.sessions(), requests));
    }

    private static Requests oneForEachId(String path) {
        return (client, ids) -> {
            for (long id = ids.first(); id < ids.end(); id++) {
                client.post(path + "?id=" + id + "&size=" + BODY_SIZE);
            }
        };
    }

    private AppSample sample(IdRange ids, Callable<Double> measurement) throws Exception {
        double broker = contender.brokerFsyncs().count();
        double server = contender.server().fsyncs().count();
        double database = databaseFsyncs.count();
        double ratePerS = measurement.call();
        return new AppSample(
                ratePerS,
                (contender.brokerFsyncs().count() - broker) / ids.count(),
                (contender.server().fsyncs().count() - server) / ids.count(),
                (databaseFsyncs.count() - database) / ids.count());
    }

    private double requestRate(IdRange ids, int clients, Requests requests)
            throws InterruptedException, ExecutionException {
        List<Callable<Void>> tasks = new ArrayList<>();
        for (int i = 0; i < clients; i++) {
            IdRange part = ids.part(i, clients);
            tasks.add(() -> {
                try (ApplicationClient client = contender.connectToApplication()) {
                    requests.post(client, part);
                }
                return null;
            });
        }
        ExecutorService threads = Executors.newFixedThreadPool(clients);
        try {
            long startNs = System.nanoTime();
            for (Future<Void> task : threads.invokeAll(tasks)) {
                task.get();
            }
            return ids.count() * 1e9 / (System.nanoTime() - startNs);
        } finally {
            threads.shutdownNow();
        }
    }

    /** Once every session is busy, each delivery follows the commit of an earlier one. */
    private double deliveryRate(int count, int sessions) throws IOException, NotVerifiedException {
        List<Long> timesNs = poll("deliveries", count);
        if (timesNs.size() != count) {
            throw new NotVerifiedException("wrong number of deliveries: sent=" + count + " calls=" + timesNs.size());
        }
        int measured = (int) (count * MEASURED_SHARE / sessions) * sessions;
        return (measured - sessions) * 1e9 / (timesNs.get(measured - 1) - timesNs.get(sessions - 1));
    }

    /** Collects numbers from the application until there are enough, or no more arrive. */
    private List<Long> poll(String path, int count) throws IOException {
        List<Long> numbers = new ArrayList<>();
        long timeoutNs = TimeUnit.MILLISECONDS.toNanos(STALL_TIMEOUT_MS);
        long progressNs = System.nanoTime();
        try (ApplicationClient client = contender.connectToApplication()) {
            do {
                LockSupport.parkNanos(POLL_NS);
                if (numbers.addAll(client.post(path))) {
                    progressNs = System.nanoTime();
                }
            } while (numbers.size() < count && System.nanoTime() - progressNs < timeoutNs);
        }
        return numbers;
    }

    /** One transaction makes the whole backlog appear at once. */
    private void enqueue(String queue, IdRange ids) throws JMSException {
        try (Session session = contender.connection().createSession(Session.SESSION_TRANSACTED)) {
            MessageProducer producer = session.createProducer(session.createQueue(queue));
            for (long id = ids.first(); id < ids.end(); id++) {
                BytesMessage message = session.createBytesMessage();
                message.writeBytes(new byte[BODY_SIZE]);
                message.setLongProperty("id", id);
                producer.send(message);
            }
            session.commit();
        }
    }

    private List<Long> receive(String queue, int limit, long timeoutMs) throws JMSException {
        List<Long> ids = new ArrayList<>();
        try (Session session = contender.connection().createSession(Session.SESSION_TRANSACTED)) {
            MessageConsumer consumer = session.createConsumer(session.createQueue(queue));
            while (ids.size() < limit) {
                Message message = consumer.receive(timeoutMs);
                if (message == null) {
                    break;
                }
                ids.add(message.getLongProperty("id"));
            }
            session.commit();
        }
        return ids;
    }

    /** Stops the server, and verifies that it has left no duplicate and no unacknowledged message. */
    void finish(List<String> queues) throws IOException, InterruptedException, JMSException, NotVerifiedException {
        String provider = contender.broker().name();
        IdRange.EMPTY.verify(poll("rows", 0), "database");
        contender.server().stop();
        for (String queue : queues) {
            IdRange.EMPTY.verify(receive(queue, Integer.MAX_VALUE, SURPLUS_WAIT_MS), provider + "/" + queue);
        }
    }
}
