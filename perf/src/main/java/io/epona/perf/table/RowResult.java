package io.epona.perf.table;

import io.epona.perf.table.PerformanceGoal.LatencyFloor;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The results of all measurements of one row.
 *
 * @param samples by contender; the first is Epona or, with {@code variants}, the baseline
 * @param floors the hardware limits measured before each round; empty if no goal needs them
 */
record RowResult(TableRow row, Map<String, List<MeasuredFigures>> samples, List<LatencyFloor> floors) {
    List<String> contenders() {
        return List.copyOf(samples.keySet());
    }

    /** The spread of one of a contender's figures; empty if there is no such figure. */
    MedianAndRange spread(String contender, String figure) {
        return MedianAndRange.of(samples.getOrDefault(contender, List.of()), figure);
    }

    MedianAndRange limit(PerformanceGoal.Kind kind) {
        return MedianAndRange.of(floors.stream().mapToDouble(floor -> floor.ms(kind)));
    }

    /** How many of a contender's measurements must not be quoted, with the first reason; empty if all may be. */
    String caveats(String contender) {
        List<MeasuredFigures> all = samples.getOrDefault(contender, List.of());
        List<String> caveats = all.stream()
                .map(MeasuredFigures::caveat)
                .filter(caveat -> !caveat.isEmpty())
                .toList();
        return caveats.isEmpty() ? "" : caveats.size() + " of " + all.size() + ": " + caveats.getFirst();
    }

    /** The distinct texts that a contender's measurements have for one of their conditions. */
    String condition(String contender, Function<MeasuredFigures.MeasurementConditions, String> text) {
        return samples.getOrDefault(contender, List.of()).stream()
                .map(figures -> text.apply(figures.conditions()))
                .filter(each -> !each.isEmpty())
                .distinct()
                .collect(Collectors.joining("; "));
    }

    Map<String, Object> toMap() {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("row", row.id());
        map.put("work", row.work());
        map.put("arguments", row.arguments());
        Map<String, Object> all = new LinkedHashMap<>();
        samples.forEach((contender, list) ->
                all.put(contender, list.stream().map(MeasuredFigures::toMap).toList()));
        map.put("samples", all);
        map.put(
                "limits",
                floors.stream()
                        .map(floor -> Map.of("syncMs", floor.syncMs(), "roundTripMs", floor.roundTripMs()))
                        .toList());
        return map;
    }
}
