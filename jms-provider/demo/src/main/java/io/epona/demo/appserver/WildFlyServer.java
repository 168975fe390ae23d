package io.epona.demo.appserver;

import io.epona.harness.Jdk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * A WildFly process with the resource adapter and the sample application. It writes only to its own directory, and
 * listens on free loopback ports. Confined to one thread, except for killing its process.
 */
final class WildFlyServer {
    private static final String APPLICATION = "orders.jar";
    /** WildFly also reports a failed application as deployed, but logs this only on success. */
    private static final String BEAN_STARTED = "WFLYEJB0042";

    private final Path home;
    private final Path directory;
    private final ApplicationServerProcess process;
    private final OrdersDatabase database;

    /** @param home where the archive was unpacked */
    WildFlyServer(Path home, Path directory) throws IOException {
        this.home = home;
        this.directory = directory;
        process = new ApplicationServerProcess(directory);
        Path module = home.resolve("modules/system/layers/base/com/h2database/h2/main");
        database = new OrdersDatabase(
                ApplicationServerDemoSettings.only(module, "h2-*.jar"),
                directory.resolve("data").resolve("orders"));
    }

    void prepare(ApplicationServerDemoSettings settings) throws IOException, InterruptedException {
        Path configuration = Files.createDirectories(directory.resolve("configuration"));
        try (Stream<Path> files = Files.list(home.resolve("standalone").resolve("configuration"))) {
            for (Path file : files.toList()) {
                Files.copy(file, configuration.resolve(file.getFileName()));
            }
        }
        Path deployments = Files.createDirectories(directory.resolve("deployments"));
        Files.copy(settings.adapter(), deployments.resolve("epona.rar"));
        Files.copy(settings.application(), deployments.resolve(APPLICATION));
        ApplicationServerProcess.run(command("jboss-cli.sh", "-Xmx256m", "--file=" + settings.configuration()));
    }

    private ProcessBuilder command(String script, String options, String... arguments) {
        ProcessBuilder builder = new ProcessBuilder(
                Stream.concat(Stream.of(home.resolve("bin").resolve(script).toString()), Stream.of(arguments))
                        .toList());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment()
                .put(
                        "JAVA_OPTS",
                        options + " -Djboss.server.base.dir=" + directory + " " + String.join(" ", Jdk.jitOptions()));
        return builder;
    }

    void start(String brokerUri, List<String> further) throws IOException, InterruptedException {
        for (String marker : List.of(".deployed", ".failed")) {
            Files.deleteIfExists(directory.resolve("deployments").resolve(APPLICATION + marker));
        }
        String options = "-Xms64m -Xmx512m -Djboss.http.port=0 -Djboss.https.port=0 -Djboss.management.http.port=0"
                + " -Depona.url=" + brokerUri + " -Dorders.shared=true " + OrdersDatabase.LOOPBACK
                // Recovery looks every two minutes otherwise.
                + " -DRecoveryEnvironmentBean.periodicRecoveryPeriod=5 -DRecoveryEnvironmentBean.recoveryBackoffPeriod=1 "
                + String.join(" ", further);
        process.start(
                command("standalone.sh", options, "-b", "127.0.0.1", "-bmanagement", "127.0.0.1"),
                line -> line.contains(BEAN_STARTED));
    }

    ApplicationServerProcess process() {
        return process;
    }

    OrdersDatabase database() {
        return database;
    }
}
