package io.epona.perf.cli;

import io.epona.perf.machine.LiveHeapProbe;
import io.epona.perf.machine.ProcessResourceUsage;
import io.epona.perf.provider.BenchmarkTarget;
import io.epona.perf.provider.BrokerProcess;
import io.epona.perf.provider.ConnectionSupplier;
import io.epona.perf.provider.ProviderException;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code footprint} command: measures the startup time and resource usage of an idle broker. */
@Command(
        name = "footprint",
        sortOptions = false,
        description =
                "Measures an empty broker's time from start to first connection (on a second, warm start), then its"
                        + " idle CPU and memory. With --queues, also measures heap per idle queue; with"
                        + " --groups, heap per message group that has a message in flight.")
final class FootprintBenchmarkCommand implements Callable<Integer> {
    private static final long RECEIVE_MS = 30_000;
    private static final double MEBI = 1 << 20;
    /** Messages per transaction. */
    private static final int BATCH = 1_000;

    @Spec
    private CommandSpec spec;

    @Mixin
    private TargetOptions target;

    @Option(
            names = "--settle",
            paramLabel = "S",
            defaultValue = "10",
            description = "Seconds between start and measurement (default: ${DEFAULT-VALUE}).")
    private double settleS;

    @Option(
            names = "--duration",
            paramLabel = "S",
            defaultValue = "20",
            description = "Seconds over which idle CPU is measured (default: ${DEFAULT-VALUE}).")
    private double durationS;

    @Option(
            names = "--queues",
            defaultValue = "0",
            description = "Number of queues to create, use once and leave idle (default: ${DEFAULT-VALUE}).")
    private int queues;

    @Option(
            names = "--groups",
            defaultValue = "0",
            description =
                    "Number of message groups, each with one unacknowledged message" + " (default: ${DEFAULT-VALUE}).")
    private int groups;

    @Mixin
    private OutputOptions output;

    @Override
    public Integer call() throws Exception {
        Map<String, Object> figures = new LinkedHashMap<>();
        Map<String, Object> provider;
        // The first start only loads the client classes and warms the page cache.
        target.open().close();
        try (BenchmarkTarget opened = target.open()) {
            BrokerProcess broker = opened.broker()
                    .orElseThrow(() -> new PerfCommandException(
                            PerfExitCode.USAGE, "footprint requires a broker started by the harness", null));
            provider = opened.describe();
            figures.put("start, ms", broker.readyMs());
            pause(settleS);
            ProcessResourceUsage before = broker.usage();
            pause(durationS);
            ProcessResourceUsage after = broker.usage();
            figures.put("idle CPU, %", after.cpuPercentSince(before));
            figures.put("idle memory, MiB", after.residentBytes() / MEBI);
            if (queues > 0) {
                figures.put("heap per queue, bytes", heapPerQueue(opened, broker.pid()));
            }
            if (groups > 0) {
                figures.put("heap per active group, bytes", heapPerGroup(opened, broker.pid()));
            }
        }
        output.report("epona-perf-footprint/1", spec, figures, provider, target.data());
        return PerfExitCode.DONE;
    }

    private double heapPerQueue(BenchmarkTarget opened, long pid) throws JMSException, ProviderException, IOException {
        ConnectionSupplier connector = opened.connector(false);
        // Exclude one-time costs, such as class loading and pools, from the measurement.
        use(connector, "perf_first", 1);
        long before = LiveHeapProbe.liveBytes(pid);
        use(connector, "perf_idle", queues);
        return (double) (LiveHeapProbe.liveBytes(pid) - before) / queues;
    }

    /** Includes the heap for the group's one message, whose content is in the journal. */
    private double heapPerGroup(BenchmarkTarget opened, long pid) throws JMSException, ProviderException, IOException {
        ConnectionSupplier connector = opened.connector(false);
        use(connector, "perf_first", 1);
        long before = LiveHeapProbe.liveBytes(pid);
        Connection connection = connector.connect();
        try {
            connection.start();
            Session sending = connection.createSession(Session.SESSION_TRANSACTED);
            Queue queue = sending.createQueue("perf_groups");
            MessageProducer producer = sending.createProducer(queue);
            for (int sent = 0; sent < groups; sent++) {
                Message message = sending.createMessage();
                message.setStringProperty("JMSXGroupID", "group " + sent);
                producer.send(message);
                if (sent % BATCH == 0) {
                    sending.commit();
                }
            }
            sending.commit();
            MessageConsumer consumer =
                    connection.createSession(Session.CLIENT_ACKNOWLEDGE).createConsumer(queue);
            for (int i = 0; i < groups; i++) {
                require(consumer.receive(RECEIVE_MS), queue);
            }
            return (double) (LiveHeapProbe.liveBytes(pid) - before) / groups;
        } finally {
            connection.close();
        }
    }

    private static void require(Message received, Queue queue) throws JMSException {
        if (received == null) {
            throw new JMSException("message did not arrive: queue=" + queue);
        }
    }

    private static void use(ConnectionSupplier connector, String prefix, int count) throws JMSException {
        Connection connection = connector.connect();
        try {
            connection.start();
            Session session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
            MessageProducer producer = session.createProducer(null);
            for (int i = 0; i < count; i++) {
                Queue queue = session.createQueue(prefix + "_" + i);
                MessageConsumer consumer = session.createConsumer(queue);
                producer.send(queue, session.createMessage(), DeliveryMode.NON_PERSISTENT, 4, 0);
                Message received = consumer.receive(RECEIVE_MS);
                consumer.close();
                require(received, queue);
            }
        } finally {
            connection.close();
        }
    }

    private static void pause(double seconds) {
        long endNs = System.nanoTime() + (long) (seconds * TimeUnit.SECONDS.toNanos(1));
        for (long leftNs = endNs - System.nanoTime(); leftNs > 0; leftNs = endNs - System.nanoTime()) {
            LockSupport.parkNanos(leftNs);
        }
    }
}
