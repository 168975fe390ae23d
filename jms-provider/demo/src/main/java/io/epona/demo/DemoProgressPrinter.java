package io.epona.demo;

import io.epona.harness.ledger.DeliveryLedger;
import io.epona.harness.ledger.VerificationResult;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.HdrHistogram.Histogram;

/** Prints the demo's progress once a second, and the ledger at the end. Times are relative to the start. */
final class DemoProgressPrinter {
    private static final long TICK_MS = 1_000;

    private final PrintWriter out;
    private final DeliveryLedger ledger;
    private long startNs = System.nanoTime();
    private long lastNs = startNs;
    private long lastConfirmed;
    private double sendingSeconds;
    private String rateAsked = "";
    private String orderScope = "per producer and queue";

    DemoProgressPrinter(PrintWriter out, DeliveryLedger ledger) {
        this.out = out;
        this.ledger = ledger;
    }

    void begin(DemoSettings settings, String consumers, List<String> brokers, Path directory) {
        print("4 producers (2 wait for each send, 2 send transactions of %d), 4 queues,", FailoverDemo.BATCH);
        print("4 consumers (%s), %,d bytes a message", consumers, settings.bodyLength());
        if (settings.shards() > 0) {
            print(
                    "The queues are partitioned by %d keys. Each transaction sends to %d of them, across the shards.",
                    FailoverDemo.PRODUCERS * FailoverDemo.BATCH, FailoverDemo.BATCH);
            orderScope = "per key";
        }
        brokers.forEach(line -> print("%s", line));
        print("data:   %s", directory);
        print("");
        if (settings.ratePerSecond() > 0) {
            rateAsked = text("; asked for %,d/s, rolled back ones included", settings.ratePerSecond());
        }
        startNs = System.nanoTime();
        lastNs = startNs;
    }

    /** Prints the progress for this long, or until a worker fails. */
    void watch(WorkerGroup workers, long durationMs) throws InterruptedException {
        long endNs = System.nanoTime() + durationMs * 1_000_000;
        long remainingMs = durationMs;
        while (remainingMs > 0 && !ConditionPoller.await(workers::hasFailed, Math.min(TICK_MS, remainingMs))) {
            progress();
            remainingMs = (endNs - System.nanoTime()) / 1_000_000;
        }
    }

    private void progress() {
        long nowNs = System.nanoTime();
        long confirmed = ledger.confirmedCount();
        double rate = (confirmed - lastConfirmed) * 1e9 / (nowNs - lastNs);
        event(text("%,10d confirmed %,10d received %,9.0f confirmed/s", confirmed, ledger.consumedCount(), rate));
        lastNs = nowNs;
        lastConfirmed = confirmed;
    }

    void event(String text) {
        print("%6.1f s  %s", (System.nanoTime() - startNs) / 1e9, text);
    }

    void sendingEnded() {
        sendingSeconds = (System.nanoTime() - startNs) / 1e9;
    }

    void ledger(VerificationResult findings) {
        print("");
        print("Ledger");
        count("sent", findings.sent(), "");
        count("confirmed", findings.confirmed(), "must arrive once");
        count("rolled back", findings.rolledBack(), "must not arrive");
        count("unknown", findings.unknown(), "may arrive once");
        count("received", findings.consumed(), "");
        count("lost", findings.lost(), "");
        count("duplicated", findings.duplicated(), "");
        count("reordered", findings.reordered(), orderScope);
        count("phantom", findings.phantom(), "rolled back or never sent, and yet received");
        count("torn", findings.torn(), "transactions that arrived in part");
    }

    void end(VerificationResult findings, SendLatencies latencies, OutageTimer outage, List<String> failures) {
        ledger(findings);
        print("");
        print(
                "Throughput      %,.0f confirmed/s, the outage included%s",
                findings.confirmed() / sendingSeconds, rateAsked);
        latency("Each send took", latencies.steady());
        print(
                "                (not counting %,d that met the outage: longest %,.0f ms)",
                latencies.interrupted().getTotalCount(), latencies.interrupted().getMaxValue() / 1e6);
        if (outage.isOver()) {
            print(
                    "Resumed in      %,.0f ms from the kill to a confirmed send, %,.0f ms to a delivery",
                    outage.resumeNs() / 1e6, outage.deliveryNs() / 1e6);
        }
        verdict(findings, failures, "Nothing lost, duplicated or reordered.");
    }

    void verdict(VerificationResult findings, List<String> failures, String success) {
        print("");
        failures.forEach(failure -> print("failed: %s", failure));
        findings.examples().forEach(example -> print("fault: %s", example));
        print(findings.isClean() && failures.isEmpty() ? success : "FAILED: the ledger above does not balance.");
    }

    private void count(String name, long count, String meaning) {
        print("  %-12s%,14d  %s", name, count, meaning);
    }

    private void latency(String name, Histogram histogram) {
        print(
                "%-16sp50 %.2f ms, p99 %.2f ms, p99.9 %.2f ms, max %.2f ms",
                name,
                histogram.getValueAtPercentile(50) / 1e6,
                histogram.getValueAtPercentile(99) / 1e6,
                histogram.getValueAtPercentile(99.9) / 1e6,
                histogram.getMaxValue() / 1e6);
    }

    private void print(String format, Object... values) {
        out.println(text(format, values).stripTrailing());
        out.flush();
    }

    private static String text(String format, Object... values) {
        return String.format(Locale.ROOT, format, values);
    }
}
