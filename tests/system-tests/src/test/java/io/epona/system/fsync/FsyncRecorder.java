package io.epona.system.fsync;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import jdk.jfr.Event;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.function.Executable;

/** Records this JVM's file writes and fsyncs with the JDK Flight Recorder, and a test's calls on the same clock. */
final class FsyncRecorder implements AutoCloseable {
    private static final String FILE = "fsyncs.jfr";
    private static final String WRITE = "jdk.FileWrite";
    private static final String FSYNC = "jdk.FileForce";

    private final Recording recording = new Recording();

    private static final class CallEvent extends Event {
        String name;
    }

    FsyncRecorder() {
        for (String type : List.of(WRITE, FSYNC)) {
            recording.enable(type).withoutThreshold().withStackTrace();
        }
        // JDK 25 records a write at a position only if the event for reads is enabled too.
        recording.enable("jdk.FileRead").withoutStackTrace();
        recording.enable(CallEvent.class);
        recording.start();
    }

    /** Makes a call whose return confirms that its effect is durable. */
    void call(String name, Executable call) throws Throwable {
        CallEvent event = new CallEvent();
        event.name = name;
        event.begin();
        call.execute();
        event.commit();
    }

    /** Ends the recording, and saves it in a directory. */
    void save(Path directory) throws IOException {
        recording.stop();
        recording.dump(directory.resolve(FILE));
    }

    /** Reads a recording that this JVM or another has saved. */
    static FsyncHistory read(Path directory) throws IOException {
        List<RecordedEvent> events = RecordingFile.readAllEvents(directory.resolve(FILE));
        return new FsyncHistory(
                ofType(events, CallEvent.class.getName())
                        .map(event -> new FsyncHistory.Call(
                                event.getString("name"), event.getStartTime(), event.getEndTime()))
                        .toList(),
                operations(events, WRITE),
                operations(events, FSYNC));
    }

    private static Stream<RecordedEvent> ofType(List<RecordedEvent> events, String type) {
        return events.stream()
                .filter(event -> event.getEventType().getName().equals(type))
                .sorted(Comparator.comparing(RecordedEvent::getStartTime));
    }

    /** Leaves out the standard streams, which have no path. */
    private static List<FsyncHistory.Operation> operations(List<RecordedEvent> events, String type) {
        return ofType(events, type)
                .filter(event -> event.getString("path") != null)
                .map(event -> new FsyncHistory.Operation(
                        Path.of(event.getString("path")), callers(event), event.getStartTime(), event.getEndTime()))
                .toList();
    }

    private static List<String> callers(RecordedEvent event) {
        return Stream.ofNullable(event.getStackTrace())
                .flatMap(stack -> stack.getFrames().stream())
                .map(frame -> frame.getMethod().getType().getName())
                .map(name -> name.substring(name.lastIndexOf('.') + 1))
                .toList();
    }

    @Override
    public void close() {
        recording.close();
    }
}
