package io.epona.system.scaling;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.harness.Jdk;
import io.epona.server.cli.CliProcess;
import io.epona.server.cli.EponaCli;
import io.epona.server.monitor.BrokerStatusSnapshot;
import io.epona.testing.Extended;
import io.epona.testing.Full;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A broker whose heap budget is filled with a {@link Population} rejects more of it, and has about as much in use. */
class LiveHeapSystemTest {
    private static final int BUDGET = 12 * 1024 * 1024;

    /** Consumers may use a reserve beyond the budget. */
    private static final double RESERVE = 1.25;

    /** Not even a queue entry is smaller. */
    private static final int MORE_THAN_FITS = BUDGET / 24;

    private static final int WARM_UP_COUNT = 20;

    @TempDir
    private Path directory;

    @Test
    @Extended
    void shouldCountAllPopulationsTogether() throws Exception {
        fill(List.of(Population.values()));
    }

    /** The others never fill the budget: their messages are paged out, or wait for acknowledgements. */
    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"REJECTED_MESSAGES", "GROUPS", "DELETED_TOPICS"})
    @Full
    void shouldCountEachPopulation(Population population) throws Exception {
        fill(List.of(population));
    }

    private void fill(List<Population> populations) throws Exception {
        try (CliProcess broker = start();
                ScalingClient client = new ScalingClient(broker.awaitReady())) {
            grow(client, populations, 0, WARM_UP_COUNT);
            long liveBefore = liveBytes(broker);
            long countedBefore = countedBytes(client);

            JMSException rejection =
                    assertThrows(JMSException.class, () -> grow(client, populations, WARM_UP_COUNT, MORE_THAN_FITS));

            assertTrue(rejection.getMessage().contains("heap budget is exhausted"), rejection::getMessage);
            long live = liveBytes(broker) - liveBefore;
            long counted = countedBytes(client) - countedBefore;
            String figures = "populations=" + populations + " live=" + live + " counted=" + counted;
            System.out.println(figures);
            assertTrue(live <= counted && counted <= RESERVE * BUDGET, figures);
        }
    }

    private CliProcess start() throws IOException {
        Path config = Files.writeString(directory.resolve("epona.conf"), "durability=os\nlimits.heap=" + BUDGET);
        return CliProcess.startWithHeap(
                "64m",
                EponaCli.class.getName(),
                "run",
                "--config",
                config.toString(),
                "--data",
                directory.toString(),
                "--port",
                "0");
    }

    private static void grow(ScalingClient client, List<Population> populations, int from, int to) throws JMSException {
        for (int i = from; i < to; i++) {
            for (Population population : populations) {
                population.grow(client, i);
            }
        }
    }

    private static long countedBytes(ScalingClient client) throws JMSException {
        return (Long) BrokerStatusSnapshot.status(client.admin).get("heapBudgetUsedBytes");
    }

    /** The last line of the histogram, which follows a full collection, has the total. */
    private static long liveBytes(CliProcess broker) throws IOException, InterruptedException {
        Process jcmd = new ProcessBuilder(Jdk.tool("jcmd"), Long.toString(broker.pid()), "GC.class_histogram")
                .redirectErrorStream(true)
                .start();
        String histogram = new String(jcmd.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        assertEquals(0, jcmd.waitFor(), histogram);
        return Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1));
    }
}
