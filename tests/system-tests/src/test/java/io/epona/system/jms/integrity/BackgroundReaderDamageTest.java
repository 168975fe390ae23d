package io.epona.system.jms.integrity;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.BrokerBuilder;
import io.epona.server.cli.CliResult;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Readers that bypass the queues, and run on other threads than the broker's, start the repair too. */
class BackgroundReaderDamageTest extends DamagedJournalTest {
    @TempDir
    private Path backup;

    /** The first segment stays in memory, where its messages are still intact. */
    @Override
    protected BrokerBuilder store(BrokerBuilder builder) {
        return super.store(builder).journal(config -> config.segmentLength(256 * 1024));
    }

    private int backUp() {
        return CliResult.exitCodeOf("backup", backup.toString(), "--url", uri());
    }

    private void assertRepaired() throws Exception {
        awaitStatus("damagedRecords", 1);
        restartBroker();
        assertEquals(List.of("before", VICTIM, "after"), bodies("q"));
        assertEquals(0, status("quarantined"));
    }

    @Test
    void shouldRepairWhatABackupCopies() throws Exception {
        sendAll(context, context.createQueue("q"));
        damage(DiskDamage.BODY);

        assertEquals(0, backUp());

        assertRepaired();
    }

    @Test
    void shouldRepairWhatABackupCompares() throws Exception {
        sendAll(context, context.createQueue("q"));
        assertEquals(0, backUp());
        damage(DiskDamage.BODY);

        assertEquals(1, backUp());
        assertEquals(0, backUp());

        assertRepaired();
    }

    @Test
    void shouldRepairWhatTheIndexerReads() throws Exception {
        sendAll(context, context.createQueue("q"));
        damage(DiskDamage.BODY);

        context.createProducer().send(context.createQueue("other"), new byte[200_000]);
        context.createProducer().send(context.createQueue("other"), new byte[200_000]);

        assertRepaired();
    }
}
