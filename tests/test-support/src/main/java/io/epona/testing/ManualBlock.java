package io.epona.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * A fenced code block of the manual.
 *
 * @param section its page, relative to {@code docs/operations}, and its heading, as {@code backup.md#Restoring}
 * @param line where it starts
 */
public record ManualBlock(String section, int line, String language, String text) {
    private static final Path OPERATIONS = Path.of("../../docs/operations");
    private static final String FENCE = "```";
    private static final Set<String> NOT_COMMANDS = Set.of("text", "ini", "java", "xml", "properties");

    public static List<ManualBlock> readAll(String page) throws IOException {
        return readAll(OPERATIONS, page);
    }

    /** Reads the blocks below a heading of the second level, including those of its subsections. */
    public static List<ManualBlock> readSection(String page, String heading) throws IOException {
        List<String> lines = Files.readAllLines(OPERATIONS.resolve(page));
        int start = lines.indexOf("## " + heading);
        if (start < 0) {
            throw new IllegalArgumentException("no such section: page=" + page + " heading=" + heading);
        }
        long end = start
                + lines.stream()
                        .skip(start + 1)
                        .takeWhile(line -> !line.startsWith("## "))
                        .count();
        return readAll(page).stream()
                .filter(block -> block.line() > start && block.line() <= end)
                .toList();
    }

    /** Reads a page that is relative to another directory. */
    public static List<ManualBlock> readAll(Path directory, String page) throws IOException {
        List<ManualBlock> blocks = new ArrayList<>();
        List<String> lines = Files.readAllLines(directory.resolve(page).normalize());
        String heading = "";
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).strip();
            if (line.startsWith("#")) {
                heading = line.replaceFirst("#+ ", "");
            } else if (line.startsWith(FENCE)) {
                int start = i + 1;
                do {
                    i++;
                } while (!lines.get(i).strip().equals(FENCE));
                String text = String.join("\n", lines.subList(start, i)).stripIndent();
                blocks.add(new ManualBlock(page + "#" + heading, start, line.substring(FENCE.length()), text));
            }
        }
        return blocks;
    }

    /** A block without a language counts, too. */
    public boolean hasCommands() {
        return !NOT_COMMANDS.contains(language);
    }
}
