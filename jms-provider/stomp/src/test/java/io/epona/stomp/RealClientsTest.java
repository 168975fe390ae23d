package io.epona.stomp;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpServer;
import io.epona.harness.ChildProcess;
import io.epona.harness.CommandResult;
import io.epona.protocol.tls.ServerTls;
import io.epona.protocol.tls.TlsFiles;
import io.epona.testing.Extended;
import io.epona.testing.production.Login;
import io.epona.testing.production.LoopbackTls;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.Message;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Each client receives a text and a binary request from JMS, rejects the first once, and echoes both in transactions.
 */
@Extended
class RealClientsTest {
    private static final String PYTHON = "/usr/bin/python3";
    private static final byte[] BINARY = {0, (byte) 0xFF, '\n'};

    /** With a TLS port of its own, the STOMP port also accepts the browser, which does not trust the certificate. */
    @RegisterExtension
    static final TestBroker BROKER = new TestBroker(builder -> builder.tls(
            new ServerTls(
                    new TlsFiles(LoopbackTls.certificateAndKey(), null, null, null), ServerTls.ClientCertificates.NONE),
            0));

    @TempDir
    private Path directory;

    private static byte[] resource(String name) throws IOException {
        try (InputStream in = RealClientsTest.class.getResourceAsStream(name)) {
            return in.readAllBytes();
        }
    }

    private void assertEchoes(List<String> command) throws Exception {
        JMSContext jms = BROKER.jms();
        jakarta.jms.Queue replies = jms.createTemporaryQueue();
        JMSConsumer consumer = jms.createConsumer(replies);
        jakarta.jms.Queue requests = jms.createQueue(BROKER.name());
        jms.createProducer()
                .setJMSReplyTo(replies)
                .setJMSCorrelationID("a:b")
                .send(requests, "grüß")
                .send(requests, BINARY);
        Path log = directory.resolve("log");
        try (ChildProcess process = ChildProcess.start(new ProcessBuilder(command), log)) {
            Message text = consumer.receive(RawClient.WAIT_MS);
            assertNotNull(text, process.out().text());
            assertEquals("grüß", text.getBody(String.class));
            assertEquals("a:b", text.getJMSCorrelationID());
            assertEquals(2, text.getIntProperty("attempts"));
            assertArrayEquals(BINARY, consumer.receiveBody(byte[].class, RawClient.WAIT_MS));
        }
        assertEquals(List.of(), BROKER.drain());
    }

    @ParameterizedTest
    @ValueSource(strings = {"1.1", "1.2"})
    void shouldServeStompPy(String version) throws Exception {
        assumeTrue(
                Files.isExecutable(Path.of(PYTHON))
                        && CommandResult.run(PYTHON, "-c", "import stomp").exitCode() == 0,
                "python3-stomp is not installed");
        Path script = Files.write(directory.resolve("echo.py"), resource("echo.py"));

        assertEchoes(List.of(
                PYTHON,
                script.toString(),
                "" + BROKER.port(),
                BROKER.queue(),
                version,
                Login.APPLICATION.user(),
                Login.PASSWORD,
                LoopbackTls.trust().toString()));
    }

    @Test
    void shouldServeStompJsInChromium() throws Exception {
        Optional<Path> chromium = chromium();
        assumeTrue(chromium.isPresent(), "Chromium is not installed");
        byte[] library = resource("/META-INF/resources/webjars/stomp__stompjs/7.2.1/bundles/stomp.umd.min.js");
        byte[] page = resource("echo.html");
        HttpServer pages = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        pages.createContext("/", exchange -> {
            boolean isScript = exchange.getRequestURI().getPath().endsWith(".js");
            exchange.getResponseHeaders().add("Content-Type", isScript ? "text/javascript" : "text/html");
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(isScript ? library : page);
            exchange.close();
        });
        pages.start();
        List<String> command = new ArrayList<>(List.of(
                chromium.get().toString(),
                "--headless",
                "--disable-gpu",
                "--disable-quic",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--no-first-run",
                "--remote-debugging-port=0",
                "--enable-logging=stderr",
                "--user-data-dir=" + directory.resolve("profile"),
                "http://127.0.0.1:" + pages.getAddress().getPort() + "/?port=" + BROKER.port() + "&queue="
                        + BROKER.queue() + "&login=" + Login.APPLICATION.user() + "&passcode=" + Login.PASSWORD));
        if (System.getProperty("user.name").equals("root")) {
            // It does not start as root otherwise.
            command.add(1, "--no-sandbox");
        }
        try {
            assertEchoes(command);
        } finally {
            pages.stop(0);
        }
    }

    private static Optional<Path> chromium() {
        String named = System.getProperty("epona.chromium");
        Stream<Path> candidates = named != null
                ? Stream.of(Path.of(named))
                : Arrays.stream(System.getenv("PATH").split(File.pathSeparator))
                        .flatMap(path -> Stream.of("chromium", "chromium-browser", "google-chrome")
                                .map(name -> Path.of(path, name)));
        return candidates.filter(Files::isExecutable).findFirst();
    }
}
