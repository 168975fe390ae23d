package io.epona.server.monitor;

import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/** Prints a health report for a person: the verdict, the problems, and then facts in human units. */
public final class TerminalReport {
    private static final Pattern QUANTITY = Pattern.compile("\\b(\\w+(?:Bytes|Ns|Ms)|bytes)=(\\d{1,18})\\b");
    private static final double NS_PER_MS = 1e6;

    private final PrintWriter out;

    public TerminalReport(PrintWriter out) {
        this.out = out;
    }

    /** @param warnings advice that does not change the verdict */
    public void printVerdict(List<HealthFinding> problems, List<HealthFinding> warnings) {
        String verdict = problems.isEmpty()
                ? "Healthy: no problems found"
                : "Needs attention: " + FindingPhrases.count(problems.size(), "problem") + " found";
        out.println(
                verdict + (warnings.isEmpty() ? "" : ", " + FindingPhrases.count(warnings.size(), "warning")) + ".");
        problems.forEach(problem -> print("! ", problem));
        warnings.forEach(warning -> print("warning: ", warning));
    }

    private void print(String prefix, HealthFinding finding) {
        String problem = QUANTITY.matcher(finding.problem())
                .replaceAll(
                        pair -> withoutUnit(pair.group(1)) + "=" + value(pair.group(1), Long.valueOf(pair.group(2))));
        out.println();
        out.println(prefix + finding.subject() + " " + problem);
        out.println("  Next step: " + finding.remedy());
    }

    /** Prints a block of facts. A name such as {@code diskFreeBytes} gives both the label and the unit. */
    public void printFacts(Map<String, ?> facts) {
        int width = facts.keySet().stream()
                .mapToInt(name -> label(name).length())
                .max()
                .orElse(0);
        out.println();
        facts.forEach((name, value) ->
                out.println(label(name) + " ".repeat(width - label(name).length() + 2) + value(name, value)));
    }

    private static String label(String name) {
        return withoutUnit(name).replaceAll("(?=[A-Z])", " ").toLowerCase(Locale.ROOT);
    }

    private static String withoutUnit(String name) {
        return switch (name) {
            case "bytes" -> "size";
            case "syncNs" -> "fsyncLatency";
            case "maxBytes", "maxAgeMs" -> name; // These are settings, which the reader has to find.
            default -> name.replaceFirst("(Bytes|Ns|Ms)$", "");
        };
    }

    private static String value(String name, Object value) {
        if (value instanceof Boolean flag) {
            return flag ? "yes" : "no";
        }
        return value instanceof Long number && !name.endsWith("Pid") ? quantity(name, number) : value.toString();
    }

    private static String quantity(String name, long number) {
        if (name.endsWith("Bytes") || name.equals("bytes")) {
            return FindingPhrases.size(number);
        } else if (name.endsWith("Ns")) {
            return String.format(Locale.ROOT, "%.2f ms", number / NS_PER_MS);
        }
        return name.endsWith("Ms") ? FindingPhrases.duration(number) : String.format(Locale.ROOT, "%,d", number);
    }
}
