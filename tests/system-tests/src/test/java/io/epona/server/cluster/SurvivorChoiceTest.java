package io.epona.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.server.cli.CliResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SurvivorChoiceTest {
    private static final String BATCH = "(-?\\d+)/(\\d+)";

    @TempDir
    private Path directory;

    /** A node is its committed batch, its Raft log or none, its cluster id, its directory, and maybe a problem. */
    private static String json(String node) {
        String[] words = node.split(" ");
        String range = words[1].replace("none", "").replaceFirst("(.+)-(.+)", "{'first':$1,'last':$2}");
        return "{'committed':%s,'raftLog':[%s],'clusterId':'%s','directory':'%s','problems':[%s],'members':3}"
                .formatted(words[0], range, words[2], words[3], words.length > 4 ? "'damaged'" : "")
                .replaceAll(BATCH, "{'term':$1,'batch':$2}")
                .replace('\'', '"');
    }

    private void assertCompares(List<String> results, int exitCode, String text) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("cluster", "inspect", "--compare"));
        for (int node = 0; node < results.size(); node++) {
            Path file = Files.writeString(directory.resolve("node" + node), results.get(node));
            arguments.add(file.toString());
        }

        CliResult run = CliResult.run("", arguments.toArray(String[]::new));

        assertEquals(exitCode, run.exitCode(), run::toString);
        assertTrue(run.toString().contains(text), run::toString);
    }

    @ParameterizedTest
    @CsvSource({
        "3/10 none a data;3/8 3/9-3/12 a data;3/7 4/1-4/2 a data,0,node1",
        "3/10 none a data damaged;3/10 none a diverged-1;3/8 3/9-3/10 a data,0,node2",
        "3/9 none a data;3/10 none a data damaged,4,node1",
        "3/9 none a data;3/10 none a diverged-1,0,move this directory",
        "3/9 none a data;7/1 none b diverged-1,0,node0",
        "3/9 none a data;7/1 none b data,1,different clusters"
    })
    void shouldNameTheNodeWithAllThatIsKnownAsCommitted(String nodes, int exitCode, String text) throws IOException {
        assertCompares(Stream.of(nodes.split(";")).map(SurvivorChoiceTest::json).toList(), exitCode, text);
    }

    @ParameterizedTest
    @CsvSource({"'',result is empty", "committed=3/10,no result of", "{},no result of"})
    void shouldNotOverlookANodeWhoseResultIsUnusable(String result, String text) throws IOException {
        assertCompares(List.of(json("3/9 none a data"), result), 1, text);
    }

    @Test
    void shouldCountANodeWithoutDataAndWarnOfMissingOnes() throws IOException {
        CliResult empty = CliResult.run("", "cluster", "inspect", "--json", "--data=" + directory.resolve("lost"));
        String noData = empty.out().getFirst();

        assertEquals(1, empty.exitCode());
        assertCompares(List.of(json("3/9 none a data")), 0, "only 1 of 3 members");
        assertCompares(List.of(json("3/9 none a data"), noData), 0, "only 2 of 3 members");
        assertCompares(List.of(noData), 1, "none of these nodes has data");
    }
}
