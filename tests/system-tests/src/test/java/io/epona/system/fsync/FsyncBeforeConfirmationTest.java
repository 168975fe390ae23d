package io.epona.system.fsync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import jakarta.jms.JMSContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A single broker confirms nothing until the data, and the directory entries that lead to it, are synced. */
class FsyncBeforeConfirmationTest {
    private static final int SEGMENT_LENGTH = 64 * 1024;
    private static final int SEGMENT_COUNT = 6;

    private final FsyncRecorder recorder = new FsyncRecorder();
    private Path root;
    private Path journal;
    private BrokerBuilder builder;

    @BeforeEach
    void configure(@TempDir Path directory) throws IOException {
        root = directory.toRealPath();
        journal = root.resolve("new/data/journal");
        builder = EponaBroker.builder().dataDirectory(journal.getParent()).port(0);
    }

    @AfterEach
    void close() {
        recorder.close();
    }

    @Test
    void shouldSyncTheJournalBeforeEachKindOfConfirmation() throws Throwable {
        try (EponaBroker broker = builder.journal(config -> config.segmentLength(16 << 20))
                .amqpPort(0)
                .stompPort(0)
                .start()) {
            ConfirmedCalls calls = new ConfirmedCalls(recorder);
            calls.throughClient(broker.uri());
            calls.throughAmqp(broker.amqpPort());
            calls.throughStomp(broker.stompPort());
        }
        recorder.save(root);

        assertSynced(FsyncRecorder.read(root));
    }

    @Test
    void shouldSyncTheNameOfEachSegmentBeforeItsFirstConfirmation() throws Throwable {
        try (EponaBroker broker = builder.journal(config -> config.segmentLength(SEGMENT_LENGTH))
                        .start();
                JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            // No two of these fit into one segment.
            byte[] body = new byte[SEGMENT_LENGTH / 2];
            for (int i = 0; i < SEGMENT_COUNT; i++) {
                recorder.call("send " + i, () -> context.createProducer().send(context.createQueue("orders"), body));
            }
        }
        recorder.save(root);

        FsyncHistory history = FsyncRecorder.read(root);
        assertSynced(history);
        for (int i = 0; i < SEGMENT_COUNT; i++) {
            long syncedNames = history.fsyncsBefore(history.calls().get(i), journal)
                    .filter(fsync -> fsync.callers().contains("NextJournalSegmentPreparer"))
                    .count();
            assertTrue(syncedNames > i, "name is not synced: segment=" + i + " syncedNames=" + syncedNames);
        }
    }

    private void assertSynced(FsyncHistory history) {
        assertEquals(
                List.of(),
                history.callsWithout(call -> history.hasSyncedWrite(call, "JournalWriter", journal)),
                "confirmed without an fsync");
        assertEquals(
                List.of(),
                history.unsyncedDirectories(history.calls().getFirst(), journal, root),
                "directories are not synced");
    }
}
