package io.epona.perf.result;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The throughput of a measurement over the measured interval, in messages per second.
 *
 * @param targetPerS the scheduled rate; 0: closed loop
 * @param sentPerS confirmed sends; in an open loop, those that were due in the interval and sent by its end
 * @param receivedPerS total of all consumers
 * @param drainedPerS the rate at which the backlog was drained; 0: no backlog
 * @param measuredS length of the interval in seconds
 */
public record Throughput(
        double targetPerS, double sentPerS, double receivedPerS, double drainedPerS, double measuredS) {
    /** A measurement more than 1% below its target rate did not measure the requested load. */
    private static final double TOLERANCE = 0.99;

    /** Whether the measurement missed its target rate, in which case its latencies must not be quoted. */
    public boolean isMissed() {
        return targetPerS > 0 && sentPerS < targetPerS * TOLERANCE;
    }

    Map<String, Object> toMap() {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("targetPerS", targetPerS);
        map.put("sentPerS", sentPerS);
        map.put("receivedPerS", receivedPerS);
        map.put("drainedPerS", drainedPerS);
        map.put("measuredS", measuredS);
        map.put("missed", isMissed());
        return map;
    }

    static Throughput of(JsonFieldReader fields) {
        return new Throughput(
                fields.number("targetPerS"),
                fields.number("sentPerS"),
                fields.number("receivedPerS"),
                fields.number("drainedPerS"),
                fields.number("measuredS"));
    }
}
