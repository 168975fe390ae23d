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
    private static CliRun runWithUrlVariable(String url, String input, String... arguments) throws Exception {
        try (CliProcess process = CliProcess.startWithVariable("EPONA_URL", url, arguments)) {
            process.write(input);
            return new CliRun(process.exitCode(), process.out(), process.err());
        }
    }

    @Test
    void shouldConnectToTheUrlInTheEnvironment() throws Exception {
        try (EponaBroker broker = EponaBroker.builder().inMemory().port(0).start()) {
            CliRun sent = runWithUrlVariable(broker.uri(), "an order\n", "send", "queue://orders");
            CliRun imported =
                    runWithUrlVariable(broker.uri(), "{\"epona\":\"messages\",\"version\":1}\n", "journal", "import");

            assertEquals(CliExitCode.OK, sent.exitCode(), sent::toString);
            assertEquals(CliExitCode.OK, imported.exitCode(), imported::toString);
            CliRun received = CliRun.run("", "receive", "queue://orders", "--count", "1", "--url", broker.uri());
            assertEquals("an order", received.out().get(0));
        }
    }

    @Test
    void shouldPreferTheOptionAndNeverPrintAPasswordFromTheEnvironment() throws Exception {
        try (EponaBroker broker = EponaBroker.builder().inMemory().port(0).start()) {
            String url = broker.uri().replace("://", "://ops:hunter2@");

            CliRun rejected = runWithUrlVariable(url, "", "status", "--verbose");
            CliRun overridden = runWithUrlVariable(url, "", "destinations", "list", "--url", broker.uri());

            assertTrue(rejected.err().toString().contains("EPONA_URL is invalid"), rejected::toString);
            assertFalse(rejected.toString().contains("hunter2"), rejected::toString);
            assertEquals(CliExitCode.OK, overridden.exitCode(), overridden::toString);
        }
    }

    @Test
    void shouldShowTheSameHelpForTheCommandAsForTheOption() {
        assertEquals(CliRun.run("", "--help"), CliRun.run("", "help"));
        assertEquals(CliRun.run("", "backup", "--help"), CliRun.run("", "help", "backup"));
        assertEquals(CliRun.run("", "journal", "export", "--help"), CliRun.run("", "help", "journal", "export"));

        CliRun unknown = CliRun.run("", "help", "bakup");
        assertEquals(CliExitCode.USAGE, unknown.exitCode());
        assertTrue(unknown.err().toString().contains("did you mean backup?"), unknown::toString);
    }

    @Test
    void shouldStayAnonymousIfTheEnvironmentHasAUserButNoPassword() throws Exception {
        try (EponaBroker broker = EponaBroker.builder().inMemory().port(0).start();
                CliProcess status = CliProcess.startWithVariable("EPONA_USER", "ops", "status", "--url", broker.uri())) {
            assertEquals(CliExitCode.OK, status.exitCode(), () -> "stderr=" + status.err());
        }
    }
}
