package io.epona.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Installs the package, uses the service as systemd starts it, upgrades and purges. All of this happens in an overlay
 * on this machine's files, which disappears with the processes in it.
 */
class DebianPackageTest {
    private static final String SCRIPT = "src/test/deb/install.sh";

    @TempDir
    private Path directory;

    @Test
    void shouldServeFromInstallationToPurge() throws IOException, InterruptedException {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/dpkg")), "no Debian");
        try (ShellCommand nothing = apart("true")) {
            assumeTrue(nothing.exitCode() == 0, "needs root, outside of a container");
        }

        try (ShellCommand script = apart(
                "sh",
                Path.of(SCRIPT).toAbsolutePath().toString(),
                Files.createDirectory(directory.resolve("layer")).toString(),
                System.getProperty("epona.deb"))) {
            assertEquals(0, script.exitCode(), () -> "out=" + script.out() + " err=" + script.err());
            assertEquals(List.of("before the upgrade", "purged"), script.out());
        }
    }

    /** Starts a command in a mount and a process namespace of its own, which end with it. */
    private ShellCommand apart(String... words) throws IOException {
        List<String> command = new ArrayList<>(List.of("unshare", "--mount", "--pid", "--fork", "--kill-child"));
        command.addAll(List.of(words));
        return ShellCommand.start(directory, Map.of(), command.toArray(new String[0]));
    }
}
