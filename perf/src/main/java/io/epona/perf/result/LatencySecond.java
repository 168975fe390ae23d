package io.epona.perf.result;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The longest latencies that ended in one second of a measurement. Each is 0 if none ended.
 *
 * @param endMs the end of that second, in milliseconds since the epoch
 */
public record LatencySecond(long endMs, long sendMaxNs, long endToEndMaxNs) {
    /** Returns this second together with the moment that follows it. */
    public LatencySecond extendedBy(LatencySecond next) {
        return new LatencySecond(
                next.endMs, Math.max(sendMaxNs, next.sendMaxNs), Math.max(endToEndMaxNs, next.endToEndMaxNs));
    }

    Map<String, Object> toMap() {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("endMs", endMs);
        map.put("sendMaxNs", sendMaxNs);
        map.put("endToEndMaxNs", endToEndMaxNs);
        return map;
    }

    static LatencySecond of(JsonFieldReader fields) {
        return new LatencySecond(fields.count("endMs"), fields.count("sendMaxNs"), fields.count("endToEndMaxNs"));
    }
}
