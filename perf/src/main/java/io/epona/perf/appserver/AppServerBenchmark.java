package io.epona.perf.appserver;

import io.epona.perf.appserver.AppServerReport.RoundTrips;
import io.epona.perf.appserver.AppServerReport.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Measures Epona, Artemis and the floor in turns: first on loopback, and then with delays. Not thread-safe. */
public final class AppServerBenchmark {
    private static final double WARM_UP_TURN_S = 1;

    /** The floor runs little code that the providers do not warm up. */
    private static final double FLOOR_WARM_UP_SHARE = 0.2;

    private static final long SHORT_PROBE_NS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long LONG_PROBE_NS = TimeUnit.MILLISECONDS.toNanos(30);
    private static final int PROBE_MESSAGES = 20;

    private final Testbed testbed;
    private final int rounds;
    private final double durationS;
    private final Consumer<String> progress;
    private final ApplicationLoad epona;
    private final ApplicationLoad artemis;
    private final AppServerReport report = new AppServerReport();

    /** @param testbed must have been started */
    public AppServerBenchmark(Testbed testbed, int rounds, double durationS, Consumer<String> progress) {
        this.testbed = testbed;
        this.rounds = rounds;
        this.durationS = durationS;
        this.progress = progress;
        epona = new ApplicationLoad(testbed.contenders().get(0), testbed.databaseFsyncs());
        artemis = new ApplicationLoad(testbed.contenders().get(1), testbed.databaseFsyncs());
    }

    /**
     * Runs the benchmark, and stops the servers.
     *
     * @throws NotVerifiedException if a message was lost or duplicated, or a request failed
     */
    public AppServerReport run(double warmUpS, long roundTripUs, long fsyncUs) throws Exception {
        measure("loopback", warmUpS);
        testbed.delayDisks(fsyncUs);
        if (roundTripUs > 0) {
            progress.accept("reloading the servers");
            testbed.delayNetwork(TimeUnit.MICROSECONDS.toNanos(roundTripUs));
        }
        if (roundTripUs > 0 || fsyncUs > 0) {
            // After a reload, only the deployed archives are compiled again.
            measure("delayed", warmUpS / 3);
        }
        if (roundTripUs > 0) {
            countRoundTrips();
        }
        epona.finish(testbed.application().queues());
        artemis.finish(testbed.application().queues());
        return report;
    }

    private void measure(String condition, double warmUpS) throws Exception {
        List<Row> rows = testbed.application().workloads().stream()
                .map(workload -> new Row(
                        workload,
                        new SampleSeries(workload, false, List.of(epona)),
                        new SampleSeries(workload, false, List.of(artemis)),
                        new SampleSeries(workload, true, List.of(epona, artemis))))
                .toList();
        progress.accept(condition + ": warming up");
        long startNs = System.nanoTime();
        // Every row runs at least once, since its rate determines the size of its next measurement.
        for (int turn = 0; turn < rows.size() || System.nanoTime() - startNs < warmUpS * 1e9; turn++) {
            Row row = rows.get(turn % rows.size());
            row.epona().run(WARM_UP_TURN_S);
            row.artemis().run(WARM_UP_TURN_S);
            row.floor().run(WARM_UP_TURN_S * FLOOR_WARM_UP_SHARE);
        }
        for (int round = 1; round <= rounds; round++) {
            progress.accept(condition + ": round " + round + " of " + rounds);
            for (Row row : rows) {
                row.epona().measure(durationS);
                row.artemis().measure(durationS);
                row.floor().measure(durationS);
            }
        }
        report.addRates(condition, rows);
    }

    private void countRoundTrips() throws Exception {
        progress.accept("counting round trips");
        List<RoundTrips> rows = new ArrayList<>();
        for (AppWorkload workload : testbed.application().workloads()) {
            if (workload.sessions() == 1) {
                rows.add(new RoundTrips(workload, roundTrips(epona, workload), roundTrips(artemis, workload)));
            }
        }
        if (!rows.isEmpty()) {
            report.addRoundTrips(rows);
        }
    }

    /**
     * A message that waits for n round trips takes n ms longer for each millisecond of added latency. Counting packets
     * instead would include the responses for which nobody waits.
     */
    private double roundTrips(ApplicationLoad load, AppWorkload workload) throws Exception {
        double addedNs = nsPerMessage(load, workload, LONG_PROBE_NS) - nsPerMessage(load, workload, SHORT_PROBE_NS);
        return addedNs / (LONG_PROBE_NS - SHORT_PROBE_NS);
    }

    private double nsPerMessage(ApplicationLoad load, AppWorkload workload, long roundTripNs) throws Exception {
        testbed.setBrokerRoundTripNs(roundTripNs);
        return 1e9 / load.run(workload, false, PROBE_MESSAGES).ratePerS();
    }
}
