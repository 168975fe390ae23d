package io.epona.perf.isolation;

import io.epona.perf.report.NumberFormat;
import io.epona.perf.report.TextTable;
import io.epona.perf.result.WarmUpResult;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The result of one row. Immutable. */
public final class IsolationResult {
    /** The bystander's disturbed p99 should be at most this many times its idle p99. */
    private static final int TARGET_RATIO = 3;

    private final BystanderResult idle;
    private final BystanderResult disturbed;
    private final Map<String, Long> figures;
    private final String problem;

    /** @param problem why the disturbance failed, or null */
    IsolationResult(BystanderResult idle, BystanderResult disturbed, Map<String, Long> figures, String problem) {
        this.idle = idle;
        this.disturbed = disturbed;
        this.figures = new TreeMap<>(figures);
        this.problem = problem;
    }

    /** The result of a row that measured nothing. */
    static IsolationResult failed(String problem) {
        return new IsolationResult(null, null, Map.of(), problem);
    }

    /** Whether the disturbance ran, and every message of the bystander was confirmed and received. */
    public boolean isComplete() {
        return problem == null && idle.isComplete() && disturbed.isComplete();
    }

    /** Whether CPU steal has disturbed one of the phases. */
    public boolean hasSteal() {
        return stealShare() > WarmUpResult.TOLERATED_STEAL;
    }

    private double stealShare() {
        return idle == null ? 0 : Math.max(idle.stealShare(), disturbed.stealShare());
    }

    private double ratio() {
        return (double) disturbed.latency().p99Ns() / idle.latency().p99Ns();
    }

    private boolean isTargetMet() {
        return isComplete() && ratio() <= TARGET_RATIO;
    }

    /** The verdict in one line, followed by the figures. */
    public String text() {
        if (idle == null) {
            return "did not complete: " + problem + "\n";
        }
        TextTable table =
                new TextTable("", "p50, ms", "p99, ms", "max, ms", "completed/s", "failed sends", "incomplete");
        table.add(cells("idle", idle));
        table.add(cells("disturbed", disturbed));
        StringBuilder details = new StringBuilder(table.text());
        figures.forEach((name, value) -> details.append(name + ": " + value + "\n"));
        for (BystanderResult phase : List.of(idle, disturbed)) {
            if (phase.firstFailure() != null) {
                details.append("first failed send: " + phase.firstFailure() + "\n");
            }
        }
        return verdict()
                + (hasSteal() ? ", " + Math.round(100 * stealShare()) + WarmUpResult.STEAL_REMARK_END : "")
                + "\n" + details.toString().indent(2);
    }

    private String verdict() {
        if (problem != null || !idle.isComplete()) {
            return "did not complete: " + (problem == null ? "the idle phase has incomplete messages" : problem);
        }
        return (disturbed.isComplete() ? "p99 ratio " : "did not complete: p99 ratio at least ")
                + NumberFormat.ratio(ratio()) + ", target " + TARGET_RATIO
                + (isTargetMet() ? ": met" : ": MISSED");
    }

    private static List<String> cells(String name, BystanderResult phase) {
        String bound = phase.isComplete() ? "" : ">=";
        return List.of(
                name,
                bound + NumberFormat.ms(phase.latency().p50Ns()),
                bound + NumberFormat.ms(phase.latency().p99Ns()),
                bound + NumberFormat.ms(phase.latency().maxNs()),
                NumberFormat.rate(phase.completedPerS()),
                Integer.toString(phase.failedSends()),
                Integer.toString(phase.incomplete()));
    }

    /** The result for a JSON file. */
    public Map<String, Object> toMap() {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("complete", isComplete());
        map.put("problem", problem);
        map.put("targetRatio", TARGET_RATIO);
        map.put("targetMet", isTargetMet());
        if (idle != null) {
            map.put("p99Ratio", ratio());
            map.put("idle", idle.toMap());
            map.put("disturbed", disturbed.toMap());
            map.put("disturbance", new TreeMap<>(figures));
        }
        return map;
    }
}
