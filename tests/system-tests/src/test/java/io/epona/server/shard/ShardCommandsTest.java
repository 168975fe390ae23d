package io.epona.server.shard;

import static io.epona.server.shard.ShardFixture.GROUPS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.ShardStatus;
import io.epona.protocol.BranchXid;
import io.epona.server.cli.CliResult;
import io.epona.server.http.HttpBrokerFixture;
import io.epona.testing.Extended;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.XAJMSContext;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import javax.transaction.xa.XAResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code epona shards}, and the other commands on a deployment with shards. */
@Extended
class ShardCommandsTest {
    @TempDir
    private Path directory;

    private ShardFixture shards;

    @BeforeEach
    void createFixture() {
        shards = new ShardFixture(directory);
    }

    @AfterEach
    void stopBrokers() {
        shards.close();
    }

    private List<String> out(int exitCode, String line) {
        return shards.run(exitCode, line).out();
    }

    private List<String> err(int exitCode, String line) {
        return shards.run(exitCode, line).err();
    }

    private static void assertLine(List<String> lines, String regex) {
        assertTrue(lines.stream().anyMatch(Pattern.compile(regex).asPredicate()), regex + " in " + lines);
    }

    private List<Long> messagesByShard() throws JMSException {
        try (EponaAdmin admin = EponaAdmin.connect(shards.uri(0))) {
            return admin.shards().status().shards().stream()
                    .map(ShardStatus.Shard::messages)
                    .toList();
        }
    }

    @Test
    void shouldAddPartitionAndDrainAShard() throws Exception {
        shards.start(null);
        shards.start(null);
        assertLine(out(0, "shards status"), "has no shards");

        assertEquals(List.of("shard=1 address=" + shards.uri(1)), out(0, "shards add " + shards.uri(1)));
        CliResult move = shards.run(0, "shards move queue://orders --to all --json");
        shards.sendGroups();

        assertEquals(List.of("{\"destinations\":\"queue://orders\",\"shards\":[0,1],\"unordered\":false}"), move.out());
        assertLine(move.err(), "moving queue://orders .*assigned");
        assertLine(out(0, "shards status --url " + shards.uri(1)), "queue://orders +0,1 +yes +-");
        assertFalse(messagesByShard().contains(0L));
        assertLine(out(0, "destinations list"), "queue://orders +" + GROUPS + " ");
        assertEquals(GROUPS, out(0, "messages browse queue://orders --json").size());
        assertLine(out(0, "status"), "^SHARD +0 +1$");
        assertLine(out(0, "connections list"), "NAME +SHARD$");

        try (JMSContext slow = new EponaConnectionFactory(shards.uri(0)).createContext(JMSContext.SESSION_TRANSACTED)) {
            JMSConsumer consumer = slow.createConsumer(slow.createQueue("orders"));
            for (int i = 0; i < GROUPS; i++) {
                assertNotNull(consumer.receive(30_000));
            }
            assertLine(err(1, "shards drain 1 --timeout 1"), "blocked.*shard 1 has earlier messages.*orders");
            assertLine(out(0, "shards status"), "move waits for: shard=1 .*orders");
            assertLine(out(0, "shards status"), "run epona shards resume");
            assertLine(out(4, "status"), "unfinished move: destinations=queue://orders phase=assigned");
            assertEquals(List.of("cancelled=queue://orders shards=0,1"), out(0, "shards cancel --force"));
            assertLine(err(1, "shards drain 1 --timeout 1"), "blocked, repeat the command");
            out(0, "shards resume --force");
            assertLine(err(1, "shards drain 1 --force --timeout 1"), "shard 1 is not empty");
        }
        assertEquals(List.of("removed=1"), out(0, "shards drain 1"));
        assertEquals(
                GROUPS,
                out(0, "receive queue://orders --timeout 30000 --count " + GROUPS)
                        .size());
        assertEquals(List.of(0L), messagesByShard());
    }

