package io.epona.bridge;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.bridge.flow.Flow;
import io.epona.bridge.flow.FlowEnds;
import io.epona.bridge.flow.FlowSettings;
import io.epona.bridge.provider.ProviderSettings;
import io.epona.bridge.provider.Providers;
import io.epona.harness.Ports;
import io.epona.server.cli.EponaCli;
import jakarta.jms.BytesMessage;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSProducer;
import jakarta.jms.Queue;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Compares the rate of a bridge with that at which a consumer drains its source. Takes an empty directory and the
 * number of messages.
 */
final class BridgeBenchmark {
    private static final int BATCH_SIZE = 2_000;
    private static final int BODY_LENGTH = 1024;
    /** After one for the warm-up. */
    private static final int ROUNDS = 3;

    private static final long TIMEOUT_MS = 600_000;

    private BridgeBenchmark() {}

    public static void main(String[] arguments) throws Exception {
        for (String name : List.of("ARTEMIS", "CLASSIC")) {
            Peer peer = Peer.valueOf(name);
            Path directory = Files.createDirectories(Path.of(arguments[0], peer.name()));
            int peerPort = Ports.next();
            int eponaPort = Ports.next();
            try (ChildJvm other = peer.start(directory, peerPort);
                    ChildJvm epona = new ChildJvm(
                            directory.resolve("epona.log"),
                            "ready in",
                            EponaCli.class,
                            List.of(
                                    "run",
                                    "--data",
                                    directory.resolve("epona").toString(),
                                    "--port",
                                    Integer.toString(eponaPort)))) {
                other.awaitReady();
                epona.awaitReady();
                compare(peer, peerPort, "epona://127.0.0.1:" + eponaPort, Integer.parseInt(arguments[1]));
            }
        }
    }

    private static void compare(Peer peer, int peerPort, String eponaUrl, int count) throws Exception {
        List<Path> classPath = peer.classPath().stream().map(Path::of).toList();
        FlowSettings settings = new FlowSettings(
                Providers.of(new ProviderSettings(Peer.url(peerPort), null, null, classPath, Map.of(), null, false)),
                Providers.of(new ProviderSettings(eponaUrl, null, null, List.of(), Map.of(), null, false)),
                null,
                null,
                null,
                BATCH_SIZE,
                Long.MAX_VALUE,
                false,
                false);
        ConnectionFactory source = peer.factory(peerPort);
        for (int round = 0; round <= ROUNDS; round++) {
            fill(source, count);
            double drained = rate(count, () -> drain(source, count));
            fill(source, count);
            List<Bridge> bridges = new ArrayList<>();
            double moved = rate(count, () -> bridges.add(move(settings, count)));
            bridges.forEach(Bridge::stop);
            System.out.printf(
                    Locale.ROOT,
                    "%s round=%d drainedPerS=%.0f movedPerS=%.0f ratio=%.2f%n",
                    peer,
                    round,
                    drained,
                    moved,
                    moved / drained);
        }
    }

    private interface Task {
        void run() throws Exception;
    }

    private static double rate(int count, Task task) throws Exception {
        long startNs = System.nanoTime();
        task.run();
        return count * 1e9 / (System.nanoTime() - startNs);
    }

    private static void fill(ConnectionFactory source, int count) {
        byte[] body = new byte[BODY_LENGTH];
        try (JMSContext context = source.createContext(JMSContext.SESSION_TRANSACTED)) {
            JMSProducer producer = context.createProducer();
            Queue queue = context.createQueue("q");
            for (int i = 1; i <= count; i++) {
                producer.send(queue, body);
                if (i % BATCH_SIZE == 0 || i == count) {
                    context.commit();
                }
            }
        }
    }

    private static void drain(ConnectionFactory source, int count) throws JMSException {
        byte[] body = new byte[BODY_LENGTH];
        try (JMSContext context = source.createContext(JMSContext.SESSION_TRANSACTED)) {
            JMSConsumer consumer = context.createConsumer(context.createQueue("q"));
            for (int i = 1; i <= count; i++) {
                assertEquals(BODY_LENGTH, ((BytesMessage) consumer.receive(TIMEOUT_MS)).readBytes(body));
                if (i % BATCH_SIZE == 0 || i == count) {
                    context.commit();
                }
            }
        }
    }

    private static Bridge move(FlowSettings settings, int count) throws Exception {
        Flow flow = new Flow(settings, FlowEnds.parse("queue://q"));
        Bridge bridge = Bridge.start(List.of(flow));
        Await.until(
                () -> flow.status().moved() == count, TIMEOUT_MS, flow.status().problem()::toString);
        return bridge;
    }
}
