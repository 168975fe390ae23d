package io.epona.perf.report;

import io.epona.perf.load.BenchmarkProgressListener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramLogWriter;

/**
 * Writes per-second latencies to an HdrHistogram interval log. The tags are {@code send} and {@code end-to-end},
 * prefixed with {@code warm-up-} during warm-up.
 */
public final class LatencyIntervalLog implements BenchmarkProgressListener, AutoCloseable {
    private final HistogramLogWriter writer;

    /** @param file the log file; it and its parent directories are created */
    public LatencyIntervalLog(Path file) throws IOException {
        Files.createDirectories(file.toAbsolutePath().getParent());
        writer = new HistogramLogWriter(file.toFile());
        writer.outputComment("latencies in ns, from the intended send time");
        writer.outputLogFormatVersion();
        writer.outputLegend();
    }

    @Override
    public void onTick(Tick tick) {
        String prefix = tick.stage() == Stage.WARM_UP ? "warm-up-" : "";
        write(tick.sends(), prefix + "send");
        write(tick.deliveries(), prefix + "end-to-end");
    }

    private void write(Histogram histogram, String tag) {
        if (histogram.getTotalCount() > 0) {
            BenchmarkProgressListener.giveWay();
            histogram.setTag(tag);
            writer.outputIntervalHistogram(histogram);
        }
    }

    @Override
    public void close() {
        writer.close();
    }
}