    @Test
    void shouldCheckFirstAndChangeNothingInADryRun() throws Exception {
        shards.start(null);
        shards.start(null);
        String add = "shards add " + shards.uri(1);
        try (JMSContext direct = new EponaConnectionFactory(shards.uri(0) + "?shardRouting=0").createContext()) {
            direct.createConsumer(direct.createQueue("DLQ.orders"));
            assertLine(out(1, add + " --dry-run"), "^refused: .*every shard.*DLQ");
            assertLine(err(1, add + " --force"), "--allow-cut-off");
            assertLine(out(0, add + " --dry-run --allow-cut-off"), "^warning: .*every shard.*DLQ");
            assertLine(out(0, "shards status"), "has no shards");
            assertLine(err(0, add + " --allow-cut-off"), "every shard.*DLQ");
        }
        try (EponaAdmin admin = EponaAdmin.connect(shards.uri(0))) {
            admin.setQueueProperties("single", true, Map.of("exclusive", "true"));
        }
        List<String> before = out(0, "shards status");

        assertLine(err(1, "shards move queue://single --to all --dry-run"), "cannot have this property");
        assertLine(err(1, "shards drain 0 --dry-run"), "cannot be removed");
        assertLine(out(0, "shards move queue://orders --to all --dry-run"), "would start");
        assertEquals(List.of("{\"refusals\":[],\"warnings\":[]}"), out(0, "shards drain 1 --dry-run --json"));
        assertEquals(before, out(0, "shards status"));
    }

    @Test
    void shouldRejectBadInputAndChangeNothing() throws Exception {
        shards.startTwo();
        for (int i = 0; i < 3; i++) {
            shards.start(null);
        }
        out(0, "send queue://old --count 1 --url " + shards.uri(2));
        out(0, "shards add " + shards.uri(4) + " --url " + shards.uri(3));
        List<String> before = out(0, "shards status --json");

        assertLine(err(1, "shards add " + shards.uri(2)), "needs a new data directory.*old");
        assertLine(err(1, "shards add " + shards.uri(4)), "needs a new data directory.*isShard=1");
        assertLine(err(1, "shards add " + shards.uri(0)), "address of shard 0");
        assertLine(err(1, "shards add localhost"), "must start with epona://");
        String stopped = shards.uri(2);
        shards.stop(2);
        assertLine(err(1, "shards add " + stopped), "no broker could");
        assertLine(err(1, "shards move queue://# --to 1"), "rules overlap");
        assertLine(err(1, "shards move queue://other --to 0,32"), "no such shard");
        assertLine(err(1, "shards drain 0"), "shard 0 cannot be removed");
        assertLine(err(1, "shards drain 7"), "no such shard");
        assertLine(err(2, "shards move orders --to 1"), "must be queue://");
        assertLine(err(2, "shards move queue://other --to 0,"), "--to must be");
        assertLine(err(2, "shards resume --timeout -1"), "timeout must be");

        assertLine(err(1, "shards replace 1"), "needs a new data directory.*isShard=1");
        assertLine(err(1, "shards replace 0"), "needs a new data directory.*isShard=0");
        assertLine(err(1, "shards replace 9"), "no such shard");

        assertLine(err(1, "shards readdress 1 " + shards.uri(4)), "EPONA-1019.*another deployment");
        assertLine(err(1, "shards readdress 1 " + shards.uri(0)), "EPONA-1019.*broker is shard 0");
        assertLine(err(1, "shards readdress 1 " + shards.start(null).broker().uri()), "EPONA-1019.*not a shard");
        assertLine(err(1, "shards readdress 1 " + stopped), "EPONA-1020.*no broker could");
        assertLine(err(1, "shards readdress 1 " + shards.uri(1) + "?heartbeatMs=1000"), "without options");
        assertLine(err(1, "shards readdress 9 " + shards.uri(1)), "no such shard");
        assertLine(err(2, "shards readdress 1"), "must be pairs");
        assertLine(err(2, "shards readdress 1 a 1 b"), "must be pairs");
        assertEquals(List.of("{\"readdressed\":[1]}"), out(0, "shards readdress --json 1 " + shards.uri(1)));
        assertEquals(before, out(0, "shards status --json"));
    }

    @Test
    void shouldMarkListingsAndRejectChangesWhileAShardIsDown() throws Exception {
        shards.startTwo();
        shards.sendGroups();
        out(0, "subscriptions create desk topic://news");
        long onFirst = messagesByShard().getFirst();
        shards.stop(1);

        for (String listing : List.of(
                "destinations list",
                "destinations stats queue://orders",
                "connections list",
                "consumers list",
                "schedules list",
                "subscriptions list",
                "subscriptions browse desk",
                "messages browse queue://orders",
                "messages delayed queue://orders",
                "messages find",
                "messages trace ID:none",
                "tx list")) {
            assertLine(err(4, listing), "^result is partial, a shard is unreachable: shard=1$");
        }
        assertEquals(onFirst, out(4, "messages browse queue://orders --json").size());
        assertLine(out(4, "shards status"), "^! shard 1 is unreachable");
        assertLine(out(4, "status"), "^! shard 1 is unreachable");
        assertLine(out(4, "status --json"), "\"shard\":1,[^{]*\"reachable\":false");
        for (String change :
                List.of("definitions export", "destinations create queue://new", "messages purge queue://orders")) {
            CliResult run = shards.run(1, change);
            assertLine(run.err(), "EPONA-1020");
            assertEquals(List.of(), run.out());
        }
        assertEquals(onFirst, messagesByShard().getFirst());
    }

