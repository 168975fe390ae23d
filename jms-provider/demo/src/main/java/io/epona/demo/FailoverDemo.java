package io.epona.demo;

import io.epona.harness.Ports;
import io.epona.harness.ledger.DeliveryLedger;
import io.epona.harness.ledger.SentMessages;
import io.epona.harness.ledger.VerificationResult;
import io.epona.jms.EponaConnectionFactory;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The failover demo: four producers and four consumers use four queues over TCP, while their broker, or the leader of a
 * cluster, is killed with SIGKILL and restarted. The clients reconnect by themselves. A ledger then reports lost,
 * duplicated and reordered messages.
 *
 * <p>With shards, the queues are partitioned by key, and a shard is added before another is killed. Each producer has
 * as many keys as a transaction has messages, so its transactions span the shards.
 *
 * <p>Single use. {@link #run} blocks; {@link #close} may be called concurrently, stops the broker and removes its
 * directory.
 */
public final class FailoverDemo implements Closeable {
    static final int PRODUCERS = 4;
    static final int BATCH = 20;
    static final List<String> QUEUES = List.of("queue://demo.1", "queue://demo.2", "queue://demo.3", "queue://demo.4");

    /** The ledger gives each stream to these queues its own {@code JMSXGroupID}. */
    private static final List<String> PARTITIONED_QUEUES =
            QUEUES.stream().map(queue -> queue + SentMessages.GROUPS).toList();

    private static final long RESUME_LIMIT_MS = 60_000;

    private final DemoSettings settings;
    private final DemoProgressPrinter printer;
    private final DeliveryLedger ledger = new DeliveryLedger();
    private final OutageTimer outage = new OutageTimer();
    private final SendLatencies latencies = new SendLatencies(outage);
    private final Path directory;
    private final KillableBroker broker;

    /** @throws IOException if there is no room for a temporary directory */
    public FailoverDemo(DemoSettings settings, PrintWriter out) throws IOException {
        this.settings = settings;
        directory = Files.createTempDirectory("epona-demo-");
        printer = new DemoProgressPrinter(out, ledger);
        broker = newBroker();
    }

    private KillableBroker newBroker() throws IOException {
        if (settings.shards() > 0) {
            return new ShardedBroker(settings.mainClass(), directory, settings.shards());
        }
        return settings.isCluster()
                ? new BrokerCluster(settings.mainClass(), directory, List.of(), List.of())
                : new SingleBroker(
                        new DemoBrokerProcess.Launch(settings.mainClass(), directory, Ports.next(), List.of()));
    }

    /**
     * Runs the demo and prints its progress.
     *
     * @return whether every confirmed message arrived once and in order, and no worker failed
     * @throws IOException if no broker becomes ready
     */
    public boolean run() throws IOException, InterruptedException {
        broker.start();
        printer.begin(settings, "2 acknowledge each message, 2 in transactions", broker.describe(), directory);
        WorkerGroup workers = startCrew(broker.uri());
        workers.awaitBegun();
        boolean isSharded = settings.shards() > 0;
        long partMs = settings.duration().toMillis() / (broker.killCount() + (isSharded ? 2 : 1));
        printer.watch(workers, partMs);
        if (broker instanceof ShardedBroker shards) {
            shards.grow(printer::event);
            printer.watch(workers, partMs);
        }
        for (int i = 0; i < broker.killCount(); i++) {
            outage.brokerKilled(System.nanoTime());
            printer.event(broker.kill());
            if (isSharded) {
                // The other shards still confirm sends, until every producer waits for a key of this one.
                printer.event(broker.restart());
                outage.brokerRestarted(System.nanoTime());
            } else {
                outage.brokerRestarted(System.nanoTime());
                printer.event(broker.restart());
            }
            ConditionPoller.expect("sendsResume", () -> outage.isOver() || workers.hasFailed(), RESUME_LIMIT_MS);
            printer.watch(workers, partMs);
        }
        printer.event("producers stop, consumers take what is left");
        workers.stopProducers();
        printer.sendingEnded();
        workers.drain();
        workers.stopConsumers();
        if (broker instanceof ShardedBroker shards) {
            printer.event(shards.describeAdded());
        }
        return report(workers);
    }

    @Override
    public void close() throws IOException {
        broker.close();
        removeUnlessKept(directory, settings, printer);
    }

    static void removeUnlessKept(Path directory, DemoSettings settings, DemoProgressPrinter printer)
            throws IOException {
        if (settings.isKept()) {
            printer.event("data kept in " + directory);
        } else {
            DirectoryTreeOperations.delete(directory);
        }
    }

    private boolean report(WorkerGroup workers) {
        List<String> failures = new ArrayList<>(workers.failures());
        if (!outage.isOver()) {
            failures.add("clients did not resume: waitedMs=" + RESUME_LIMIT_MS);
        }
        VerificationResult findings = ledger.check();
        printer.end(findings, latencies, outage, failures);
        return findings.isClean() && failures.isEmpty();
    }

    private WorkerGroup startCrew(String uri) {
        DemoWorkload load = new DemoWorkload(
                new EponaConnectionFactory(uri),
                ledger,
                outage,
                latencies,
                settings.bodyLength(),
                settings.sendIntervalNs(),
                BATCH);
        WorkerGroup workers = new WorkerGroup(ledger);
        List<String> queues = settings.shards() > 0 ? PARTITIONED_QUEUES : QUEUES;
        List<String> streamQueues = IntStream.range(0, settings.shards() > 0 ? BATCH : queues.size())
                .mapToObj(stream -> queues.get(stream % queues.size()))
                .toList();
        for (int i = 0; i < queues.size(); i++) {
            String queue = queues.get(i);
            String name = "consumer-" + (i + 1);
            workers.startConsumer(
                    name, i % 2 == 0 ? new AutoAcknowledgeConsumer(load, queue) : new TransactedConsumer(load, queue));
        }
        startProducers(workers, load, streamQueues);
        return workers;
    }

    static void startProducers(WorkerGroup workers, DemoWorkload load, List<String> streamQueues) {
        for (int i = 0; i < PRODUCERS; i++) {
            String name = "producer-" + (i + 1);
            List<SentMessages> streams = load.streams(name, streamQueues);
            workers.startProducer(
                    name, i % 2 == 0 ? new BlockingProducer(load, streams) : new TransactedProducer(load, streams));
        }
    }
}
