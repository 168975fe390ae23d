package io.epona.server.site;

import static io.epona.server.site.ConfiguredSite.assertOutcome;
import static io.epona.server.site.ConfiguredSite.await;
import static io.epona.server.site.ConfiguredSite.awaitProgress;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.demo.LedgerLoad;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.protocol.BranchXid;
import io.epona.server.certificate.HostCertificates;
import io.epona.server.cli.CliResult;
import io.epona.server.http.HttpBrokerFixture;
import io.epona.testing.Full;
import io.epona.testing.ManualBlock;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.TextMessage;
import jakarta.jms.XAJMSContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the manual's commands for shards on real brokers, with TLS and the narrowest permissions. Each user has the role
 * of its name.
 */
@Timeout(240)
@Full
class ShardedSiteRunbookTest {
    private static final String RULES = """
            allow site administer,browse,receive broker queue://# topic://#
            allow supervisor,ops administer broker
            allow supervisor,ops administer,create queue://# topic://#
            allow app,monitor all queue://# topic://#
            """;

    private final Map<String, ConfiguredSite> nodes = new TreeMap<>();

    @TempDir
    private Path directory;

    private HostCertificates certificates;
    private Path password;

    @BeforeEach
    void start() throws Exception {
        certificates = new HostCertificates(Files.createDirectory(directory.resolve("certificates")));
        password = Files.writeString(directory.resolve("password"), HttpBrokerFixture.PASSWORD);
        for (String user : List.of("site", "supervisor", "ops", "app", "monitor")) {
            HttpBrokerFixture.addUser(directory.resolve("users"), user, user);
        }
        Files.writeString(directory.resolve("rights"), RULES);
        for (int shard = 0; shard < 2; shard++) {
            ConfiguredSite east = secured("east" + shard);
            ConfiguredSite west = secured("west" + shard).set("site.standby", true);
            east.set("site.partner", west.address()).startWithSupervisor();
            west.set("site.partner", east.address()).startWithSupervisor();
            west.awaitFollowing();
        }
    }

    private ConfiguredSite secured(String name) {
        nodes.put(name, new ConfiguredSite(directory, name));
        return nodes.get(name)
                .set("users", directory.resolve("users"))
                .set("rights", directory.resolve("rights"))
                .set("tls.certificate", certificates.localhost())
                .set("site.tls.trust", certificates.trust())
                .set("site.user", "site")
                .set("site.passwordFile", password)
                .set("shards.tls.trust", certificates.trust())
                .set("shards.user", "supervisor")
                .set("shards.passwordFile", password);
    }

    @AfterEach
    void stop() {
        nodes.values().forEach(ConfiguredSite::close);
    }

    /** Replaces the manual's addresses in a text that ends with a URL. */
    private String localize(String text) {
        String local = text.replace("epona://", "epona+tls://");
        for (Map.Entry<String, ConfiguredSite> node : nodes.entrySet()) {
            local = local.replace(node.getKey() + ":7667", "127.0.0.1:" + node.getValue().clientPort)
                    .replace(node.getKey() + ":7666", node.getValue().address());
        }
        return local + "?tlsTrust=" + certificates.trust();
    }

    private CliResult run(String user, String command) {
        String line = localize(command.contains("--url") ? command : command + " --url epona://east0:7667,west0:7667");
        return CliResult.run(
                "",
                (line.substring("epona ".length()) + " --user " + user + " --password-file " + password).split(" "));
    }

