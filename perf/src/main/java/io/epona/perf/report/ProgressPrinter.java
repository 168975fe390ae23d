package io.epona.perf.report;

import io.epona.perf.load.BenchmarkProgressListener;
import java.io.PrintWriter;
import java.util.Locale;
import org.HdrHistogram.Histogram;

/** Prints one progress line per second during a measurement. */
public final class ProgressPrinter implements BenchmarkProgressListener {
    private static final double MEDIAN = 50;
    private static final double TAIL = 99;
    private static final double MS_PER_S = 1000;

    private final PrintWriter out;

    /** @param out flushed after each line */
    public ProgressPrinter(PrintWriter out) {
        this.out = out;
    }

    @Override
    public void onTick(Tick tick) {
        String stage = switch (tick.stage()) {
            case WARM_UP -> "warm-up";
            case MEASURING -> "measure";
            case DRAINING -> "drain";
        };
        out.println(String.format(
                Locale.ROOT,
                "%5.0f s %-7s  sent %9s/s  received %9s/s  underway %7d  send %s  end-to-end %s",
                tick.elapsedMs() / MS_PER_S,
                stage,
                NumberFormat.rate(tick.sentPerS()),
                NumberFormat.rate(tick.receivedPerS()),
                tick.inFlight(),
                latency(tick.sends()),
                latency(tick.deliveries())));
        out.flush();
    }

    private static String latency(Histogram histogram) {
        BenchmarkProgressListener.giveWay();
        return histogram.getTotalCount() == 0
                ? "-"
                : "p50 " + NumberFormat.ms(histogram.getValueAtPercentile(MEDIAN)) + " p99 "
                        + NumberFormat.ms(histogram.getValueAtPercentile(TAIL)) + " ms";
    }
}
