package io.epona.system.jms.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.settings.Limits;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.ErrorCode;
import io.epona.server.cli.CliResult;
import io.epona.server.http.HttpBrokerFixture;
import io.epona.testing.Extended;
import jakarta.jms.JMSException;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The user {@code shop} has branches, {@code recovery} has the same permissions, and {@code press} only a part. */
@Extended
class XaPermissionTest extends XaTest {
    private static final String PASSWORD = HttpBrokerFixture.PASSWORD;
    private static final String RULES = """
            allow shop,recovery all queue://in queue://out queue://routed
            allow press send queue://out
            """;

    @TempDir
    private static Path files;

    private final List<XAConnection> connections = new ArrayList<>();
    private boolean isSecured = true;

    @BeforeAll
    static void writeFiles() throws IOException {
        for (String user : List.of("shop", "recovery", "press", "admin")) {
            HttpBrokerFixture.addUser(files.resolve("users.txt"), user, user);
        }
        Files.writeString(files.resolve("password.txt"), PASSWORD);
        Files.writeString(files.resolve("rights.txt"), RULES);
    }

    @Override
    protected BrokerBuilder store(BrokerBuilder builder) {
        BrokerBuilder open = super.store(builder).limits(Limits.defaults().withTransaction(2_000));
        return isSecured ? open.users(files.resolve("users.txt")).rights(files.resolve("rights.txt")) : open;
    }

    @AfterEach
    void closeConnections() throws Exception {
        for (XAConnection connection : connections) {
            connection.close();
        }
        connections.clear();
        Files.writeString(files.resolve("rights.txt"), RULES);
    }

    private XASession as(String user) throws JMSException {
        return as(user, "");
    }

    private XASession as(String user, String options) throws JMSException {
        XAConnection connection = new EponaXAConnectionFactory(uri() + options).createXAConnection(user, PASSWORD);
        connections.add(connection);
        connection.start();
        return connection.createXASession();
    }

    /** Also ends the clients, so that only the journal knows the branches. */
    private void restart(String rules, boolean withCheckpoint) throws Exception {
        closeConnections();
        stopBroker();
        Files.writeString(files.resolve("rights.txt"), rules);
        if (!withCheckpoint) {
            Files.deleteIfExists(directory.resolve("journal/checkpoint.epc"));
        }
        startBroker();
    }

    private Xid prepareTransfer() throws Exception {
        XASession shop = as("shop");
        send(shop, "in", "order");
        return prepareTransfer(shop, "in", "out", "invoice");
    }

    private static Xid prepareSends(XASession session, String queue, int count) throws Exception {
        Xid xid = newXid();
        session.getXAResource().start(xid, XAResource.TMNOFLAGS);
        send(session, queue, Collections.nCopies(count, "text").toArray(String[]::new));
        session.getXAResource().end(xid, XAResource.TMSUCCESS);
        session.getXAResource().prepare(xid);
        return xid;
    }

    private static void assertRefused(int code, Executable call) {
        XAException refusal = assertThrows(XAException.class, call);
        assertEquals(code, refusal.errorCode, refusal::getMessage);
        assertTrue(refusal.getMessage().contains(ErrorCode.NOT_AUTHORIZED.label()), refusal::getMessage);
    }

