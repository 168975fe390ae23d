package io.epona.ra;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.harness.ChildProcess;
import io.epona.harness.Jdk;
import io.epona.perf.cli.PerfCli;
import io.epona.perf.result.JsonCodec;
import io.epona.perf.result.JsonFieldReader;
import io.epona.testing.Full;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code perf appserver} briefly. The test is in this module because {@code perf} is built before the adapter. */
@Full
class AppServerBenchmarkIT {
    private static final long TIMEOUT_MS = 900_000;
    private static final long STOP_TIMEOUT_MS = 60_000;

    @TempDir
    Path directory;

    @Test
    void shouldServeTheSameArchiveOnArtemisAndEpona() throws Exception {
        Path data = directory.resolve("data");
        Path json = directory.resolve("result.json");

        perf(
                "appserver",
                "--rtt-us=100",
                "--sync-us=100",
                "--warmup=0",
                "--duration=0",
                "--rounds=1",
                "--activation=messageSelector=id IS NOT NULL",
                "--activation=acknowledgeMode=Auto-acknowledge",
                "--wildfly=" + System.getProperty("epona.wildfly"),
                "--data=" + data,
                "--json=" + json);

        JsonFieldReader figures = new JsonFieldReader("result", JsonCodec.readFile(json)).object("figures");
        assertEquals(6, figures.object("loopback").map().size());
        assertEquals(3, figures.object("roundTrips").map().size());
        JsonFieldReader delayed = figures.object("delayed");
        assertTrue(figure(delayed, "servlet-1", "epona", "brokerFsyncs") >= 1, "Epona's sends are durable");
        assertTrue(figure(delayed, "servlet-1", "artemis", "brokerFsyncs") >= 1, "Artemis's sends are durable");
        assertEquals(0, figure(delayed, "reply-1", "epona", "serverFsyncs"), "a reply commits in one phase");
        assertTrue(figure(delayed, "database-1", "floor", "databaseFsyncs") >= 2, "the floor commits in two phases");
        assertEquals(List.of(), List.of(data.toFile().list()));
    }

    private static void perf(String... arguments) throws IOException, InterruptedException {
        List<String> command =
                Jdk.javaCommand(List.of("-XX:TieredStopAtLevel=1"), PerfCli.class.getName(), List.of(arguments));
        try (ChildProcess perf = ChildProcess.start(new ProcessBuilder(command).redirectErrorStream(true))) {
            int exitCode = perf.awaitExit(TIMEOUT_MS).orElse(-1);
            // After a timeout, a graceful shutdown still deletes the database.
            perf.sendTerminate();
            perf.awaitExit(STOP_TIMEOUT_MS);
            assertEquals(0, exitCode, perf.out()::text);
        }
    }

    private static double figure(JsonFieldReader condition, String row, String column, String name) {
        List<?> samples = (List<?>) condition.object(row).map().get(column);
        return ((Number) ((Map<?, ?>) samples.get(0)).get(name)).doubleValue();
    }
}
