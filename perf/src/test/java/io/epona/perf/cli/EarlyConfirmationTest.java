package io.epona.perf.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import io.epona.perf.result.BenchmarkResult;
import io.epona.testing.Extended;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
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
}
