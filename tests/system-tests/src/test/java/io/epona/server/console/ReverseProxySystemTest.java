package io.epona.server.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epona.demo.ConditionPoller;
import io.epona.harness.ChildProcess;
import io.epona.harness.Ports;
import io.epona.server.config.ConfigKey;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.http.HttpBrokerFixture;
import io.epona.testing.Extended;
import io.epona.testing.Full;
import io.epona.testing.ManualBlock;
import io.epona.testing.production.LoopbackTls;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A secured broker's console behind nginx, with the settings of the manual. */
@Extended
class ReverseProxySystemTest {
    private static final Path NGINX = Path.of("/usr/sbin/nginx");
    private static final String CREATE = "api/destinations/create?destination=queue://orders";
    /** Chromium resolves this name to loopback by itself. To the broker, it is a foreign name. */
    private static final String HOST = "console.localhost";

    private final int port = Ports.next();

    @TempDir
    private Path directory;

    private ServerConfiguration secured() throws Exception {
        Path users = directory.resolve("users.txt");
        HttpBrokerFixture.addUser(users, "ops", "admin");
        return ServerConfiguration.defaults()
                .override(ConfigKey.USERS, users)
                .override(ConfigKey.TLS_CERTIFICATE, LoopbackTls.certificateAndKey());
    }

    private ChildProcess startProxy(HttpBrokerFixture broker) throws Exception {
        assumeTrue(Files.isExecutable(NGINX), "nginx is not installed");
        String location = ManualBlock.readSection("console.md", "Behind a reverse proxy")
                .getFirst()
                .text()
                .replace("https://127.0.0.1:7668/", broker.url())
                .replace(
                        "/etc/epona/certificates/authority.pem",
                        LoopbackTls.trust().toString());
        String temporaries = Stream.of("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
                .map(kind -> kind + "_temp_path " + kind + ";")
                .collect(Collectors.joining(" "));
        Files.writeString(
                directory.resolve("nginx.conf"),
                "daemon off; master_process off; pid nginx.pid; events {} http { access_log off; " + temporaries
                        + " server { listen 127.0.0.1:" + port + "; " + location + " } }");
        ChildProcess proxy = ChildProcess.start(
                new ProcessBuilder(NGINX.toString(), "-p", directory.toString(), "-c", "nginx.conf", "-e", "stderr")
                        .redirectErrorStream(true));
        // nginx writes this file once it listens.
        if (!ConditionPoller.await(() -> Files.exists(directory.resolve("nginx.pid")), 30_000)) {
            proxy.close();
            fail(proxy.out().text());
        }
        return proxy;
    }

    private int status(String method, String path, String... headers) throws IOException {
        String request = method + " /epona/" + path + " HTTP/1.1\r\nHost: " + HOST + ":" + port + "\r\n"
                + Stream.of(headers).map(header -> header + "\r\n").collect(Collectors.joining()) + "\r\n";
        try (Socket socket = HttpBrokerFixture.send("http://127.0.0.1:" + port, request)) {
            return HttpBrokerFixture.status(socket);
        }
    }

    @Test
    @SuppressWarnings("try")
    void shouldAcceptOnlyItsOwnPagesUnderAForeignName() throws Exception {
        String login = "Authorization: Basic "
                + Base64.getEncoder()
                        .encodeToString(("ops:" + HttpBrokerFixture.PASSWORD).getBytes(StandardCharsets.UTF_8));
        try (HttpBrokerFixture broker = HttpBrokerFixture.of(secured()).start();
                ChildProcess _ = startProxy(broker)) {
            assertEquals(200, status("GET", ""));
            assertEquals(401, status("GET", "api/overview"));
            assertEquals(200, status("GET", "api/overview", login));
            assertEquals(403, status("POST", CREATE, login, "Origin: https://other.example"));
            assertEquals(403, status("POST", CREATE, login, "Sec-Fetch-Site: same-site"));
            assertEquals(200, status("POST", CREATE, login, "Origin: https://" + HOST + ":" + port));
        }
    }

    @Test
    @SuppressWarnings("try")
    void shouldRejectAForeignNameIfNoLoginIsNeeded() throws Exception {
        try (HttpBrokerFixture broker = HttpBrokerFixture.of(secured().override(ConfigKey.ANONYMOUS, true))
                        .start();
                ChildProcess _ = startProxy(broker)) {
            assertEquals(403, status("GET", ""));
        }
    }

    @Test
    @Full
    @SuppressWarnings("try")
    void shouldWorkInABrowserBelowThePath(@TempDir Path profile) throws Exception {
        Optional<Path> chromium = HeadlessBrowser.program();
        assumeTrue(chromium.isPresent(), "no Chromium on the PATH");
        String url = "http://" + HOST + ":" + port + "/epona/";
        try (HttpBrokerFixture broker = HttpBrokerFixture.of(secured()).start();
                ChildProcess _ = startProxy(broker);
                HeadlessBrowser browser = HeadlessBrowser.start(chromium.get(), profile)) {
            browser.signIn(url, "ops", HttpBrokerFixture.PASSWORD);
            browser.open(url + "#/destinations");
            browser.awaitText("New…");

            browser.value(ConsoleBrowserTest.click("New…"));
            browser.type("queue://orders");
            browser.value(ConsoleBrowserTest.click("Create"));

            browser.awaitText("queue://orders created");
        }
    }

    @Test
    @Full
    @SuppressWarnings("try")
    void shouldSayThatTheBrokerIsDownWhileTheProxyResponds(@TempDir Path profile) throws Exception {
        Optional<Path> chromium = HeadlessBrowser.program();
        assumeTrue(chromium.isPresent(), "no Chromium on the PATH");
        String url = "http://" + HOST + ":" + port + "/epona/";
        try (HttpBrokerFixture broker = HttpBrokerFixture.of(secured()).start();
                ChildProcess _ = startProxy(broker);
                HeadlessBrowser browser = HeadlessBrowser.start(chromium.get(), profile)) {
            browser.signIn(url, "ops", HttpBrokerFixture.PASSWORD);
            browser.open(url + "#/clients");
            browser.awaitText("Reload users and permissions");

            broker.close();

            browser.awaitText(
                    "The broker does not respond. A proxy reports status 502. The figures on this page are from");
            browser.click("Reload users and permissions");
            browser.awaitText("A proxy reports status 502. The outcome of the action is unknown.");
            ConsoleBrowserTest.look(browser, "proxy-down");
        }
    }
}
