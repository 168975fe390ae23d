package io.epona.perf.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.epona.broker.EponaBroker;
import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.settings.DestinationLimits;
import io.epona.broker.settings.DestinationSettings;
import io.epona.jms.EponaConnectionFactory;
import io.epona.perf.result.BenchmarkResult;
import io.epona.testing.Extended;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The round trip is far longer than any work of the client, so a busy machine does not change the verdict. */
@Extended
class EarlyConfirmationTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"false, 0", "false, 8", "true, 0", "true, 8"})
    void shouldWarnOnlyIfTheClientDoesNotWaitForTheBroker(boolean isHasty, int window) throws Exception {
        Path json = directory.resolve("run.json");
        StringWriter output = new StringWriter();
        try (EponaBroker broker = EponaBroker.builder().inMemory().port(0).start()) {
            String factory = (isHasty ? HastyConnectionFactory.class : EponaConnectionFactory.class).getName();
            String words = "run --factory " + factory + " --url " + broker.uri() + " --rtt-us 100000 --window " + window
                    + " --messages 3 --warmup 0 --data " + directory + " --json " + json;

            int code = PerfCli.execute(new PrintWriter(output, true), new PrintWriter(output, true), words.split(" "));

            assertEquals(PerfExitCode.DONE, code, output::toString);
        }
        assertEquals(isHasty, output.toString().contains("EARLY CONFIRMATIONS"), output::toString);
        assertEquals(isHasty, BenchmarkResult.read(json).confirmsEarly());
    }

    @Test
    void shouldLeaveNoMessageInAQueueThatHasLittleRoom() throws Exception {
        DestinationLimits limits = new DestinationLimits(2, 0, 0, DestinationLimits.AtLimit.REFUSE);
        DestinationSettings settings = DestinationSettings.DEFAULT.with("#", DeliveryPolicy.DEFAULT, limits);
        StringWriter output = new StringWriter();
        try (EponaBroker broker =
                EponaBroker.builder().inMemory().destinations(settings).port(0).start()) {
            String words = "run --url " + broker.uri() + " --messages 1 --warmup 0 --data " + directory;

            int code = PerfCli.execute(new PrintWriter(output, true), new PrintWriter(output, true), words.split(" "));

            assertEquals(PerfExitCode.DONE, code, output::toString);
        }
        assertFalse(output.toString().contains("foreign messages"), output::toString);
    }
}
