package io.epona.perf.provider;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.perf.load.LoadMeasurement;
import io.epona.perf.result.DeliveryCheckResult;
import io.epona.perf.workload.BenchmarkDestinationSettings;
import io.epona.perf.workload.ConsumerSettings;
import io.epona.perf.workload.DurationSettings;
import io.epona.perf.workload.MessageSettings;
import io.epona.perf.workload.MessageSizeDistribution;
import io.epona.perf.workload.ProducerSettings;
import io.epona.perf.workload.Workloads;
import io.epona.testing.Full;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Each native driver against its real broker. Needs Maven Central, {@code ss}, and {@code rabbitmq-server} 4 on the
 * PATH.
 */
@EnabledIfSystemProperty(named = "epona.peers", matches = "true", disabledReason = "needs -Ppeers")
@Full
class NativePeerSystemTest {
    private static final int MESSAGES = 2_000;
    private static final Pattern LOOPBACK =
            Pattern.compile("(127\\.0\\.0\\.1|\\[::1]|\\[::ffff:127\\.0\\.0\\.1]):\\d+");
    private static final int LOCAL_ADDRESS_COLUMN = 4;

    @TempDir
    Path directory;

    private final ClassLoader before = Thread.currentThread().getContextClassLoader();

    @AfterEach
    void restoreClassLoader() {
        Thread.currentThread().setContextClassLoader(before);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "kafka",
                "kafka-nosync",
                "kafka-cluster",
                "kafka-cluster-nosync",
                "rabbitmq-quorum",
                "rabbitmq-cluster",
                "rocketmq",
                "artemis-amqp",
                "rabbitmq-amqp"
            })
    void shouldDeliverEverythingOnLoopbackAndLeaveNothing(String name) throws Exception {
        List<ProcessHandle> processes;
        try (BenchmarkTarget target = BenchmarkTarget.start(PresetRegistry.named(name), directory)) {
            int number = 0;
            for (Workloads workload : workloads()) {
                DeliveryCheckResult found = new LoadMeasurement(
                                target.driver(workload.build()),
                                workload.build(),
                                ++number,
                                target.processes(),
                                _ -> {})
                        .run()
                        .deliveryCheck();
                assertTrue(found.isGood() && found.received() > 0, found.text());
            }
            processes = ProcessHandle.current().descendants().toList();
            List<String> addresses = listeningAddresses(processes);
            assertTrue(
                    !addresses.isEmpty() && addresses.stream().allMatch(LOOPBACK.asMatchPredicate()),
                    addresses::toString);
        }

        for (ProcessHandle process : processes) {
            process.onExit().get(1, TimeUnit.MINUTES);
        }
        assertEquals(List.of(), MavenArtifactDownloader.list(directory));
    }

    private static List<Workloads> workloads() {
        Workloads small = Workloads.of(MESSAGES).with(new DurationSettings(0, 5_000, MESSAGES, false, 30_000));
        Workloads window = small.with(new ProducerSettings(2, 0, 64, 0, true, 0));
        return List.of(
                small,
                window.with(new MessageSettings(MessageSizeDistribution.parse("40-300:9,64k:1"), List.of(4), 0)),
                window.with(new BenchmarkDestinationSettings(false, 2))
                        .with(new ConsumerSettings(3, ConsumerSettings.Acknowledge.AUTO, 1, true, false)),
                window.with(new BenchmarkDestinationSettings(false, 3))
                        .with(new DurationSettings(0, 5_000, MESSAGES, true, 30_000)));
    }

    private static List<String> listeningAddresses(List<ProcessHandle> processes) throws IOException {
        Process ss = new ProcessBuilder("ss", "-Hlntup").start();
        return new String(ss.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                .lines()
                .filter(line -> processes.stream().anyMatch(process -> line.contains("pid=" + process.pid() + ",")))
                .map(line -> line.split("\\s+")[LOCAL_ADDRESS_COLUMN])
                .toList();
    }
}
