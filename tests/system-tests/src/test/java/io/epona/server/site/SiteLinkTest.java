package io.epona.server.site;

import static io.epona.server.site.ConfiguredSite.assertOutcome;
import static io.epona.server.site.ConfiguredSite.await;
import static io.epona.server.site.ConfiguredSite.awaitProgress;
import static io.epona.server.site.ConfiguredSite.factory;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.broker.settings.SiteSettings;
import io.epona.broker.site.SitePhase;
import io.epona.broker.storage.site.SiteRole;
import io.epona.demo.LedgerLoad;
import io.epona.harness.Ports;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.journal.segment.SegmentHeader;
import io.epona.protocol.BranchXid;
import io.epona.server.cli.CliResult;
import io.epona.testing.Full;
import jakarta.jms.Connection;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.XAJMSContext;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import javax.transaction.xa.XAResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two brokers in this JVM, with real sockets, clients and commands. East starts as the primary. */
@Timeout(240)
@Full
class SiteLinkTest {
    private ConfiguredSite east;
    private ConfiguredSite west;
    private FaultyLink toEast;

    @BeforeEach
    void configure(@TempDir Path directory) throws IOException {
        east = new ConfiguredSite(directory, "east");
        west = new ConfiguredSite(directory, "west");
        toEast = new FaultyLink(east.sitePort);
        east.set("site.partner", west.address());
        west.set("site.partner", toEast.address()).set("site.standby", true);
    }

    @AfterEach
    void stop() throws IOException {
        west.close();
        east.close();
        toEast.close();
    }

    private void startBoth() throws Exception {
        east.start();
        west.start();
        west.awaitFollowing();
    }

    /** A switchover is rejected while the standby is far behind. */
    private static void switchTo(ConfiguredSite site) throws Exception {
        assertOutcome(
                0,
                "outcome=switched",
                await(() -> site.command("switchover"), run -> !run.toString().contains("cannot switch over")));
    }

    @Test
    void shouldNotServeABackupFromBeforeTheStandbyUnlessItHasServedSince(@TempDir Path out) throws Exception {
        String backup = out.resolve("backup").toString();
        try (EponaBroker original = startWithoutSite(out.resolve("original"))) {
            assertOutcome(0, "", CliResult.run("", "backup", backup, "--url", original.uri()));
        }
        assertOutcome(0, "", CliResult.run("", "restore", backup, "--data", east.data.toString()));

        for (int start = 0; start < 2; start++) {
            east.start();
            east.awaitProblem("has no role");
            east.close();
        }
        startWithoutSite(east.data).close();

        east.start();
        await(east.node()::serving, Optional::isPresent);
    }

    private static EponaBroker startWithoutSite(Path data) throws Exception {
        return EponaBroker.builder().dataDirectory(data).port(0).start();
    }

    @Test
    void shouldBootstrapRestartAndSwitchOverUnderLoadWithoutLossOrANewBootstrap() throws Exception {
        east.startAlone();
        try (LedgerLoad load = new LedgerLoad(factory(east, west), "load.")) {
            awaitProgress(load);
            west.start();
            west.awaitFollowing();
            List<Long> ids = siteIds();
            for (ConfiguredSite standby : List.of(west, east)) {
                standby.close();
                awaitProgress(load);
                standby.start();
                switchTo(standby);
                assertOutcome(0, "outcome=unchanged", standby.command("switchover"));
                awaitProgress(load);
            }
            switchTo(west);
            switchTo(east);
            load.finish();
            west.awaitFollowing();
            assertEquals(ids, siteIds());
            assertOutcome(0, "\"role\":\"primary\",\"serving\":true,\"epoch\":5", east.command("status --json"));
        }
    }

    private List<Long> siteIds() {
        return List.of(east.status().state().siteId(), west.status().state().siteId());
    }

    @Test
    void shouldCopyLargeMessagesThroughAStreamThatIsCutAndDamaged() throws Exception {
        byte[] body = new byte[6 << 20];
        for (int i = 0; i < body.length; i++) {
            body[i] = (byte) (i % 251);
        }
        east.startAlone();
        send(body);
        AtomicInteger reads = new AtomicInteger();
        toEast.set((bytes, length) -> {
            int count = length > 1_000 ? reads.incrementAndGet() : 0;
            if (count == 40) {
                bytes[length / 2] ^= 1;
            }
            return count == 20 ? length / 2 : length;
        });
        west.start();
        west.awaitFollowing();
        assertTrue(reads.getAndSet(0) > 40);
        send(body);

        switchTo(west);

        assertTrue(reads.get() > 40);
        try (JMSContext context = factory(west).createContext()) {
            JMSConsumer consumer = context.createConsumer(context.createQueue("orders"));
            assertArrayEquals(body, consumer.receiveBody(byte[].class, 60_000));
            assertArrayEquals(body, consumer.receiveBody(byte[].class, 60_000));
            assertNull(consumer.receiveNoWait());
        }
    }

