package io.epona.perf.idiom;

import io.epona.perf.table.MedianAndRange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The result of one idiom on one provider.
 *
 * @param ratesPerS the rate in each round; empty unless the idiom was verified
 * @param problem why it was not; otherwise empty
 * @param bytesPerOperation the traffic in each round; empty if it was not counted
 * @param brokerCpuUs the broker's CPU time per operation in each round; empty unless the harness has started it
 */
public record IdiomResult(
        Status status, List<Double> ratesPerS, String problem, List<Long> bytesPerOperation, List<Double> brokerCpuUs) {
    public IdiomResult(Status status, List<Double> ratesPerS, String problem) {
        this(status, ratesPerS, problem, List.of(), List.of());
    }

    /** How the idiom ended. */
    public enum Status {
        VERIFIED,
        /** The provider has no XA. */
        UNSUPPORTED,
        FAILED
    }

    MedianAndRange spread() {
        return MedianAndRange.of(ratesPerS.stream().mapToDouble(Double::doubleValue));
    }

    MedianAndRange cpuSpread() {
        return MedianAndRange.of(brokerCpuUs.stream().mapToDouble(Double::doubleValue));
    }

    String text() {
        return status == Status.VERIFIED ? spread().text("operations/s") : status.name();
    }

    Map<String, Object> toMap() {
        Map<String, Object> map = new HashMap<>(Map.of("status", status, "ratesPerS", ratesPerS, "problem", problem));
        if (!bytesPerOperation.isEmpty()) {
            map.put("bytesPerOperation", bytesPerOperation);
        }
        if (!brokerCpuUs.isEmpty()) {
            map.put("brokerCpuUs", brokerCpuUs);
        }
        return map;
    }
}
