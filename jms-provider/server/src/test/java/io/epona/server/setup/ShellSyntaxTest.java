package io.epona.server.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.protocol.EponaUri;
import io.epona.protocol.UriText;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class ShellSyntaxTest {
    private static final String URI = "epona+tls://a:7667,b:7667?tlsTrust=C:/authority.pem";

    @Test
    void shouldQuoteAWindowsPathOnlyIfItNeedsIt() {
        assertEquals("C:\\broker\\epona.properties", ShellSyntax.WINDOWS.quote("C:\\broker\\epona.properties"));
        assertEquals("\"Tom's & co\\data\"", ShellSyntax.WINDOWS.quote("Tom's & co\\data"));
    }

    @Test
    void shouldPassTheLoginAsOptionsOnWindows() {
        assertEquals(
                List.of("epona status --url \"" + URI + "\" --user admin --password-file admin.password"),
                ShellSyntax.WINDOWS.statusCommands(Path.of(""), URI));
    }

    @Test
    void shouldWriteADriveAndASpaceWithoutPercentSignsOnWindows() {
        String authority = "C:/my broker/authority.pem";
        String uri = SetupPlan.of(List.of(), List.of(), 7667).uri(Path.of(authority));

        String command = ShellSyntax.WINDOWS.statusCommands(Path.of(""), uri).getFirst();

        String printedUri = command.split("\"")[1];
        assertEquals("epona+tls://127.0.0.1:7667?tlsTrust=" + authority, printedUri);
        assertEquals(authority, EponaUri.parse(printedUri).text(UriText.TLS_TRUST));
    }

    @Test
    void shouldLoadTheVariablesInAPosixShell() {
        assertEquals(
                List.of(". 'my broker/admin.env'", "epona status"),
                ShellSyntax.POSIX.statusCommands(Path.of("my broker"), URI));
    }
}