    private void send(byte[] body) {
        try (JMSContext context = factory(east).createContext()) {
            context.createProducer().send(context.createQueue("orders"), body);
        }
    }

    @Test
    void shouldReportACancelledSwitchoverAndServeAgain() throws Exception {
        startBoth();
        await(east::status, status -> !status.problem().exists());
        toEast.set((_, length) -> east.status().phase().isTransient() ? 0 : length);
        try (LedgerLoad load = new LedgerLoad(factory(east, west), "load.")) {
            assertOutcome(1, "switchover was cancelled", west.command("switchover --timeout 90000"));
            toEast.set(FaultyLink.NONE);
            awaitProgress(load);
            switchTo(west);
            load.finish();
        }
    }

    @Test
    void shouldListPreparedBranchesAndFenceAPrimaryThatStillServes() throws Exception {
        BranchXid xid = BranchXid.of(7, new byte[] {1}, new byte[] {2});
        startBoth();
        west.close();
        east.close();
        east.set("site.partner", "127.0.0.1:" + Ports.next()).start();
        east.awaitServing();
        try (XAJMSContext context =
                new EponaXAConnectionFactory("epona://127.0.0.1:" + east.clientPort).createXAContext()) {
            context.getXAResource().start(xid, XAResource.TMNOFLAGS);
            context.createProducer().send(context.createQueue("orders"), "prepared");
            context.getXAResource().end(xid, XAResource.TMSUCCESS);
            context.getXAResource().prepare(xid);
        }
        west.start();
        west.awaitFollowing();
        await(() -> east.command("status"), run -> run.toString().contains("lagBytes=0"));
        assertOutcome(2, "requires --force", west.command("promote"));
        assertOutcome(1, "while the primary responds", west.command("promote --force"));
        toEast.set((_, _) -> 0);
        west.awaitProblem("does not respond");
        assertOutcome(1, "without the primary", west.command("switchover"));

        assertOutcome(0, "preparedBranches=1, xid=" + xid, west.command("promote --force"));

        assertOutcome(1, "already the primary", west.command("promote --force"));
        toEast.set(FaultyLink.NONE);
        await(east::status, status -> status.role() == SiteRole.FENCED && status.phase() == SitePhase.PASSIVE);
        assertEquals(Optional.empty(), east.node().serving());
        assertOutcome(4, "problem=fenced", east.command("status"));
        assertOutcome(1, "role=fenced", east.command("switchover"));
    }

    @Test
    void shouldFenceAndReseedAPrimaryThatAnEmptySiteHasReplacedByForce() throws Exception {
        east.startAlone();
        east.close();
        west.set("site.standby", null).start();
        west.awaitProblem("has no role");
        assertOutcome(4, "problem=no_role", west.command("status"));
        assertOutcome(1, "role=none", west.command("switchover"));
        assertOutcome(0, "role=primary", west.command("promote --force"));

        east.start();

        await(east::status, status -> status.role() == SiteRole.FENCED);
        await(() -> east.command("reseed"), run -> run.exitCode() == 0);
        east.awaitFollowing();
    }

    @Test
    void shouldRejectASwitchoverWhileAClientPortIsInUse() throws Exception {
        startBoth();
        try (ServerSocket taken = new ServerSocket(west.clientPort, 1, InetAddress.getLoopbackAddress())) {
            String reason = "cannot listen: host=127.0.0.1 port=" + taken.getLocalPort();
            east.awaitProblem(reason);
            assertOutcome(4, "problem=cannot_listen", west.command("status"));
            assertOutcome(1, reason, west.command("switchover"));
            assertEquals(SitePhase.SERVING, east.status().phase());
        }
        switchTo(west);
    }

