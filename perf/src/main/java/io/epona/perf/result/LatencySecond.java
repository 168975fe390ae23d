package io.epona.perf.result;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The longest latencies that ended in one second of a measurement. Each is 0 if none ended.
 *
 * @param endMs the end of that second, in milliseconds since the epoch
 */
public record LatencySecond(long endMs, long sendMaxNs, long endToEndMaxNs) {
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