    @Test
    void shouldJudgeEachShardByItsOwnLimits() throws Exception {
        shards.startTwo();
        shards.sendGroups();
        out(0, "destinations set queue://orders maxMessages=" + GROUPS);
        out(0, "status");

        out(
                0,
                "destinations set queue://orders maxMessages="
                        + messagesByShard().get(1));

        assertLine(out(4, "status"), "^! queue://orders on shard 1 is full");
    }

    @Test
    void shouldReportAShardWithOtherUsers() throws Exception {
        for (String file : List.of("users0", "users1")) {
            HttpBrokerFixture.addUser(directory.resolve(file), "ops", "admin");
        }
        shards.start(directory.resolve("users0"));
        shards.start(directory.resolve("users1"));
        String as = " --password-file " + Files.writeString(directory.resolve("password"), HttpBrokerFixture.PASSWORD)
                + " --user ";
        out(0, "shards add " + shards.uri(1) + as + "ops");
        out(0, "shards move queue://orders --to 1" + as + "ops");

        HttpBrokerFixture.addUser(directory.resolve("users0"), "alice", "admin");
        out(0, "reload" + as + "ops");

        assertLine(out(4, "shards status" + as + "ops"), "^! shard 1 has other users");
        assertLine(err(1, "destinations list" + as + "alice"), "shard=1");
        assertEquals(200, shards.http(0).ask("GET", "/metrics", "alice").statusCode());
    }

    @Test
    void shouldListAndResolveABranchOnEachOfItsShards() throws Exception {
        shards.startTwo();
        BranchXid xid =
                BranchXid.of(7, directory.getFileName().toString().getBytes(StandardCharsets.UTF_8), new byte[0]);
        try (XAJMSContext context = new EponaXAConnectionFactory(shards.uri(0)).createXAContext()) {
            XAResource resource = context.getXAResource();
            resource.start(xid, XAResource.TMNOFLAGS);
            for (int group = 0; group < GROUPS; group++) {
                context.createProducer()
                        .setProperty("JMSXGroupID", "g" + group)
                        .send(context.createQueue("orders"), "order");
            }
            resource.end(xid, XAResource.TMSUCCESS);
            resource.prepare(xid);
        }

        assertLine(out(0, "tx list"), "^PREPARED .* shard=0$");
        assertLine(out(0, "tx list --json"), "PREPARED.*\"shard\":1");
        out(0, "tx commit " + xid);

        assertEquals(GROUPS, out(0, "messages browse queue://orders --json").size());
    }

    @Test
    void shouldApplyDefinitionsAndRouteAnImport() throws Exception {
        shards.startTwo();
        shards.sendGroups();
        List<Long> placed = messagesByShard();
        out(0, "messages purge queue://orders");
        out(0, "shards move topic://news --to 1");
        shards.start(null);
        String source = " --url " + shards.uri(2);
        for (int group = 0; group < GROUPS; group++) {
            out(0, "send queue://orders --count 1 --group g" + group + source);
        }
        out(0, "subscriptions create desk topic://news" + source);
        CliResult.run(
                "", "schedules", "create", "daily", "topic://news", "--cron", "0 3 1 1 *", "--url", shards.uri(2));
        List<String> definitions = out(0, "definitions export" + source);
        shards.stop(2);
        CliResult export = CliResult.run(
                "", "journal", "export", directory.resolve("data2").toString());

        out(0, "definitions apply " + Files.write(directory.resolve("definitions.json"), definitions));
        out(0, "journal import --file " + Files.write(directory.resolve("export.jsonl"), export.out()));

        assertEquals(definitions, out(0, "definitions export"));
        assertLine(out(0, "schedules list"), "^daily .* 1$");
        assertEquals(placed, messagesByShard());
    }
}