    @Test
    void shouldSwitchOverUnderLoadAndPromoteAtACut() throws Exception {
        List<String> commands = ManualBlock.readSection("standby.md", "Shards").stream()
                .flatMap(block -> block.text().lines())
                .toList();
        assertEquals(4, commands.size());
        EponaConnectionFactory factory = new EponaConnectionFactory(
                localize("epona://east0:7667,west0:7667") + "&connectTimeoutMs=90000&resumeTimeoutMs=90000",
                "app",
                HttpBrokerFixture.PASSWORD);

        assertOutcome(0, "", run("ops", commands.get(0)));
        assertOutcome(0, "", run("ops", "epona shards move queue://load.# --to 0,1"));
        assertOutcome(0, "", run("ops", "epona shards move queue://part1 --to 1"));
        await(
                () -> run("monitor", commands.get(1)),
                run -> run.exitCode() == 0 && run.toString().contains("shard=1"));
        awaitCut(factory, "west");
        assertOutcome(1, "missing=[1]", run("ops", "epona site switchover --site west0:7666"));
        assertOutcome(1, "requires administer", run("monitor", commands.get(2)));
        try (LedgerLoad load = new LedgerLoad(factory, "load.", 8)) {
            awaitProgress(load);
            await(() -> run("ops", commands.get(2)), run -> run.exitCode() == 0);
            awaitProgress(load);
            load.finish();
        }
        assertOutcome(0, "outcome=unchanged", run("ops", commands.get(2)));
        assertOutcome(0, "outcome=unchanged", run("ops", commands.get(2).replace("switchover", "cancel")));
        promoteAfterOneStandbyHasMissedACommit(factory, commands.get(3));
    }

    private void promoteAfterOneStandbyHasMissedACommit(EponaConnectionFactory factory, String promote)
            throws Exception {
        List<String> kept = commit(factory, "kept");
        BranchXid xid = BranchXid.parse("1:01:01");
        try (XAJMSContext first = sendInBranch(xid, 0)) {
            first.getXAResource().prepare(xid);
        }
        try (XAJMSContext second = sendInBranch(xid, 1)) {
            // An open branch writes no record, so the first wait may end with a cut that began before it.
            awaitCut(factory, "east");
            awaitCut(factory, "east");
            assertOutcome(1, "while the primary responds", run("ops", promote));
            nodes.get("east1").close();
            second.getXAResource().prepare(xid);
        }
        List<String> lost = commit(factory, "lost");
        assertOutcome(0, "", run("ops", "epona shards move queue://load.# --to 1"));
        List<String> consumedIds = consumeKept(factory);
        await(
                nodes.get("west0")::status,
                status -> status.lag().bytes() > 0 && status.shard().stored().equals(status.mark()));
        nodes.get("west0").close();
        nodes.get("west1").close();
        nodes.get("east1").startWithSupervisor();

        await(
                () -> run("ops", "epona site promote --force --site east0:7666"),
                run -> run.toString().contains("missing=[1]"));
        CliResult promotion = run("ops", promote);
        assertOutcome(0, "role=primary", promotion);
        assertOutcome(0, "loss-report for each shard: discardingShards=[0", promotion);
        assertFalse(promotion.toString().contains("xid="), promotion::toString);
        assertOrders(factory, kept);
        importLostMessages(consumedIds);
        assertOrders(factory, Stream.concat(kept.stream(), lost.stream()).toList());
    }

    /**
     * Shard 0 has handed over both kept and lost messages. Each shard has a send of the branch that the promotion has
     * rolled back.
     */
    private void importLostMessages(List<String> consumedIds) throws Exception {
        List<String> redelivered = new ArrayList<>();
        for (int shard = 0; shard < 2; shard++) {
            Path report = directory.resolve("loss" + shard);
            assertOutcome(4, "--other-shard: shards=[" + (1 - shard) + "]", reportLoss(shard));
            assertOutcome(0, " uncertain=0 inBranches=1 ", reportLoss(shard, otherShard(1 - shard), "--to=" + report));
            String differences = Files.readString(report.resolve("differences.jsonl"));
            assertTrue(differences.contains("branch-1.jsonl"), differences);
            assertTrue(differences.contains("{\"record\":\"move\",\"destinations\":\"queue://"), differences);
            Files.readAllLines(report.resolve("redelivered.jsonl"))
                    .forEach(line -> redelivered.add(line.replaceFirst(".*\"messageId\":\"([^\"]+)\".*", "$1")));
        }
        assertEquals(consumedIds, redelivered.stream().sorted().toList());
        assertOutcome(1, "given twice", reportLoss(0, otherShard(0)));
        String lost = directory.resolve("loss1/lost.jsonl").toString();
        String other = nodes.get("west0").data.toString();
        assertOutcome(1, "of another shard", CliResult.run("", "journal", "import", other, "--file", lost));
        for (String file : List.of("loss0/lost", "loss1/lost", "loss1/lost")) {
            assertOutcome(
                    0, "", run("app", "epona journal import --once --file " + directory.resolve(file + ".jsonl")));
        }
        assertOutcome(0, " lost=0 ", reportLoss(1, otherShard(0)));
    }

