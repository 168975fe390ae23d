package io.epona.demo.appserver;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Runs Open Liberty, which opens no port without a web application. */
final class OpenLibertyServer implements ApplicationServer {
    private final Path home;
    private final Path users;
    private final Path directory;
    private final ApplicationServerProcess process;
    private final OrdersDatabase database;

    /** @param home where the archive was unpacked */
    OpenLibertyServer(Path home, Path users) throws IOException {
        this.home = home;
        this.users = users;
        directory = users.resolve("servers").resolve("orders");
        process = new ApplicationServerProcess(users);
        database = new OrdersDatabase(
                OrdersDatabase.driverBeside(home), directory.resolve("data").resolve("orders"));
    }

    @Override
    public void prepare(ApplicationServerDemoSettings settings) throws IOException {
        Path applications = Files.createDirectories(directory.resolve("apps"));
        Path shared = Files.createDirectories(users.resolve("shared").resolve("resources"));
        Files.copy(settings.configuration(), directory.resolve("server.xml"));
        Files.copy(settings.adapter(), directory.resolve("epona.rar"));
        Files.copy(settings.application(), applications.resolve("orders.jar"));
        Files.copy(database.driver(), shared.resolve(database.driver().getFileName()));
    }

    @Override
    public void add(Path archive) throws IOException {
        Files.copy(archive, Files.createDirectories(directory).resolve(archive.getFileName()));
    }

    @Override
    public void start(String brokerUri, List<String> further) throws IOException, InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder(home.resolve("bin").resolve("server").toString(), "run", "orders");
        builder.environment()
                .putAll(Map.of(
                        "JAVA_HOME",
                        ApplicationServer.javaHome(),
                        "JVM_ARGS",
                        "-Xmx512m " + OrdersDatabase.LOOPBACK + " " + String.join(" ", further),
                        "WLP_USER_DIR",
                        users.toString(),
                        "EPONA_URL",
                        brokerUri,
                        "ORDERS_SHARED",
                        "true"));
        process.start(builder, line -> line.contains("CWWKZ0001I"));
    }

    @Override
    public boolean recoversDatabase() {
        return false;
    }

    @Override
    public ApplicationServerProcess process() {
        return process;
    }

    @Override
    public OrdersDatabase database() {
        return database;
    }
}
