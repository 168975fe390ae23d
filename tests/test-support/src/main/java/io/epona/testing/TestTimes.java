package io.epona.testing;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Updates {@code support/config/test-times.csv}, by which Surefire starts the longest classes first, from the reports
 * of a build.
 */
public final class TestTimes {
    private static final long SECOND_MS = 1_000;

    private TestTimes() {}

    /** Argument: the project's root. */
    public static void main(String[] arguments) throws Exception {
        Path root = Path.of(arguments[0]);
        List<ClassTime> times = TestSummary.read(root, Instant.EPOCH).times();
        if (times.isEmpty()) {
            throw new IllegalStateException("no test has run: root=" + root.toAbsolutePath());
        }
        Path file = root.resolve("support/config/test-times.csv");
        // No single build runs every class, so the others keep their lines.
        Map<String, String> byClass = new TreeMap<>();
        Stream.concat(Files.readAllLines(file).stream(), lines(times).stream())
                .forEach(line -> byClass.put(line.split(",")[2], line));
        Files.write(file, byClass.values());
    }

    /**
     * The format of Surefire's statistics: successful builds, milliseconds, class and method. Its order ignores the
     * first and the last, which holds the CPU time here. Times are rounded up to seconds, so that a refresh changes few
     * lines.
     */
    private static List<String> lines(List<ClassTime> times) {
        BinaryOperator<ClassTime> longer = BinaryOperator.maxBy(Comparator.comparingLong(ClassTime::elapsedMs));
        return times.stream()
                .collect(Collectors.toMap(ClassTime::name, time -> time, longer, TreeMap::new))
                .values()
                .stream()
                .map(time -> "0," + roundUp(time.elapsedMs()) + "," + time.name() + ",cpuMs=" + roundUp(time.cpuMs()))
                .toList();
    }

    private static long roundUp(long timeMs) {
        return (timeMs + SECOND_MS - 1) / SECOND_MS * SECOND_MS;
    }
}
