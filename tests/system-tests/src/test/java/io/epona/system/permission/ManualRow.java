package io.epona.system.permission;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A row of the manual's tables of operations.
 *
 * @param operation the first cell, without links and without the commands after its colon
 * @param alternatives each is enough by itself. A grant is the end of a rule, such as {@code send queue://{name}}, or
 *     {@link #MONITOR}
 */
record ManualRow(String operation, List<Set<String>> alternatives) {
    static final String MONITOR = "the role monitor";

    private static final Path PAGE = Path.of("../../docs/operations/permissions.md");
    private static final Pattern CLAUSE = Pattern.compile("(`\\w+`(?:(?:, | and )`\\w+`)*) on (.+)");
    private static final String NAMED = "queue://{name} topic://{name}";

    /** The scopes that the manual's words stand for, with the placeholders of {@link Scene}. */
    private static final Map<String, String> SCOPES = Map.of(
            "the destination", NAMED,
            "the source", NAMED,
            "the queue", "queue://{name}",
            "the topic", "topic://{name}",
            "the target", "queue://{target}",
            "the new destination", "queue://{new} topic://{new}",
            "the `CHECK.` queue", "queue://CHECK.{name}",
            "`broker`", "broker",
            "`queue://#`", "queue://#",
            "`topic://#`", "topic://#");

    static List<ManualRow> readAll() throws IOException {
        return Files.readAllLines(PAGE).stream()
                .dropWhile(line -> !"## Operations".equals(line))
                .skip(1)
                .takeWhile(line -> !line.startsWith("## "))
                .filter(line -> line.startsWith("| ") && !line.startsWith("| to |"))
                .map(line -> line.replaceAll("\\[([^]]*)]\\([^)]*\\)", "$1").split("\\|"))
                .map(cells -> new ManualRow(cells[1].replaceAll(":.*", "").strip(), parse(cells[2].strip())))
                .toList();
    }

    private static List<Set<String>> parse(String needs) {
        List<Set<String>> alternatives = new ArrayList<>();
        for (String alternative : needs.split("; or ")) {
            Set<String> grants = new HashSet<>();
            for (String clause : alternative.split(", and ")) {
                grants.addAll(grantsOf(clause));
            }
            alternatives.add(Set.copyOf(grants));
            if (grants.remove(MONITOR)) {
                grants.add("administer broker");
                alternatives.add(grants);
            }
        }
        return alternatives;
    }

    private static List<String> grantsOf(String clause) {
        Matcher matcher = CLAUSE.matcher(clause);
        if ("nothing".equals(clause)) {
            return List.of();
        } else if ("to be a monitor".equals(clause)) {
            return List.of(MONITOR);
        } else if (!matcher.matches() || !SCOPES.containsKey(matcher.group(2))) {
            throw new IllegalArgumentException("cannot read the manual's permission: text=" + clause);
        }
        return Pattern.compile("`(\\w+)`")
                .matcher(matcher.group(1))
                .results()
                .map(permission -> permission.group(1) + " " + SCOPES.get(matcher.group(2)))
                .toList();
    }

    /** Every way to withhold one grant of each alternative. */
    Set<Set<String>> denials() {
        Set<Set<String>> denials = Set.of(Set.of());
        for (Set<String> alternative : alternatives) {
            Set<Set<String>> longer = new HashSet<>();
            for (Set<String> denial : denials) {
                for (String grant : alternative) {
                    Set<String> withheld = new HashSet<>(denial);
                    withheld.add(grant);
                    longer.add(withheld);
                }
            }
            denials = longer;
        }
        return denials;
    }
}
