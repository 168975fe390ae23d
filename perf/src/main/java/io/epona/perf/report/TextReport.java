package io.epona.perf.report;

import io.epona.perf.result.BenchmarkResult;
import io.epona.perf.result.CpuCost;
import io.epona.perf.result.LatencySummary;
import io.epona.perf.result.WarmUpResult;
import java.util.ArrayList;
import java.util.List;
import org.HdrHistogram.Histogram;

/** Formats the result of a measurement for a terminal. */
public final class TextReport {
    private static final String EARLY_CONFIRMATIONS = BenchmarkResult.EARLY_CONFIRMATIONS
            + ": the client confirms a send before the broker has, so the send latencies leave out the broker and its"
            + " pauses; make the client wait: Artemis needs confirmationWindowSize=10485760 and blockOnDurableSend=true,"
            + " and ActiveMQ Classic useAsyncSend=false";

    private TextReport() {}

    /** Returns a line for each reason why the figures must not be quoted, which begins with the result's label. */
    public static List<String> warnings(BenchmarkResult result) {
        List<String> warnings = new ArrayList<>();
        if (!result.deliveryCheck().isGood() || result.throughput().isMissed()) {
            warnings.add(result.caveat());
        }
        if (result.confirmsEarly()) {
            warnings.add(EARLY_CONFIRMATIONS);
        }
        if (result.warmUp().isOverloaded()) {
            warnings.add(overload(result.warmUp()));
        }
        return warnings.stream().map(each -> result.label() + ": " + each).toList();
    }

    /** Returns the multi-line report. */
    public static String text(BenchmarkResult result) {
        TextTable latencies =
                new TextTable("latency, ms", "count", "mean", "p50", "p90", "p99", "p99.9", "p99.99", "max");
        latencies.add(row("send", result.sends()));
        if (result.deliveries().count() > 0) {
            latencies.add(row("end to end", result.deliveries()));
        }
        if (result.quietDeliveries().count() > 0) {
            latencies.add(row("quiet queue", result.quietDeliveries()));
        }
        var throughput = result.throughput();
        StringBuilder text = new StringBuilder(result.label()).append('\n');
        text.append("sent ").append(NumberFormat.rate(throughput.sentPerS())).append("/s");
        text.append(", received ")
                .append(NumberFormat.rate(throughput.receivedPerS()))
                .append("/s");
        text.append(" over ")
                .append(NumberFormat.significant(throughput.measuredS()))
                .append(" s");
        if (throughput.drainedPerS() > 0) {
            text.append(", backlog drained at ")
                    .append(NumberFormat.rate(throughput.drainedPerS()))
                    .append("/s");
        }
        text.append('\n');
        if (throughput.isMissed()) {
            text.append("MISSED RATE: the schedule was ")
                    .append(NumberFormat.rate(throughput.targetPerS()))
                    .append("/s; the provider could not keep up, so the latencies are not representative\n");
        }
        if (result.sends().count() == 0 && result.deliveryCheck().isGood()) {
            text.append(
                    "NOTHING MEASURED: no message was sent after the warm-up; lower --warmup, or raise --messages\n");
        }
        if (result.confirmsEarly()) {
            text.append(EARLY_CONFIRMATIONS).append('\n');
        }
        if (result.warmUp().isOverloaded()) {
            text.append(overload(result.warmUp())).append('\n');
        }
        return text.append(latencies.text())
                .append(conditions(result))
                .append(result.deliveryCheck().text())
                .append('\n')
                .toString();
    }

    /** Says who has overloaded the machine. */
    public static String overload(WarmUpResult conditions) {
        return BenchmarkResult.OVERLOADED + ": other processes took " + Math.round(100 * conditions.foreignShare())
                + " % of the CPU time, and the hypervisor " + Math.round(100 * conditions.stealShare())
                + " %, so do not quote these figures";
    }

    private static String conditions(BenchmarkResult result) {
        CpuCost cpu = result.cpu();
        String broker = cpu.brokerNs() == 0 ? "" : "broker " + NumberFormat.significant(cpu.brokerNs() / 1e3) + " µs, ";
        return "CPU per message: " + broker + "client " + NumberFormat.significant(cpu.clientNs() / 1e3)
                + " µs\nwarm-up: "
                + NumberFormat.significant(result.warmUp().seconds()) + " s"
                + (result.warmUp().isCutShort() ? ", NOT STEADY at its limit (see --max-warmup)" : "")
                + result.warmUp().stealRemark()
                + "\ndurable when confirmed: " + result.durability() + "\n";
    }

    private static List<String> row(String name, LatencySummary summary) {
        Histogram histogram = summary.histogram();
        return List.of(
                name,
                Long.toString(summary.count()),
                NumberFormat.ms(summary.meanNs()),
                NumberFormat.percentileMs(histogram, 50),
                NumberFormat.percentileMs(histogram, 90),
                NumberFormat.percentileMs(histogram, 99),
                NumberFormat.percentileMs(histogram, 99.9),
                NumberFormat.percentileMs(histogram, 99.99),
                NumberFormat.ms(summary.maxNs()));
    }
}
