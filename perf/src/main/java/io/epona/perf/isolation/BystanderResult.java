package io.epona.perf.isolation;

import io.epona.perf.result.LatencySummary;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The bystander's figures in one phase.
 *
 * @param latency of every scheduled message; lower bounds if some are incomplete
 * @param completedPerS the achieved rate, over the time until the last message completed or the wait ended
 * @param incomplete scheduled messages that were not both confirmed and received, including the failed sends
 * @param firstFailure the error of the first failed send, or null
 * @param stealShare the share of the CPU time that the hypervisor stole
 */
record BystanderResult(
        LatencySummary latency,
        double completedPerS,
        int incomplete,
        int failedSends,
        String firstFailure,
        double stealShare) {
    boolean isComplete() {
        return incomplete == 0;
    }

    Map<String, Object> toMap() {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("latency", latency.toMap());
        map.put("completedPerS", completedPerS);
        map.put("incomplete", incomplete);
        map.put("failedSends", failedSends);
        map.put("firstFailure", firstFailure);
        map.put("stealShare", stealShare);
        return map;
    }
}
