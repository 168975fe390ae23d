package io.epona.server.doctor;

import io.epona.files.FileStatus;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Finds the broker process that is using a journal. It reads the PID file and never tries the lock, because holding the
 * lock could make a starting broker fail.
 */
final class BrokerPidLookup {
    /** The system reports its boot time, and therefore process start times, only to the second. */
    private static final Duration START_TIME_TOLERANCE = Duration.ofSeconds(2);

    private BrokerPidLookup() {}

    /** Returns the process ID, or empty if no broker is using the journal. */
    static Optional<Long> pid(Path journal) throws IOException {
        Path file = journal.resolve("journal.pid");
        if (!FileStatus.exists(file)) {
            return Optional.empty();
        }
        String pid = Files.readString(file, StandardCharsets.US_ASCII).strip();
        Instant noted = Files.getLastModifiedTime(file).toInstant();
        // A killed broker leaves its PID file behind, and another process may have reused the ID.
        return Optional.of(pid)
                .filter(text -> text.matches("\\d{1,18}"))
                .flatMap(text -> ProcessHandle.of(Long.parseLong(text)))
                .filter(process -> process.info()
                        .startInstant()
                        .map(start -> start.isBefore(noted.plus(START_TIME_TOLERANCE)))
                        .orElse(true))
                .filter(process -> process.info()
                        .command()
                        .map(command -> command.endsWith("java") || command.endsWith("java.exe"))
                        .orElse(true))
                .map(ProcessHandle::pid);
    }
}