    private String otherShard(int shard) {
        return "--other-shard=" + nodes.get("west" + shard).data + "=" + nodes.get("east" + shard).data;
    }

    private CliResult reportLoss(int shard, String... options) {
        Stream<String> command = Stream.of(
                "site",
                "loss-report",
                nodes.get("west" + shard).data.toString(),
                "--new-site=" + nodes.get("east" + shard).data);
        return CliResult.run("", Stream.concat(command, Stream.of(options)).toArray(String[]::new));
    }

    /** Consumes half of the kept messages, and returns their ids. */
    private static List<String> consumeKept(EponaConnectionFactory factory) throws Exception {
        List<String> ids = new ArrayList<>();
        try (JMSContext context = factory.createContext(JMSContext.SESSION_TRANSACTED)) {
            JMSConsumer consumer = context.createConsumer(
                    context.createQueue("load.backlog"),
                    "JMSXGroupID IN ('kept0', 'kept1', 'kept2', 'kept3', 'kept4')");
            while (ids.size() < 5) {
                ids.add(consumer.receive(90_000).getJMSMessageID());
            }
            context.commit();
        }
        return ids.stream().sorted().toList();
    }

    /** The connection does not route, so the test decides when each shard prepares. */
    private XAJMSContext sendInBranch(BranchXid xid, int shard) throws XAException {
        XAJMSContext context = new EponaXAConnectionFactory(
                        localize("epona://west" + shard + ":7667") + "&shardRouting=0")
                .createXAContext("app", HttpBrokerFixture.PASSWORD);
        context.getXAResource().start(xid, XAResource.TMNOFLAGS);
        context.createProducer().send(context.createQueue("part" + shard), "");
        context.getXAResource().end(xid, XAResource.TMSUCCESS);
        return context;
    }

    private static void assertOrders(EponaConnectionFactory factory, List<String> expected) throws Exception {
        try (JMSContext context = factory.createContext()) {
            List<String> found = new ArrayList<>();
            Enumeration<?> messages =
                    context.createBrowser(context.createQueue("load.backlog")).getEnumeration();
            while (messages.hasMoreElements()) {
                found.add(((TextMessage) messages.nextElement()).getText());
            }
            assertEquals(expected, found.stream().sorted().toList());
        }
    }

    /** Waits until the standbys have applied a cut that is later than this call. Only a write causes one. */
    private void awaitCut(EponaConnectionFactory factory, String standby) throws Exception {
        long nowMs = SystemEpochClock.INSTANCE.time();
        try (JMSContext context = factory.createContext()) {
            for (int shard = 0; shard < 2; shard++) {
                ConfiguredSite node = nodes.get(standby + shard);
                await(
                        () -> {
                            context.createProducer().send(context.createQueue("load.ticks"), "");
                            return node.status();
                        },
                        status -> status.markTimeMs() > nowMs);
            }
        }
    }

    /** Ten groups spread over both shards. */
    private static List<String> commit(EponaConnectionFactory factory, String prefix) {
        List<String> texts =
                IntStream.range(0, 10).mapToObj(group -> prefix + group).toList();
        try (JMSContext context = factory.createContext(JMSContext.SESSION_TRANSACTED)) {
            texts.forEach(text -> context.createProducer()
                    .setProperty("JMSXGroupID", text)
                    .send(context.createQueue("load.backlog"), text));
            context.commit();
        }
        return texts;
    }
}
