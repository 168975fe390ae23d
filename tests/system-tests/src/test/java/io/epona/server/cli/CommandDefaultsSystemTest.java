package io.epona.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.server.shell.CliExitCode;
import io.epona.testing.Extended;
import org.junit.jupiter.api.Test;

/** What all commands share: {@code EPONA_URL} and {@code epona help}. */
@Extended
class CommandDefaultsSystemTest {
    private static CliResult runWithUrlVariable(String url, String input, String... arguments) throws Exception {
        try (CliProcess process = CliProcess.startWithVariable("EPONA_URL", url, arguments)) {
            process.write(input);
            return new CliResult(process.exitCode(), process.out(), process.err());
        }
    }

    @Test
    void shouldConnectToTheUrlInTheEnvironment() throws Exception {
        try (EponaBroker broker = EponaBroker.builder().inMemory().port(0).start()) {
            CliResult sent = runWithUrlVariable(broker.uri(), "an order\n", "send", "queue://orders");
            CliResult imported =
                    runWithUrlVariable(broker.uri(), "{\"epona\":\"messages\",\"version\":1}\n", "journal", "import");

            assertEquals(CliExitCode.OK, sent.exitCode(), sent::toString);
            assertEquals(CliExitCode.OK, imported.exitCode(), imported::toString);
            CliResult received = CliResult.run("", "receive", "queue://orders", "--count", "1", "--url", broker.uri());
            assertEquals("an order", received.out().getFirst());
        }
    }

    @Test
    void shouldPreferTheOptionAndNeverPrintAPasswordFromTheEnvironment() throws Exception {
        try (EponaBroker broker = EponaBroker.builder().inMemory().port(0).start()) {
            String url = broker.uri().replace("://", "://ops:hunter2@");

            CliResult rejected = runWithUrlVariable(url, "", "status", "--verbose");
            CliResult overridden = runWithUrlVariable(url, "", "destinations", "list", "--url", broker.uri());

            assertTrue(rejected.err().toString().contains("EPONA_URL is invalid"), rejected::toString);
            assertFalse(rejected.toString().contains("hunter2"), rejected::toString);
            assertEquals(CliExitCode.OK, overridden.exitCode(), overridden::toString);
        }
    }

    @Test
    void shouldShowTheSameHelpForTheCommandAsForTheOption() {
        assertEquals(CliResult.run("", "--help"), CliResult.run("", "help"));
        assertEquals(CliResult.run("", "backup", "--help"), CliResult.run("", "help", "backup"));
        assertEquals(CliResult.run("", "journal", "export", "--help"), CliResult.run("", "help", "journal", "export"));

        CliResult unknown = CliResult.run("", "help", "bakup");
        assertEquals(CliExitCode.USAGE, unknown.exitCode());
        assertTrue(unknown.err().toString().contains("did you mean backup?"), unknown::toString);
    }

    @Test
    void shouldStayAnonymousIfTheEnvironmentHasAUserButNoPassword() throws Exception {
        try (EponaBroker broker = EponaBroker.builder().inMemory().port(0).start();
                CliProcess status =
                        CliProcess.startWithVariable("EPONA_USER", "ops", "status", "--url", broker.uri())) {
            assertEquals(CliExitCode.OK, status.exitCode(), () -> "stderr=" + status.err());
        }
    }
}
