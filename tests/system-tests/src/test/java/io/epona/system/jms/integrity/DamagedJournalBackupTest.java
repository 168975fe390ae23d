package io.epona.system.jms.integrity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import io.epona.server.cli.CliResult;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A damaged record on the broker's disk costs a backup only the message that it held. */
class DamagedJournalBackupTest extends DamagedJournalTest {
    @TempDir
    private Path target;

    @ParameterizedTest
    @CsvSource({"BODY,false,0", "BODY,true,0", "LENGTH,false,0", "BODY,false,3", "LENGTH,true,3"})
    void shouldBackUpAllOtherMessages(DiskDamage damage, boolean isQuarantined, int laterSegments) throws Exception {
        sendAll(context, context.createQueue("q"));
        damage(damage);
        for (int i = 0; i < laterSegments; i++) {
            context.createProducer().send(context.createQueue("other"), new byte[200_000]);
        }
        if (isQuarantined) {
            assertEquals(SURVIVORS, bodies("q"));
            awaitQuarantined();
        }

        assertRestores(SURVIVORS, 1);
    }

    @Test
    void shouldNotRestoreAConsumedMessageWhoseRecordIsDamaged() throws Exception {
        sendAll(context, context.createQueue("q"));
        try (JMSConsumer consumer = context.createConsumer(context.createQueue("q"))) {
            assertEquals("before", consumer.receiveBody(String.class, TIMEOUT_MS));
            assertEquals(VICTIM, consumer.receiveBody(String.class, TIMEOUT_MS));
        }
        damage(DiskDamage.BODY);

        assertRestores(List.of("after"), 0);
    }

    private void assertRestores(List<String> bodies, int quarantined) throws Exception {
        String backup = target.resolve("backup").toString();
        Path restored = target.resolve("restored");
        assertEquals(0, CliResult.exitCodeOf("backup", backup, "--url", uri()));
        assertEquals(0, CliResult.exitCodeOf("restore", backup, "--data", restored.toString()));

        try (EponaBroker second = EponaBroker.builder()
                        .dataDirectory(restored)
                        .port(0)
                        .resumeGraceMs(0)
                        .start();
                JMSContext reader = new EponaConnectionFactory(second.uri()).createContext()) {
            JMSConsumer queue = reader.createConsumer(reader.createQueue("q"));
            for (String body : bodies) {
                assertEquals(body, queue.receiveBody(String.class, TIMEOUT_MS));
            }
            assertNull(queue.receiveNoWait());
            JMSConsumer quarantine = reader.createConsumer(reader.createQueue(QUARANTINE));
            for (int i = 0; i < quarantined; i++) {
                assertNotNull(quarantine.receive(TIMEOUT_MS));
            }
            assertNull(quarantine.receiveNoWait());
        }
    }
}
