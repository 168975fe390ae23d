package io.epona.jms.placement;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.protocol.ErrorCode;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** The result of the checks that precede a change. For one thread. */
public final class Findings {
    /** The maximum number of cases of each problem that a change reports. A dry run reports all. */
    private static final int MAX_LINES = 10;

    private final Map<String, Set<String>> cutOff = new LinkedHashMap<>();
    private final Map<String, Set<String>> warnings = new LinkedHashMap<>();

    void cutOff(String problem, String values) {
        cutOff.computeIfAbsent(problem, key -> new LinkedHashSet<>()).add(values);
    }

    void warn(String problem, String values) {
        warnings.computeIfAbsent(problem, key -> new LinkedHashSet<>()).add(values);
    }

    /** Makes warnings of the consumers that would be cut off, if that is allowed. */
    Findings under(ChangeOptions options) {
        if (options.allowsCutOff()) {
            warnings.putAll(cutOff);
            cutOff.clear();
        }
        return this;
    }

    /** The reasons for refusing the change. */
    public List<String> refusals() {
        return lines(cutOff, Integer.MAX_VALUE);
    }

    public List<String> warnings() {
        return lines(warnings, Integer.MAX_VALUE);
    }

    /** Reports the warnings, and throws if the change is refused. */
    void enforce(Consumer<String> progress) throws JMSException {
        lines(warnings, MAX_LINES).forEach(line -> progress.accept("warning: " + line));
        if (!cutOff.isEmpty()) {
            throw JmsExceptionFactory.of(
                    ErrorCode.ILLEGAL_STATE,
                    "change has not started, close these consumers or give --allow-cut-off: "
                            + String.join("; ", lines(cutOff, MAX_LINES)));
        }
    }

    private static List<String> lines(Map<String, Set<String>> byProblem, int limit) {
        List<String> lines = new ArrayList<>();
        byProblem.forEach((problem, found) -> {
            found.stream().limit(limit).forEach(values -> lines.add(problem + ": " + values));
            if (found.size() > limit) {
                lines.add(problem + ": more=" + (found.size() - limit));
            }
        });
        return lines;
    }
}
