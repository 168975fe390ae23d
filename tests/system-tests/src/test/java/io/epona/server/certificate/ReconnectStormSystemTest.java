package io.epona.server.certificate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.epona.harness.Ports;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaRuntime;
import io.epona.server.cli.CliProcess;
import io.epona.server.cli.EponaCli;
import io.epona.server.http.HttpBrokerFixture;
import io.epona.testing.Full;
import io.epona.testing.Soak;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** All connections return after a kill, each with its own socket, TLS handshake and login. {@code -Psoak} has 5,000. */
@Full
class ReconnectStormSystemTest {
    private static final int COUNT = Soak.IS_ON ? 5_000 : 100;
    private static final int THREADS = 8;
    private static final long RECEIVE_TIMEOUT_MS = 30_000;

    @TempDir
    Path directory;

    private final List<JMSException> failures = new CopyOnWriteArrayList<>();

    private CliProcess startBroker(Path config) throws Exception {
        return CliProcess.startWithHeap("1g", EponaCli.class.getName(), "run", "--config", config.toString());
    }

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void shouldResumeEveryConnectionAfterAKill() throws Exception {
        TestCertificates certificates = new TestCertificates(Files.createDirectory(directory.resolve("tls")));
        HttpBrokerFixture.addUser(directory.resolve("users"), "app");
        int port = Ports.next();
        Path config = Files.write(
                directory.resolve("epona.properties"),
                List.of(
                        "port=" + port,
                        "http.port=-1",
                        "data=" + directory.resolve("data"),
                        "users=" + directory.resolve("users"),
                        "tls.certificate=" + certificates.broker));
        String uri = "epona+tls://127.0.0.1:" + port + "?connectionsPerSocket=1&tlsTrust=" + certificates.trust();
        CliProcess broker = startBroker(config);
        try (EponaRuntime runtime = new EponaRuntime()) {
            broker.awaitReady();
            EponaConnectionFactory factory = new EponaConnectionFactory(uri).with(runtime);
            List<JMSContext> contexts = inParallel(_ -> connect(factory));

            broker.close();
            broker = startBroker(config);
            broker.awaitReady();

            inParallel(
                    i -> contexts.get(i).createProducer().send(contexts.get(i).createQueue("returned"), i));
            assertEquals(COUNT, receiveAll(contexts.getFirst()).size());
            assertEquals(List.of(), failures);
            assertEquals(
                    List.of(),
                    broker.err().stream()
                            .filter(line -> line.contains("EPONA-1006"))
                            .toList());
        } finally {
            broker.close();
        }
    }

    private static <T> List<T> inParallel(IntFunction<T> task) {
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try {
            List<CompletableFuture<T>> results = IntStream.range(0, COUNT)
                    .mapToObj(i -> CompletableFuture.supplyAsync(() -> task.apply(i), threads))
                    .toList();
            return results.stream().map(CompletableFuture::join).toList();
        } finally {
            threads.shutdownNow();
        }
    }

    private JMSContext connect(EponaConnectionFactory factory) {
        JMSContext context = factory.createContext("app", HttpBrokerFixture.PASSWORD);
        context.setExceptionListener(failures::add);
        // The first use opens the session.
        context.createProducer();
        return context;
    }

    private static Set<Integer> receiveAll(JMSContext context) {
        JMSConsumer consumer = context.createConsumer(context.createQueue("returned"));
        Set<Integer> senders = new HashSet<>();
        for (int i = 0; i < COUNT; i++) {
            Integer sender = consumer.receiveBody(Integer.class, RECEIVE_TIMEOUT_MS);
            assertNotNull(sender);
            senders.add(sender);
        }
        return senders;
    }
}
