package io.epona.system.release;

import static io.epona.system.release.ReleasedData.assertSucceeds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import io.epona.testing.Extended;
import io.epona.testing.Full;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.Message;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The backups of a past build's single broker are restored whole, and its exports are imported whole. */
@Extended
class ReleasedToolsTest {
    private static final int TIMEOUT_MS = 30_000;
    private static final Pattern ENVELOPE = Pattern.compile("\"envelope\":\"[^\"]+\"");

    @TempDir
    private Path directory;

    private Path data() {
        return directory.resolve("data");
    }

    /** Imports one of a build's exports, and returns its text. */
    private String importFile(String build, String name) throws IOException {
        ReleasedData.unpack(build + "-tools", directory);
        Path file = directory.resolve(name + ".jsonl");
        assertSucceeds("journal", "import", data().toString(), "--file", file.toString());
        return Files.readString(file);
    }

    private String importVersion(String build, int version) throws IOException {
        String export = importFile(build, "version" + version);
        assertTrue(export.startsWith("{\"epona\":\"messages\",\"version\":" + version + "}"));
        return export;
    }

    private String exportAgain() {
        return String.join(
                "\n", assertSucceeds("journal", "export", data().toString()).out());
    }

    private static Message receive(JMSContext context, String queue) {
        try (JMSConsumer consumer = context.createConsumer(context.createQueue(queue))) {
            return consumer.receive(TIMEOUT_MS);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"6b6f2173", "ca7401f4", "a9438020", "454e9b0d", "0088d3ff", "ec3e590a"})
    void shouldRestoreTheBackup(String build) throws Exception {
        ReleasedData.unpack(build + "-tools", directory);

        assertSucceeds("restore", directory.resolve("backup").toString(), "--data", data().toString());

        ReleasedData.assertGoesOn(data());
    }

    @Full
    @ParameterizedTest
    @ValueSource(strings = {"6b6f2173", "ca7401f4", "a9438020", "454e9b0d", "0088d3ff", "ec3e590a"})
    void shouldImportTheMessagesOfVersion1(String build) throws Exception {
        importVersion(build, 1);

        try (EponaBroker broker = ReleasedData.start(data())) {
            new ReleasedData(broker.uri()).assertMessages();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"6b6f2173", "ca7401f4", "a9438020", "454e9b0d", "0088d3ff", "ec3e590a"})
    void shouldImportTheBranchesScheduleAndHistoryOfVersion2(String build) throws Exception {
        importVersion(build, 2);

        ReleasedData.assertGoesOn(data());
    }

    @ParameterizedTest
    @ValueSource(strings = {"ca7401f4", "a9438020", "454e9b0d", "0088d3ff", "ec3e590a"})
    void shouldImportTheAmqpMessageOfVersion4(String build) throws Exception {
        List<String> envelopes = envelopes(importVersion(build, 4));

        assertEquals(1, envelopes.size());
        assertEquals(envelopes, envelopes(exportAgain()));
        try (EponaBroker broker = ReleasedData.start(data());
                JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            Message message = receive(context, "amqp");
            assertEquals(Map.of("item", "saddle"), message.getBody(Map.class));
            assertEquals("Zürich", message.getStringProperty("city"));
        }
    }

    private static List<String> envelopes(String export) {
        return ENVELOPE.matcher(export).results().map(MatchResult::group).toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a9438020", "454e9b0d", "0088d3ff", "ec3e590a"})
    void shouldImportTheCreatorOfVersion5(String build) throws Exception {
        importVersion(build, 5);

        String export = exportAgain();

        assertTrue(
                export.lines().anyMatch(line -> line.contains("queue://owned") && line.contains("\"creator\":\"app\"")),
                export);
    }

    @ParameterizedTest
    @ValueSource(strings = {"6b6f2173", "ca7401f4", "a9438020", "454e9b0d", "0088d3ff", "ec3e590a"})
    void shouldImportKeysWithUnpairedSurrogates(String build) throws Exception {
        importFile(build, "surrogates");

        try (EponaBroker broker = ReleasedData.start(data());
                JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            assertEquals(
                    Map.of("key\ud800", "value\udc00", "\udc00key", 1),
                    receive(context, "surrogates").getBody(Map.class));
            Message text = receive(context, "surrogates");
            assertEquals("text\ud800", text.getBody(String.class));
            assertEquals("value\udc00", text.getStringProperty("name\ud800"));
        }
    }
}
