package io.epona.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Detection of slow consumers that block others, on a test clock. */
class SlowConsumerTest {
    private static final int HEARTBEAT_MS = 31_000;

    @TempDir
    private Path directory;

    @Test
    void shouldReportSlowConsumersToTheFlightRecorder() throws Exception {
        SimulatedCore broker = new SimulatedCore(new Random(1));
        broker.start();
        SimulatedSocket socket = new SimulatedSocket(broker);
        socket.connect();
        socket.client()
                .hello(4711, false, "billing", HEARTBEAT_MS)
                .openSession(1, 99)
                .openQueueConsumer(1, 1, "orders")
                .credit(1, 1)
                .send(1, 1, false, "orders", "taken")
                .send(1, 2, false, "orders", "waits");
        while (socket.carry()) {
            broker.cycle();
            broker.sync();
        }
        Path file = directory.resolve("slow.jfr");
        try (Recording recording = new Recording()) {
            recording.enable("epona.SlowConsumer");
            recording.start();
            broker.pass(TimeUnit.SECONDS.toMillis(30));
            broker.pass(TimeUnit.SECONDS.toMillis(2));
            recording.stop();
            recording.dump(file);
        }
        broker.stop();

        // On a busy machine the recording also has slow duty cycles.
        List<RecordedEvent> events = RecordingFile.readAllEvents(file).stream()
                .filter(event -> event.getEventType().getName().equals("epona.SlowConsumer"))
                .toList();

        assertEquals(1, events.size(), events::toString);
        assertEquals("queue://orders", events.getFirst().getString("destination"));
        assertEquals(1, events.getFirst().getLong("unacknowledged"));
    }
}
