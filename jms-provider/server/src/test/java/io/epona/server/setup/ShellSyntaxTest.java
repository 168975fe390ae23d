package io.epona.server.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;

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
    void shouldLoadTheVariablesInAPosixShell() {
        assertEquals(
                List.of(". 'my broker/admin.env'", "epona status"),
                ShellSyntax.POSIX.statusCommands(Path.of("my broker"), URI));
    }
}
