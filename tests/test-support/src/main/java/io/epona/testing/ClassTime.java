package io.epona.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * One execution of a test class. Each test JVM appends these to a file of its own, beside Surefire's reports.
 *
 * @param cpuMs of the test JVM and the processes that it started
 */
record ClassTime(String name, long elapsedMs, long cpuMs) {
    static final String FILES = "times-*.txt";

    void appendTo(Path reports) {
        ProcessHandle jvm = ProcessHandle.current();
        // With the start time, since a later build may reuse the process id.
        String id = jvm.pid() + "-"
                + jvm.info().startInstant().map(start -> start.getEpochSecond()).orElse(0L);
        try {
            Files.writeString(
                    Files.createDirectories(reports).resolve(FILES.replace("*", id)),
                    name + " " + elapsedMs + " " + cpuMs + "\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static List<ClassTime> read(Path file) throws IOException {
        return Files.readAllLines(file).stream()
                .map(line -> line.split(" "))
                .filter(fields -> fields.length == 3)
                .map(fields -> new ClassTime(fields[0], Long.parseLong(fields[1]), Long.parseLong(fields[2])))
                .toList();
    }
}
