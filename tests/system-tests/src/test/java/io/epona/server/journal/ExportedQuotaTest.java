package io.epona.server.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import io.epona.server.cli.CliResult;
import io.epona.testing.production.Login;
import io.epona.testing.production.ProductionConditions;
import jakarta.jms.JMSContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An export names the users against whose quotas its destinations count. */
class ExportedQuotaTest {
    @TempDir
    private static Path directory;

    private static String exported;

    @TempDir
    private Path target;

    private static EponaBroker start(Path data) throws Exception {
        Path rights = Files.writeString(
                directory.resolve("rights.txt"),
                "allow operator administer broker\nallow operator administer,browse queue://# topic://#\nallow * send,receive,create queue://# topic://#\n");
        Path quotas = Files.writeString(directory.resolve("quotas.txt"), "* destinations=5");
        return EponaBroker.builder()
                .dataDirectory(data)
                .port(0)
                .users(ProductionConditions.usersFile())
                .rights(rights)
                .anonymous(true)
                .quotas(quotas)
                .start();
    }

    @BeforeAll
    static void fillAndExport() throws Exception {
        Path source = directory.resolve("data");
        try (EponaBroker broker = start(source);
                JMSContext user = new EponaConnectionFactory(broker.uri())
                        .createContext(Login.APPLICATION.user(), Login.PASSWORD);
                JMSContext anonymous = new EponaConnectionFactory(broker.uri()).createContext()) {
            user.createProducer().send(user.createQueue("orders"), "text");
            user.createSharedDurableConsumer(user.createTopic("news"), "first");
            anonymous.createSharedDurableConsumer(anonymous.createTopic("news"), "second");
        }
        exported = String.join(
                "\n", CliResult.run("", "journal", "export", source.toString()).out());
    }

    private static void assertFails(String part, CliResult run) {
        assertEquals(1, run.exitCode(), run::toString);
        assertTrue(run.toString().contains(part), run::toString);
    }

    @Test
    void shouldCountTheImportedDestinationsForTheirCreators() throws Exception {
        CliResult imported = CliResult.run(exported, "journal", "import", target.toString());
        assertEquals(0, imported.exitCode(), imported::toString);

        try (EponaBroker broker = start(target)) {
            String usage = runAsOperator(broker, "", "quotas", "list", "--json").toString();

            assertTrue(usage.contains("\"user\":\"application\",\"quota\":\"destinations\",\"used\":3"), usage);
            assertTrue(usage.contains("\"user\":\"\",\"quota\":\"destinations\",\"used\":1"), usage);
        }
    }

    private static CliResult runAsOperator(EponaBroker broker, String input, String... command) throws IOException {
        Path password = Files.writeString(directory.resolve("password"), Login.PASSWORD);
        List<String> arguments = new ArrayList<>(List.of(command));
        arguments.addAll(List.of(
                "--url", broker.uri(), "--user", Login.OPERATOR.user(), "--password-file", password.toString()));
        return CliResult.run(input, arguments.toArray(String[]::new));
    }

    @Test
    void shouldReportThatAnOnlineImportLosesTheCreators() throws Exception {
        try (EponaBroker broker = start(target)) {
            assertFails("creators' quotas: destinations=4", runAsOperator(broker, exported, "journal", "import"));
        }
    }

    @Test
    void shouldExportACreatorOnlyWithItsDestination() throws Exception {
        assertEquals(
                0,
                CliResult.run(exported, "journal", "import", target.toString()).exitCode());
        try (EponaBroker broker =
                EponaBroker.builder().dataDirectory(target).port(0).start()) {
            CliResult.run("text\n", "send", "queue://uncounted", "--url", broker.uri());
        }

        assertExport(5, true);
        assertExport(5, true, "--queue", "orders");
        assertExport(5, false, "--queue", "uncounted");
        assertExport(1, false, "--messages-only");
    }

    private void assertExport(int version, boolean hasCreator, String... options) {
        List<String> arguments = new ArrayList<>(List.of("journal", "export", target.toString()));
        arguments.addAll(List.of(options));
        List<String> lines = CliResult.run("", arguments.toArray(String[]::new)).out();

        assertEquals("{\"epona\":\"messages\",\"version\":" + version + "}", lines.getFirst());
        assertEquals(hasCreator, lines.toString().contains("\"creator\""), lines::toString);
    }

    @Test
    void shouldRejectACreatorThatIsNoUserName() {
        String edited = exported.replace("\"creator\":\"application\"", "\"creator\":\"two words\"");

        assertFails("creator is invalid", CliResult.run(edited, "journal", "import", target.toString()));
    }
}
