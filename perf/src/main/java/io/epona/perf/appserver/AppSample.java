package io.epona.perf.appserver;

import java.util.Map;

/** One measurement. The fsyncs are per message. */
record AppSample(double ratePerS, double brokerFsyncs, double serverFsyncs, double databaseFsyncs) {
    Map<String, Object> toMap() {
        return Map.of(
                "ratePerS", ratePerS,
                "brokerFsyncs", brokerFsyncs,
                "serverFsyncs", serverFsyncs,
                "databaseFsyncs", databaseFsyncs);
    }
}
