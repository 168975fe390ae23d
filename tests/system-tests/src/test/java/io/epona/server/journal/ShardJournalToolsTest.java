package io.epona.server.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.server.cli.CliResult;
import io.epona.server.shell.CliExitCode;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The journal tools on the directory of a shard that has a prepared and a committed cross-shard transaction. */
class ShardJournalToolsTest {
    private static final String SHARD = """
            {"record":"shard","shard":1,"map":"7 3\\u000ashard 0 epona://a:7667\\u000ashard 1 epona://b:7667\\u000ashard 2 epona://c:7667"}""";
    private static final String BRANCH = """
            {"record":"branch","xid":"1:0a:01","clientId":"","connection":"00000000000000010000000000000002",\
            "started":1,"prepared":2,"producers":[],"consumed":[],"shards":[0,1]}""";
    private static final String OUTCOME = """
            {"record":"outcome","xid":"1:0b:01","outcome":"COMMITTED","completed":3,"shards":[1,2]}""";
    private static final String SENT = """
            {"destination":"queue://orders","branch":"1:0a:01","bodyKind":"text","body":"in doubt"}""";

    @TempDir
    private Path directory;

    private Path data;

    @BeforeEach
    void importShard() {
        data = directory.resolve("data");
        assertResult(CliExitCode.OK, "now the exported shard", run(export(SHARD, BRANCH, OUTCOME), "import", data));
    }

    @Test
    void shouldKeepIdentityAndCrossShardTransactionsThroughImportRepairAndExport() {
        Path copy = directory.resolve("copy");
        assertResult(CliExitCode.OK, "COPIED", run("", "repair", data, "--to", copy));

        CliResult export = run("", "export", copy);

        assertResult(CliExitCode.OK, "has only its part: shard=1", export);
        assertEquals("{\"epona\":\"messages\",\"version\":5}", export.out().getFirst());
        assertTrue(export.out().containsAll(List.of(SHARD, BRANCH, OUTCOME)), export::toString);
        assertResult(CliExitCode.INCOMPLETE, "without its identity", run("", "export", copy, "--messages-only"));
    }

    @Test
    void shouldInspectAShard() {
        assertResult(CliExitCode.OK, "shard 1 epona://b:7667", run("", "dump", data, "--type", "ShardMapSet"));
        assertResult(CliExitCode.OK, "\"shards\":[0,1]", run("", "dump", data, "--json"));
        assertResult(CliExitCode.OK, "\"shards\":[1,2]", run("", "dump", data, "--json"));
        assertResult(CliExitCode.OK, "\"ok\":true", run("", "verify", data, "--json"));
        assertResult(CliExitCode.OK, "segments", run("", "stats", data, "--json"));
    }

    @Test
    void shouldRejectCrossShardTransactionsForATargetThatDoesNotBecomeTheShard() throws Exception {
        Path other = directory.resolve("other");
        String conflict = "xid=1:0a:01 (it is a cross-shard transaction";

        assertResult(CliExitCode.FAILED, conflict, run(export(BRANCH), "import", other));
        try (EponaBroker broker =
                EponaBroker.builder().dataDirectory(other).port(0).start()) {
            CliResult.run("order\n", "send", "queue://orders", "--url", broker.uri());
            CliResult online = run(export(SHARD, BRANCH, OUTCOME), "import", "--url", broker.uri());
            assertResult(CliExitCode.FAILED, "does not become the exported shard", online);
            assertResult(CliExitCode.FAILED, "cross-shard transactions are lost on this shard: transactions=2", online);
        }
        assertResult(CliExitCode.FAILED, conflict, run(export(SHARD, BRANCH), "import", other));
        String ordinary = BRANCH.replace(",\"shards\":[0,1]", "");
        assertResult(
                CliExitCode.OK, "has not become the exported shard", run(export(SHARD, ordinary), "import", other));
    }

    private static String export(String... records) {
        return "{\"epona\":\"messages\",\"version\":3}\n" + SENT + "\n" + String.join("\n", records)
                + "\n{\"record\":\"end\",\"messages\":1,\"complete\":true}\n";
    }

    private static CliResult run(String input, Object... arguments) {
        return CliResult.run(
                input,
                Stream.concat(Stream.of("journal"), Stream.of(arguments).map(Object::toString))
                        .toArray(String[]::new));
    }

    private static void assertResult(int exitCode, String text, CliResult run) {
        assertEquals(exitCode, run.exitCode(), run::toString);
        assertTrue((run.out() + " " + run.err()).contains(text), run::toString);
    }
}
