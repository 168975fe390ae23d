package io.epona.server.console;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerNode;
import io.epona.harness.Ports;
import io.epona.server.cli.CliResult;
import io.epona.server.config.BrokerConfigurer;
import io.epona.server.config.ConfigKey;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.http.HttpBrokerFixture;
import io.epona.server.http.ManagementHttpServer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** A single broker with a second site and an HTTP port, in this JVM. For one thread. */
final class MonitoredSite implements AutoCloseable {
    private final HttpClient client = HttpClient.newHttpClient();
    private final Path password;
    private final int port = Ports.next();
    private final int sitePort;
    private final ManagementHttpServer http;
    private final BrokerNode node;

    /** @param directory has the files {@code users} and {@code password}, for the user {@code ops} */
    MonitoredSite(Path directory, int sitePort, int partnerPort, boolean isStandby) throws Exception {
        this.sitePort = sitePort;
        password = directory.resolve("password");
        ServerConfiguration configuration = ServerConfiguration.defaults()
                .override(ConfigKey.PORT, 0)
                .override(ConfigKey.SEGMENT_LENGTH, 1 << 20)
                .override(ConfigKey.DATA, directory.resolve("site" + sitePort))
                .override(ConfigKey.USERS, directory.resolve("users"))
                .override(ConfigKey.SITE_PORT, sitePort)
                .override(ConfigKey.SITE_PARTNER, "127.0.0.1:" + partnerPort)
                .override(ConfigKey.SITE_STANDBY, isStandby)
                .override(ConfigKey.SITE_USER, "ops")
                .override(ConfigKey.SITE_PASSWORD_FILE, password);
        http = ManagementHttpServer.open(configuration, ConsoleRoutes.routes());
        node = BrokerNode.start(
                BrokerConfigurer.builder(configuration).port(port).vmName(http.vmName()), http::onStarted);
        http.onStarted(node);
    }

    String url() {
        return http.url();
    }

    /** Runs a command against this site, in which {@code SITE} stands for the address of its site port. */
    CliResult run(String command) {
        List<String> words = new ArrayList<>(
                List.of(command.replace("SITE", "127.0.0.1:" + sitePort).split(" ")));
        words.addAll(List.of("--url=epona://127.0.0.1:" + port, "--user=ops", "--password-file=" + password));
        return CliResult.run("", words.toArray(new String[0]));
    }

    /** @param user null for none */
    HttpResponse<String> get(String path, String user) throws IOException, InterruptedException {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(url()).resolve(path)).timeout(Duration.ofSeconds(60));
        if (user != null) {
            byte[] credentials = (user + ":" + HttpBrokerFixture.PASSWORD).getBytes(StandardCharsets.UTF_8);
            request.header("Authorization", "Basic " + Base64.getEncoder().encodeToString(credentials));
        }
        return client.send(request.build(), BodyHandlers.ofString());
    }

    /** Waits for a response to a monitor that has this status and all of these parts. */
    HttpResponse<String> await(String path, int status, String... parts) throws IOException, InterruptedException {
        long deadlineNs = System.nanoTime() + Duration.ofSeconds(60).toNanos();
        while (true) {
            HttpResponse<String> response = get(path, "watcher");
            if (response.statusCode() == status && Stream.of(parts).allMatch(response.body()::contains)) {
                return response;
            }
            assertTrue(
                    System.nanoTime() - deadlineNs < 0, () -> List.of(parts) + " " + response + " " + response.body());
            LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
        }
    }

    @Override
    public void close() {
        http.close();
        node.close();
    }
}
