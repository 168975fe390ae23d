package io.epona.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;

/** Observes real file writes and fsyncs with the JDK Flight Recorder. */
final class FileWrites {
    private static final String WRITE = "jdk.FileWrite";
    private static final String FSYNC = "jdk.FileForce";

    private FileWrites() {}

    @FunctionalInterface
    interface Action {
        void run() throws IOException;
    }

    /** Returns for each file how many bytes an action has written to it and then synced. */
    static Map<Path, Long> syncedBy(Action action, Path scratchDirectory) throws IOException {
        Path dump = Files.createTempFile(scratchDirectory, "writes", ".jfr");
        try (Recording recording = new Recording()) {
            recording.enable(WRITE).withoutThreshold();
            recording.enable(FSYNC).withoutThreshold();
            // JDK 25 records a write at a position only if the event for reads is enabled too.
            recording.enable("jdk.FileRead");
            recording.start();
            action.run();
            recording.stop();
            recording.dump(dump);
        }
        Map<Path, Long> written = new HashMap<>();
        Map<Path, Long> synced = new HashMap<>();
        RecordingFile.readAllEvents(dump).stream()
                .filter(event -> event.getString("path") != null)
                .sorted(Comparator.comparing(RecordedEvent::getStartTime))
                .forEach(event -> {
                    Path file = Path.of(event.getString("path"));
                    if (event.getEventType().getName().equals(WRITE)) {
                        written.merge(file, event.getLong("bytesWritten"), Long::sum);
                    } else if (event.getEventType().getName().equals(FSYNC)) {
                        synced.put(file, written.getOrDefault(file, 0L));
                    }
                });
        return synced;
    }
}
