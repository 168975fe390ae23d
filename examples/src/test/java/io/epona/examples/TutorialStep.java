package io.epona.examples;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.epona.testing.ManualBlock;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A command block of a tutorial, and the lines of the {@code text} block that follows it, if any.
 *
 * <p>In these lines, {@code ...} stands for any text, and a number for any number, unless it is part of a name such as
 * {@code EPONA-6001}. Their order is free, because background jobs print some of them, and any node may be the leader.
 */
record TutorialStep(ManualBlock commands, List<String> expectedLines) {
    private static final String GAP = "...";
    private static final String NUMBER = "\\d+(?:[.,]\\d+)*";
    private static final Pattern TOKEN = Pattern.compile("\\.{3}|" + NUMBER + "|[\\w-]+| +|.");

    static List<TutorialStep> of(List<ManualBlock> blocks) {
        List<TutorialStep> steps = new ArrayList<>();
        for (int i = 0; i < blocks.size(); i++) {
            ManualBlock block = blocks.get(i);
            assertFalse(isOutput(block), () -> "output follows no command: " + block);
            if (block.hasCommands()) {
                String output = "";
                if (i + 1 < blocks.size() && isOutput(blocks.get(i + 1))) {
                    i++;
                    output = blocks.get(i).text();
                }
                List<String> lines =
                        output.lines().filter(line -> !line.equals(GAP)).toList();
                steps.add(new TutorialStep(block, lines));
            }
        }
        return steps;
    }

    /** Whether the page shows an error of the command line, so that the commands must fail. */
    boolean showsError() {
        return expectedLines.stream().anyMatch(line -> line.startsWith("epona: "));
    }

    /** The expected lines that have no line of their own in the output. */
    List<String> missingIn(List<String> output) {
        List<String> unused = new ArrayList<>(output);
        List<String> missing = new ArrayList<>();
        for (String expected : expectedLines) {
            unused.stream()
                    .filter(patternOf(expected).asMatchPredicate())
                    .findFirst()
                    .ifPresentOrElse(unused::remove, () -> missing.add(expected));
        }
        return missing;
    }

    private static boolean isOutput(ManualBlock block) {
        return block.language().equals("text");
    }

    private static Pattern patternOf(String line) {
        return Pattern.compile(TOKEN.matcher(line)
                .results()
                .map(token -> regexOf(token.group()))
                .collect(Collectors.joining()));
    }

    private static String regexOf(String token) {
        if (token.equals(GAP)) {
            return ".*";
        } else if (token.isBlank()) {
            return " +";
        }
        return token.matches(NUMBER) ? NUMBER : Pattern.quote(token);
    }
}
