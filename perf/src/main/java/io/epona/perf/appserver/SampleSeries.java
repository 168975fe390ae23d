package io.epona.perf.appserver;

import io.epona.perf.table.MedianAndRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** The measurements of one workload, on one provider or as the floor. Not thread-safe. */
final class SampleSeries {
    private static final int MIN_MESSAGES_PER_SESSION = 5;

    /** A backlog of this size fits into either broker's memory. */
    private static final int MAX_MESSAGES = 50_000;

    private final AppWorkload workload;
    private final boolean isFloor;
    private final List<ApplicationLoad> servers;
    private final List<AppSample> samples = new ArrayList<>();
    private int runCount;
    private double lastRatePerS;

    /** @param servers take turns, so that the floor warms up neither more than the other */
    SampleSeries(AppWorkload workload, boolean isFloor, List<ApplicationLoad> servers) {
        this.workload = workload;
        this.isFloor = isFloor;
        this.servers = servers;
    }

    /**
     * Processes as many messages as would have taken this long in the last measurement, without recording the result.
     */
    AppSample run(double durationS) throws Exception {
        int perSession = (int) Math.min(MAX_MESSAGES, lastRatePerS * durationS) / workload.sessions();
        ApplicationLoad server = servers.get(runCount++ % servers.size());
        AppSample sample = server.run(workload, isFloor, Math.max(MIN_MESSAGES_PER_SESSION, perSession));
        lastRatePerS = sample.ratePerS();
        return sample;
    }

    void measure(double durationS) throws Exception {
        samples.add(run(durationS));
    }

    MedianAndRange spread(ToDoubleFunction<AppSample> figure) {
        return MedianAndRange.of(samples.stream().mapToDouble(figure));
    }

    List<Map<String, Object>> figures() {
        return samples.stream().map(AppSample::toMap).toList();
    }
}