    @Test
    void shouldRejectAPromotionWhileAClientPortIsInUse() throws Exception {
        startBoth();
        east.close();
        west.awaitProblem("does not respond");
        try (ServerSocket taken = new ServerSocket(west.clientPort, 1, InetAddress.getLoopbackAddress())) {
            String reason = "cannot listen: host=127.0.0.1 port=" + taken.getLocalPort();
            assertOutcome(1, reason, west.command("promote --force"));
            assertOutcome(4, "role=standby", west.command("status"));
        }
        assertOutcome(0, "role=primary", west.command("promote --force"));
    }

    @Test
    void shouldVerifyTheStandbysJournalBeforeASwitchover() throws Exception {
        east.startAlone();
        send(new byte[100_000]);
        west.set("journal.scrubRate", 0).start();
        west.awaitFollowing();
        Path segment = west.data.resolve("journal").resolve(SegmentHeader.fileName(0));
        try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(new byte[] {1}), 50_000);
        }

        assertOutcome(1, "journal is damaged", west.command("switchover"));
        assertOutcome(4, "problem=damaged_journal", west.command("status"));
        assertOutcome(0, "formerRole=standby", west.command("reseed"));
        west.awaitFollowing();
        switchTo(west);
    }

    @Test
    void shouldRejectASwitchoverToOtherSettingsAndShipAllAtAShutdown() throws Exception {
        east.start();
        west.set("limits.connections", 99).start();
        await(() -> west.command("switchover"), run -> run.toString().contains("settings=limits.connections"));
        assertOutcome(4, "problem=settings_differ", west.command("status"));

        send(new byte[] {1});
        east.close();

        await(() -> west.command("promote --force"), run -> run.exitCode() == 0);
        try (JMSContext context = factory(west).createContext()) {
            assertNotNull(context.createConsumer(context.createQueue("orders")).receive(60_000));
        }
    }

    @Test
    void shouldAskThePrimaryBeforePromotingARestartedStandby() throws Exception {
        startBoth();
        west.close();
        // Without a response, the first attempt takes its whole timeout.
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            east.close();
            String address = "127.0.0.1:" + silent.getLocalPort();
            west.set("site.partner", address).start();

            assertOutcome(0, "preparedBranches=0", west.command("promote --force"));

            String problem = west.status().problem().message();
            assertTrue(problem.contains(address), problem);
        }
    }

    @Test
    void shouldNotWaitForAnAddressThatNeverResponds() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String address = "127.0.0.1:" + silent.getLocalPort();
            east.set("site.partner", address + "," + west.address());
            // In turn, their timeouts would exceed that of the test.
            west.set("site.partner", (address + ",").repeat(12) + east.address());
            east.startAlone();
            west.start();
            west.awaitFollowing();
            assertOutcome(0, "role=standby", west.command("status"));
        }
    }

    @Test
    void shouldExplainAConnectionToTheWrongPort() throws Exception {
        east.startAlone();
        west.set("site.partner", "127.0.0.1:" + east.clientPort).start();

        west.awaitProblem("this is a broker's client port, use its site.port");
        JMSException failure = assertThrows(JMSException.class, () -> {
            try (Connection connection = new EponaConnectionFactory("epona://" + east.address()).createConnection()) {
                connection.createSession().createTemporaryQueue();
            }
        });
        assertTrue(failure.getMessage().contains("this is a site port"), failure.getMessage());
    }

    @Test
    void shouldFailToStartIfTheSitePortIsInUse() throws Exception {
        east.start();
        west.set("site.port", east.sitePort).start();

        assertTrue(west.node().failure().orElseThrow().getMessage().startsWith("cannot listen on the site port"));
    }

    @Test
    void shouldFailToStartWithoutALink() {
        east.start(EponaBroker.builder().dataDirectory(east.data).port(0).site(SiteSettings.DEFAULT));

        assertTrue(east.node().failure().orElseThrow().getMessage().contains("needs a siteLink"));
    }

    @ParameterizedTest
    @CsvSource({
        "site.partner,,missing=site.partner",
        "site.partner,epona://localhost,HOST:PORT",
        "site.partner,localhost:70000,70000",
        "site.user,site,missing=site.passwordFile",
        "site.tls.key,key.pem,missing=site.tls.certificate",
        "site.tls.trust,missing.pem,missing.pem",
        "users,users.txt,set site.user",
        "memory,true,needs a data directory"
    })
    void shouldRejectIncompleteSettings(String key, String value, String error) {
        String message = assertThrows(IllegalArgumentException.class, west.set(key, value)::builder)
                .getMessage();

        assertTrue(message.contains(error), message);
    }
}
