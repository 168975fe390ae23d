package io.epona.perf.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.broker.settings.Limits;
import io.epona.perf.provider.BenchmarkTarget;
import io.epona.perf.provider.ConnectionFactorySpec;
import io.epona.testing.Full;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The measurements of {@code perf amqp}, against an embedded broker. {@code NativePeerSystemTest} starts the peers. */
@Full
class AmqpComparisonTest {
    @TempDir
    private Path directory;

    @Test
    void shouldMeasureAndVerifySends() throws Exception {
        AmqpComparison comparison = new AmqpComparison(directory, 0.2, 0.2);
        try (EponaBroker broker =
                EponaBroker.builder().inMemory().port(0).amqpPort(0).start()) {
            ConnectionFactorySpec client = ConnectionFactorySpec.of(
                    List.of(), JmsConnectionFactory.class.getName(), "amqp://127.0.0.1:" + broker.amqpPort());

            comparison.measureSends(
                    "epona", new BenchmarkRunner(BenchmarkTarget.connect("epona", client), directory, List.of()));
        }

        assertEquals(PerfExitCode.DONE, comparison.exitCode(), comparison::markdown);
        assertTrue(
                comparison.markdown().matches("(?s).*received/s \\| [1-9].*p50, ms \\| [0-9.]*[1-9].*"),
                comparison::markdown);
        assertTrue(Files.exists(directory.resolve("epona-window.json")));
    }

    @Test
    void shouldCountOnlyTheIdleConnectionsThatTheBrokerAdmits() throws Exception {
        AmqpComparison comparison = new AmqpComparison(directory, 0, 0);
        Limits limits = new Limits(1 << 20, 1 << 20, 0, 32);
        try (EponaBroker broker = EponaBroker.builder()
                .inMemory()
                .port(0)
                .amqpPort(0)
                .limits(limits)
                .start()) {
            comparison.measureIdle("epona", broker.amqpPort(), 40, null, true);
        }

        assertTrue(
                comparison.markdown().matches("(?s).*responding \\| 32 of 40 .*connection failed: opened=32 .*"),
                comparison::markdown);
    }

    @Test
    void shouldReportABrokerThatCannotStart() {
        AmqpComparison comparison = new AmqpComparison(directory, 0, 0);

        comparison.onFailed("rabbitmq-amqp", new IOException("not found"));

        assertEquals(PerfExitCode.FAILED, comparison.exitCode());
        assertTrue(comparison.markdown().endsWith("- rabbitmq-amqp was not measured completely: not found\n"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"--providers=kafka", "--connections=-1", "--heap=0", "--duration=-1"})
    void shouldRejectAnOptionBeforeItStartsABroker(String option) {
        PrintWriter ignored = new PrintWriter(new StringWriter());

        assertEquals(PerfExitCode.USAGE, PerfCli.execute(ignored, ignored, "amqp", "--out=" + directory, option));
    }
}
