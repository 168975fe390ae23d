package io.epona.perf.result;

import java.util.Map;

/**
 * The CPU time in the measured interval, per message received in it or, if a backlog was built, per message sent.
 *
 * @param brokerNs of all of the broker's processes; 0 if the harness did not start them
 * @param clientNs of producers and consumers, including the load generator
 */
public record CpuCost(double brokerNs, double clientNs) {
    Map<String, Object> toMap() {
        return Map.of("brokerNs", brokerNs, "clientNs", clientNs);
    }

    static CpuCost of(JsonFieldReader fields) {
        return new CpuCost(fields.number("brokerNs"), fields.number("clientNs"));
    }
}
