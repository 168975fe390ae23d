package io.epona.ra;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each adapter in the other's server fails to deploy, with the error that the manual lists. */
class WrongServerIT {
    @TempDir
    private Path base;

    @Test
    void shouldNameTheRemedyInAJakartaServer() throws Exception {
        assertRejected(
                "epona.wildfly",
                System.getProperty("java.home"),
                "epona.javaxAdapter",
                "epona-ra-javax needs a Java EE 8 server (javax.*), and this server has Jakarta EE 9 or later (jakarta.*):"
                        + " deploy epona-ra instead");
    }

    /** The server rejects the descriptor before it loads any class of the adapter. */
    @Test
    void shouldRejectTheJakartaAdapterInAJavaEe8Server() throws Exception {
        String javaHome = System.getProperty("epona.java17");
        assumeTrue(javaHome != null, "WildFly 26 does not start on JDK 25; name a JDK 17 in epona.java17");

        assertRejected(
                "epona.wildfly26",
                javaHome,
                "epona.jakartaAdapter",
                "IJ010061: Unexpected element: resourceadapter-version");
    }

    @Test
    void shouldNameTheRemedyWhenTheInstallerIsGivenAJavaEe8Server() throws Exception {
        String script = "../integrations/wildfly-extension/src/main/installer/install.sh";
        Process installer = new ProcessBuilder("sh", script, System.getProperty("epona.wildfly26"))
                .redirectErrorStream(true)
                .start();

        String output = new String(installer.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertNotEquals(0, installer.waitFor(), output);
        assertTrue(output.contains("this is a Java EE 8 server (javax.*): deploy epona-ra-javax"), output);
    }

    private void assertRejected(String server, String javaHome, String adapter, String error) throws Exception {
        WildFlyCli cli = WildFlyCli.run(
                server, javaHome, base, "embed-server --admin-only=false\ndeploy " + System.getProperty(adapter));

        assertNotEquals(0, cli.exitCode(), cli.output());
        assertTrue(cli.output().contains(error), cli.output());
        assertTrue(
                Files.readString(Path.of("../docs/guide/servers.md")).contains(error), "the manual lacks this error");
    }
}
