package io.epona.ra;

import io.epona.harness.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** The result of a script of {@code jboss-cli.sh}. */
record WildFlyCli(int exitCode, String output) {
    /**
     * Copies a server's default configuration into a base directory, and runs a script there.
     *
     * @param homeProperty the system property that says where the server is
     */
    static WildFlyCli run(String homeProperty, String javaHome, Path base, String script)
            throws IOException, InterruptedException {
        Path home = Path.of(System.getProperty(homeProperty));
        Path configuration = Files.createDirectories(base.resolve("configuration"));
        Files.createDirectories(base.resolve("deployments"));
        try (Stream<Path> files = Files.list(home.resolve("standalone/configuration"))) {
            for (Path file : files.toList()) {
                Files.copy(file, configuration.resolve(file.getFileName()));
            }
        }
        ProcessBuilder builder = new ProcessBuilder(
                home.resolve("bin/jboss-cli.sh").toString(),
                "--file=" + Files.writeString(base.resolve("script.cli"), script));
        builder.environment().put("JAVA_HOME", javaHome);
        builder.environment()
                .put(
                        "JAVA_OPTS",
                        "-XX:TieredStopAtLevel=1 -Djboss.http.port=0 -Djboss.https.port=0 -Djboss.management.http.port=0"
                                + " -Djboss.server.base.dir=" + base);
        CommandResult cli = CommandResult.run(builder);
        return new WildFlyCli(cli.exitCode(), cli.output());
    }
}
