package io.epona.system.jms.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.harness.Ports;
import io.epona.jms.EponaRuntime;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.protocol.BranchXid;
import io.epona.protocol.XidFormat;
import io.epona.system.proxy.FrameProxy;
import io.epona.testing.production.Login;
import io.epona.testing.production.ProductionConditions;
import jakarta.jms.JMSException;
import jakarta.jms.XASession;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What identifies a resource manager and the kind of a branch, across restarts of a broker with permissions. */
class XaIdentityTest {
    private static final int SCAN = XAResource.TMSTARTRSCAN | XAResource.TMENDRSCAN;

    @TempDir
    private Path directory;

    private final int port = Ports.next();
    private final EponaRuntime runtime = new EponaRuntime();
    private EponaBroker broker;

    @BeforeEach
    void start() throws Exception {
        broker = EponaBroker.builder()
                .dataDirectory(directory)
                .journal(journal -> journal.segmentLength(256 * 1024))
                .port(port)
                .users(ProductionConditions.usersFile())
                .rights(ProductionConditions.permissionsFile())
                .start();
    }

    @AfterEach
    void stop() throws Exception {
        runtime.close();
        broker.close();
    }

    private XASession connect(String uri) throws JMSException {
        return new EponaXAConnectionFactory(uri)
                .with(runtime)
                .createXAConnection(Login.APPLICATION.user(), Login.PASSWORD)
                .createXASession();
    }

    private static void prepare(XASession session, Xid xid) throws Exception {
        session.getXAResource().start(xid, XAResource.TMNOFLAGS);
        session.createProducer(session.createQueue("orders")).send(session.createMessage());
        session.getXAResource().end(xid, XAResource.TMSUCCESS);
        assertEquals(XAResource.XA_OK, session.getXAResource().prepare(xid));
    }

    @Test
    void shouldStayTheSameResourceManagerWhileOnlyOneConnectionHasResumed() throws Exception {
        try (FrameProxy proxy = new FrameProxy(port)) {
            XAResource quick = connect(broker.uri()).getXAResource();
            XAResource slow = connect(proxy.uri()).getXAResource();
            assertTrue(quick.isSameRM(slow));

            proxy.rule((_, _, _) -> 0);
            broker.close();
            start();
            quick.recover(SCAN);

            assertTrue(quick.isSameRM(slow) && slow.isSameRM(quick));
            assertTrue(slow.isSameRM(connect(broker.uri()).getXAResource()));
        }
    }

    @Test
    void shouldStayAnotherResourceManagerOnceItHasSaidSo() throws Exception {
        try (FrameProxy proxy = new FrameProxy(port)) {
            XAResource old = connect(proxy.uri()).getXAResource();
            proxy.rule((_, _, _) -> 0);
            broker.close();
            start();
            XAResource fresh = connect(broker.uri()).getXAResource();
            assertFalse(fresh.isSameRM(old));

            proxy.rule(FrameProxy.ALL);
            old.recover(SCAN);

            assertFalse(fresh.isSameRM(old) || old.isSameRM(fresh));
        }
    }

    @ParameterizedTest
    @CsvSource({"LEGACY_CROSS_SHARD, ''", "LEGACY_BRIDGE, 00", "LEGACY_BRIDGE, 0100000001"})
    void shouldNeedNoPermissionOnCheckQueuesForTheBranchOfAnEarlierClient(XidFormat format, String qualifier)
            throws Exception {
        Xid xid = BranchXid.of(format.id(), new byte[] {1}, HexFormat.of().parseHex(qualifier));
        prepare(connect(broker.uri()), xid);
        broker.close();
        start();
        XAResource recovering = connect(broker.uri()).getXAResource();
        assertEquals(List.of(xid), List.of(recovering.recover(SCAN)));

        recovering.commit(xid, false);

        assertEquals(List.of(), List.of(recovering.recover(SCAN)));
    }

    @ParameterizedTest
    @CsvSource({"LEGACY_CROSS_SHARD", "LEGACY_TIMEOUT_QUERY", "LEGACY_BRIDGE"})
    void shouldStillAuthorizeACheckedTransactionWhoseDelayGivesALegacyId(XidFormat format) {
        Xid xid = BranchXid.of(format.id(), new byte[] {1}, "shop".getBytes(StandardCharsets.UTF_8));

        XAException denial = assertThrows(XAException.class, () -> prepare(connect(broker.uri()), xid));

        assertTrue(denial.getMessage().contains("queue://CHECK.shop"), denial.getMessage());
    }
}
