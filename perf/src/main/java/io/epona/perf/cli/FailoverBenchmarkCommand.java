package io.epona.perf.cli;

import io.epona.perf.load.BenchmarkProgressListener.Stage;
import io.epona.perf.load.BenchmarkProgressListener.Tick;
import io.epona.perf.provider.BenchmarkTarget;
import io.epona.perf.provider.BrokerProcess;
import io.epona.perf.provider.ConnectionSupplier;
import io.epona.perf.provider.LeaderFault;
import io.epona.perf.report.NumberFormat;
import io.epona.perf.result.BenchmarkResult;
import io.epona.perf.workload.BenchmarkWorkload;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code takeover} command: measures how long a failover stalls applications. */
@Command(
        name = "takeover",
        sortOptions = false,
        description = "Measures failover. Starts a cluster, kills the leader under load, and reports how long producers"
                + " and consumers stalled. Repeats this several times, restarting the killed node in between.")
final class FailoverBenchmarkCommand implements Callable<Integer> {
    private static final int QUEUED_LENGTH = 100;
    private static final int QUEUED_BATCH = 1_000;

    @Spec
    private CommandSpec spec;

    @Mixin
    private TargetOptions target;

    @Mixin
    private WorkloadOptions workload;

    @Option(names = "--rounds", defaultValue = "10", description = "Number of failovers (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--fault",
            defaultValue = "KILL",
            description = "What happens to the leader: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
    private LeaderFault fault;

    @Option(
            names = "--kill-after",
            paramLabel = "S",
            defaultValue = "3",
            description = "Measured seconds before the leader is killed (default: ${DEFAULT-VALUE}).")
    private int killAfterS;

    @Option(
            names = "--settle",
            paramLabel = "S",
            defaultValue = "5",
            description = "Seconds for a restarted node to catch up (default: ${DEFAULT-VALUE}).")
    private int settleS;

    @Option(
            names = "--queued",
            paramLabel = "N",
            defaultValue = "0",
            description = "Backlog of 100-byte messages kept in another queue throughout (default: ${DEFAULT-VALUE}).")
    private long queued;

    /** The result of one failover. */
    private record Round(double sentPerS, BenchmarkResult result) {
        private double longestSendNs() {
            return result.sends().maxNs();
        }

        private double longestDeliveryNs() {
            return result.deliveries().maxNs();
        }
    }

    @Override
    public Integer call() throws Exception {
        BenchmarkWorkload work = workload.toWorkload();
        List<Round> done = new ArrayList<>();
        if (!target.preset().isJms()) {
            throw new PerfCommandException(
                    PerfExitCode.USAGE,
                    "takeover requires a JMS provider: provider="
                            + target.preset().name(),
                    null);
        }
        try (BenchmarkTarget opened = target.open()) {
            BrokerProcess broker = opened.broker()
                    .filter(started -> started.nodeCount() > 1)
                    .orElseThrow(() -> new PerfCommandException(
                            PerfExitCode.USAGE,
                            "takeover requires a cluster started by the harness: see --provider",
                            null));
            if (queued > 0) {
                fill(opened.connector(false));
            }
            List<String> arguments = spec.commandLine().getParseResult().originalArgs();
            BenchmarkRunner measurement = new BenchmarkRunner(opened, target.data(), arguments);
            while (done.size() < rounds) {
                LeaderKiller killer = new LeaderKiller(broker);
                BenchmarkResult result = measurement.run(work, opened.name(), List.of(killer::onTick));
                done.add(new Round(killer.sentPerS, result));
                show(done.getLast());
                if (!result.deliveryCheck().isGood()) {
                    return PerfExitCode.NOT_VERIFIED;
                }
                broker.restartNode(killer.killed);
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(settleS));
            }
        }
        print("median: longest send "
                + median(done.stream().map(Round::longestSendNs).toList())
                + ", longest end-to-end "
                + median(done.stream().map(Round::longestDeliveryNs).toList()));
        return PerfExitCode.DONE;
    }

    /** Kills the leader after {@code --kill-after} measured seconds. */
    private final class LeaderKiller {
        private final BrokerProcess broker;
        private int ticks;
        private double sentPerS;
        private int killed = -1;

        LeaderKiller(BrokerProcess broker) {
            this.broker = broker;
        }

        private void onTick(Tick tick) {
            if (tick.stage() == Stage.MEASURING && killed < 0) {
                sentPerS += (tick.sentPerS() - sentPerS) / ++ticks;
                if (ticks >= killAfterS) {
                    killed = harmLeader();
                }
            }
        }

        private int harmLeader() {
            try {
                return broker.harmLeader(fault);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted while the leader was signalled", e);
            }
        }
    }

    private void fill(ConnectionSupplier connector) throws JMSException, IOException, InterruptedException {
        Connection connection = connector.connect();
        try (Session session = connection.createSession(true, Session.SESSION_TRANSACTED)) {
            MessageProducer producer = session.createProducer(session.createQueue("perf_queued"));
            BytesMessage message = session.createBytesMessage();
            message.writeBytes(new byte[QUEUED_LENGTH]);
            for (long i = 1; i <= queued; i++) {
                producer.send(message);
                if (i % QUEUED_BATCH == 0 || i == queued) {
                    session.commit();
                }
            }
        } finally {
            connection.close();
        }
        // Flush the page cache, so that the backlog causes no disk writes during the measurement.
        new ProcessBuilder("sync").start().waitFor();
        print("queued: " + queued);
    }

    private void show(Round round) {
        print("sent before " + NumberFormat.rate(round.sentPerS()) + "/s, longest send "
                + NumberFormat.ms(round.longestSendNs())
                + " ms, longest end-to-end " + NumberFormat.ms(round.longestDeliveryNs()) + " ms, "
                + round.result().deliveryCheck().text());
    }

    private void print(String line) {
        spec.commandLine().getOut().println(line);
        spec.commandLine().getOut().flush();
    }

    private static String median(List<Double> valuesNs) {
        List<Double> sorted = valuesNs.stream().sorted().toList();
        double sum = sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2);
        return NumberFormat.ms(sum / 2) + " ms (" + NumberFormat.ms(sorted.getFirst()) + " to "
                + NumberFormat.ms(sorted.getLast()) + ")";
    }
}