    private void assertHiddenFromPress(Xid xid) throws Exception {
        XASession press = as("press");
        assertEquals(List.of(), recover(press));
        assertRefused(XAException.XAER_RMFAIL, () -> press.getXAResource().rollback(xid));
        assertRefused(XAException.XAER_RMFAIL, () -> press.getXAResource().commit(xid, false));
        assertRefused(XAException.XAER_RMFAIL, () -> press.getXAResource().forget(xid));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLeaveABranchToThoseWhoMayUseAllItsDestinations(boolean withCheckpoint) throws Exception {
        Xid xid = prepareTransfer();
        assertHiddenFromPress(xid);

        restart(RULES, withCheckpoint);

        assertHiddenFromPress(xid);
        for (String user : List.of("shop", "recovery", "admin")) {
            assertEquals(List.of(xid), recover(as(user)), user);
        }
        as("recovery").getXAResource().commit(xid, false);
        assertEquals(List.of("invoice"), browse(as("shop"), "out"));
    }

    /** The journal names no user for an anonymous client, as for any client before effects version 25. */
    @Test
    void shouldJudgeABranchOfUnknownUsersByItsDestinations() throws Exception {
        isSecured = false;
        restart(RULES, true);
        connections.add(connectXa());
        XASession first = connections.getFirst().createXASession();
        XASession second = connections.getFirst().createXASession();
        send(first, "in", "order");
        Xid single = prepareTransfer(first, "in", "out", "invoice");
        Xid joined = newXid();
        for (XASession each : List.of(first, second)) {
            each.getXAResource().start(joined, each == first ? XAResource.TMNOFLAGS : XAResource.TMJOIN);
            send(each, each == first ? "in" : "out", "text");
            each.getXAResource().end(joined, XAResource.TMSUCCESS);
        }
        first.getXAResource().prepare(joined);

        isSecured = true;
        restart(RULES, true);

        assertEquals(List.of(single, joined), recover(as("shop")));
        assertEquals(List.of(joined), recover(as("press")));
        as("press").getXAResource().commit(joined, false);
        as("shop").getXAResource().commit(single, false);
    }

    @Test
    void shouldIgnoreTheSourcesOfADeadLetterQueueOnlyForABranchOfUnknownUsers() throws Exception {
        isSecured = false;
        restart(RULES, true);
        connections.add(connectXa());
        XASession anonymous = connections.getFirst().createXASession();
        send(anonymous, "DLQ.pay", "first", "second");
        Xid unknown = prepareTransfer(anonymous, "DLQ.pay", "out", "invoice");

        isSecured = true;
        restart("deny * all queue://pay\nallow shop all queue://#", true);
        Xid known = prepareTransfer(as("admin"), "DLQ.pay", "out", "invoice");

        assertEquals(List.of(unknown), recover(as("shop")));
        as("shop").getXAResource().commit(unknown, false);
        as("admin").getXAResource().commit(known, false);
    }

    @Test
    void shouldLetAUserRecoverItsBranchAfterItHasLostThePermissions() throws Exception {
        Xid xid = prepareTransfer();

        restart("allow press send queue://other", false);

        assertEquals(List.of(), recover(as("recovery")));
        assertEquals(List.of(xid), recover(as("shop")));
        as("shop").getXAResource().commit(xid, false);
        assertEquals(List.of("invoice"), browse(as("admin"), "out"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 100})
    void shouldJudgeARoutedSendByTheSourceOfItsRoute(int count) throws Exception {
        try (EponaAdmin admin = EponaAdmin.connect(uri(), "admin", PASSWORD)) {
            admin.setQueueProperties("routed", true, Map.of("route.all", "divert queue://out, queue://vault"));
        }
        Xid xid = prepareSends(as("shop"), "routed", count);
        assertEquals(List.of(xid), recover(as("recovery")));

        restart(RULES, true);

        assertHiddenFromPress(xid);
        assertEquals(List.of(xid), recover(as("recovery")));
        as("recovery").getXAResource().commit(xid, false);
        assertEquals(count, browse(as("admin"), "vault").size());
    }

    @Test
    void shouldListAReplyToATemporaryQueueOnlyForItsUser() throws Exception {
        String replies = as("press").createTemporaryQueue().getQueueName();

        Xid xid = prepareSends(as("shop"), replies, 1);

        assertEquals(List.of(), recover(as("press")));
        restart(RULES, true);
        assertEquals(List.of(), recover(as("press")));
        assertEquals(List.of(xid), recover(as("shop")));
        as("shop").getXAResource().commit(xid, false);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepAHeuristicOutcomeForItsTransactionManager(boolean withCheckpoint) throws Exception {
        Xid xid = prepareTransfer();
        String password = files.resolve("password.txt").toString();
        CliResult.run(
                "", "tx", "rollback", xid.toString(), "--url", uri(), "--user", "admin", "--password-file", password);

        restart(RULES, withCheckpoint);

        assertHiddenFromPress(xid);
        XASession recovery = as("recovery");
        assertEquals(List.of(xid), recover(recovery));
        assertCode(XAException.XA_HEURRB, () -> recovery.getXAResource().commit(xid, false));
        recovery.getXAResource().forget(xid);
        assertEquals(List.of(), recover(as("shop")));
    }

    @Test
    void shouldKeepOtherUsersOutOfAnActiveBranch() throws Exception {
        XASession shop = as("shop");
        XAResource press = as("press").getXAResource();
        XAResource second = as("shop").getXAResource();
        Xid xid = newXid();
        shop.getXAResource().start(xid, XAResource.TMNOFLAGS);

        assertFalse(press.isSameRM(shop.getXAResource()));
        assertRefused(XAException.XAER_RMERR, () -> press.start(xid, XAResource.TMJOIN));
        assertTrue(second.isSameRM(shop.getXAResource()));
        second.start(xid, XAResource.TMJOIN);
        second.end(xid, XAResource.TMSUCCESS);
        send(shop, "in", "order");
        shop.getXAResource().end(xid, XAResource.TMSUCCESS);
        assertRefused(XAException.XAER_RMERR, () -> press.start(xid, XAResource.TMJOIN));
        assertRefused(XAException.XAER_RMFAIL, () -> press.commit(xid, true));

        shop.getXAResource().commit(xid, true);
        assertEquals(List.of("order"), browse(shop, "in"));
    }

    @Test
    void shouldNotCommitWithoutAPipelinedJoinThatWasRefused() throws Exception {
        XASession shop = as("shop", "?earlyBranchStarts=1");
        XASession press = as("press", "?earlyBranchStarts=1");
        send(shop, "out", "first");
        Xid xid = newXid();
        shop.getXAResource().start(xid, XAResource.TMNOFLAGS);
        send(shop, "in", "order");
        shop.getXAResource().end(xid, XAResource.TMSUCCESS);
        press.getXAResource().start(xid, XAResource.TMJOIN);
        send(press, "out", "news");
        press.getXAResource().end(xid, XAResource.TMSUCCESS);

        assertCode(XAException.XA_RBROLLBACK, () -> shop.getXAResource().commit(xid, true));

        assertEquals(List.of(), browse(shop, "in"));
        assertEquals(List.of("first"), browse(shop, "out"));
    }
}
