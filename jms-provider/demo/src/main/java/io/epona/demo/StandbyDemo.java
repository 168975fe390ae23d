package io.epona.demo;

import io.epona.harness.ledger.DeliveryLedger;
import io.epona.harness.ledger.DeliveryOutcome;
import io.epona.harness.ledger.ReceivedMessages;
import io.epona.harness.ledger.VerificationResult;
import io.epona.jms.EponaConnectionFactory;
import io.epona.protocol.ErrorCode;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The standby demo: switches over and back under load, kills the primary, and forces the standby's promotion. The
 * ledger balances only if the loss report is exact: the demo discards the redeliveries that it lists, and imports the
 * messages that it exports.
 *
 * <p>Single use. {@link #run} blocks; {@link #close} may be called concurrently.
 */
public final class StandbyDemo implements Closeable {
    /** The load before, between and after the two switchovers, and after the promotion. */
    private static final int PARTS = 4;

    private static final Pattern MESSAGE_ID = Pattern.compile("\"messageId\":\"([^\"]+)\"");

    private final DemoSettings settings;
    private final DemoProgressPrinter printer;
    private final DeliveryLedger ledger = new DeliveryLedger();
    private final OutageTimer outage = new OutageTimer();
    private final SendLatencies latencies = new SendLatencies(outage);
    private final List<String> failures = new ArrayList<>();
    private final Path directory;
    private final SitePair sites;
    private final DemoWorkload load;
    private final long partMs;

    /** @throws IOException if there is no room for a temporary directory */
    public StandbyDemo(DemoSettings settings, PrintWriter out) throws IOException {
        this.settings = settings;
        directory = Files.createTempDirectory("epona-demo-");
        printer = new DemoProgressPrinter(out, ledger);
        sites = new SitePair(settings.mainClass(), directory);
        load = new DemoWorkload(
                new EponaConnectionFactory(sites.uri()),
                ledger,
                outage,
                latencies,
                settings.bodyLength(),
                settings.sendIntervalNs(),
                FailoverDemo.BATCH);
        partMs = settings.duration().toMillis() / PARTS;
    }

    /**
     * Runs the demo and prints its progress.
     *
     * @return whether every confirmed message was consumed once, and the switchovers failed no call
     * @throws IOException if a broker does not start, or a command fails
     */
    public boolean run() throws IOException, InterruptedException {
        sites.start();
        printer.begin(settings, "in transactions; one starts after the promotion", sites.describe(), directory);
        // The last queue has a backlog, whose newest messages the promotion loses.
        WorkerGroup workers = startWorkers(FailoverDemo.QUEUES.subList(0, FailoverDemo.QUEUES.size() - 1));
        printer.watch(workers, partMs);
        for (SitePair.Site site : List.of(sites.west, sites.east)) {
            printer.event("switchover to " + site.name() + ": " + sites.command(site, "switchover"));
            printer.watch(workers, partMs);
        }
        printer.event("the longest send so far took "
                + TimeUnit.NANOSECONDS.toMillis(latencies.steady().getMaxValue()) + " ms");
        failures.addAll(workers.failures());
        killAndPromote(workers);
        applyLossReport();
        printer.event("east is seeded again: " + sites.command(sites.east, "reseed"));
        finishLoad(startWorkers(FailoverDemo.QUEUES));
        sites.awaitRole(sites.east, "standby");
        printer.event("east is the standby of west");
        VerificationResult findings = ledger.check();
        printer.ledger(findings);
        printer.verdict(findings, failures, "With the loss report, nothing lost or duplicated.");
        return findings.isClean() && failures.isEmpty();
    }

    /**
     * The consumers commit, because an automatic acknowledgement may not have reached the disk that the loss report
     * reads.
     */
    private WorkerGroup startWorkers(List<String> consumed) throws InterruptedException {
        WorkerGroup workers = new WorkerGroup(ledger);
        consumed.forEach(queue -> workers.startConsumer("consumer of " + queue, new TransactedConsumer(load, queue)));
        FailoverDemo.startProducers(workers, load, FailoverDemo.QUEUES);
        workers.awaitBegun();
        return workers;
    }

    private void killAndPromote(WorkerGroup workers) throws IOException, InterruptedException {
        sites.kill(sites.east);
        workers.requestStop();
        printer.event("east killed with SIGKILL");
        printer.event("forced promotion of west: " + sites.command(sites.west, "promote", "--force"));
        workers.stopProducers();
        workers.stopConsumers();
        List<String> unknown = workers.failures().stream()
                .filter(failure -> failure.contains(ErrorCode.OUTCOME_UNKNOWN.label()))
                .toList();
        workers.failures().stream()
                .filter(failure -> !unknown.contains(failure))
                .forEach(failures::add);
        printer.event(unknown.size() + " calls have ended with an unknown outcome");
    }

    private void applyLossReport() throws IOException, InterruptedException {
        sites.start(sites.east);
        sites.awaitRole(sites.east, "fenced");
        printer.event("east has started again, and is fenced");
        Path report = directory.resolve("loss");
        printer.event("loss report: "
                + run(
                        "site",
                        "loss-report",
                        sites.east.data().toString(),
                        "--new-site",
                        sites.west.data().toString(),
                        "--to",
                        report.toString()));
        Set<String> listed = MESSAGE_ID
                .matcher(Files.readString(report.resolve("redelivered.jsonl")))
                .results()
                .map(id -> id.group(1))
                .collect(Collectors.toCollection(HashSet::new));
        int listedCount = listed.size();
        consumeAllBut(listed);
        if (!listed.isEmpty()) {
            failures.add("the loss report lists messages that were not redelivered: count=" + listed.size());
        }
        printer.event("west is drained: " + (listedCount - listed.size()) + " listed redeliveries discarded, "
                + ledger.check().lost() + " confirmed messages missing");
        printer.event("import: "
                + run(
                        "journal",
                        "import",
                        "--once",
                        "--url",
                        sites.uri(),
                        "--file",
                        report.resolve("lost.jsonl").toString()));
    }

    /** Runs a command, and returns its result without the progress lines before it. */
    private String run(String... arguments) throws IOException, InterruptedException {
        String output = sites.run(List.of(arguments)).requireSuccess().strip();
        return output.substring(output.lastIndexOf('\n') + 1);
    }

    /** Drains the queues. A listed message is removed from the list instead of being entered in the ledger. */
    private void consumeAllBut(Set<String> listed) throws IOException {
        try (Connection connection = load.connect();
                Session session = connection.createSession(Session.AUTO_ACKNOWLEDGE)) {
            connection.start();
            for (String queue : FailoverDemo.QUEUES) {
                ReceivedMessages received = ledger.log(queue, queue);
                MessageConsumer consumer = session.createConsumer(DemoWorkload.destination(session, queue));
                for (Message message = consumer.receiveNoWait(); message != null; message = consumer.receiveNoWait()) {
                    if (!listed.remove(message.getJMSMessageID())) {
                        load.delivered(received, message);
                        received.settle(DeliveryOutcome.CONSUMED);
                    }
                }
            }
        } catch (JMSException e) {
            throw new IOException("cannot drain the promoted site: " + e.getMessage(), e);
        }
    }

    /** The ledger cannot tell when the queues are empty, since it does not count commits with an unknown outcome. */
    private void finishLoad(WorkerGroup workers) throws IOException, InterruptedException {
        printer.watch(workers, partMs);
        workers.stopProducers();
        workers.stopConsumers();
        consumeAllBut(new HashSet<>());
        failures.addAll(workers.failures());
    }

    @Override
    public void close() throws IOException {
        sites.close();
        FailoverDemo.removeUnlessKept(directory, settings, printer);
    }
}
