package io.epona.system.transfer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaXAConnectionFactory;
import io.epona.protocol.BranchXid;
import io.epona.server.cli.CliResult;
import io.epona.system.transfer.StopPoint.Call;
import io.epona.system.transfer.StopPoint.When;
import io.epona.testing.Full;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A heuristic decision by an operator, with the broker killed around the time that the transaction manager forgets it.
 */
@Full
class ForgetCrashSystemTest {
    private static final BranchXid XID = BranchXid.of(7, new byte[] {1}, new byte[0]);
    private static final int SCAN = XAResource.TMSTARTRSCAN | XAResource.TMENDRSCAN;

    @TempDir
    private Path directory;

    @ParameterizedTest
    @EnumSource
    void shouldReportAHeuristicOutcomeUntilItIsForgotten(When when) throws Exception {
        try (TransferFixture rig = new TransferFixture(directory);
                XAConnection connection =
                        new EponaXAConnectionFactory(rig.proxy().uri()).createXAConnection()) {
            XAResource resource = prepareAndDecide(rig, connection);
            switch (when) {
                case BEFORE -> {
                    killAndRestart(rig);
                    assertReported(rig);
                    resource.forget(XID);
                }
                case RESPONSE_PENDING -> forgetWithoutResponse(rig, resource);
                default -> {
                    resource.forget(XID);
                    killAndRestart(rig);
                }
            }
            assertForgotten(resource);
            killAndRestart(rig);
            assertForgotten(resource);
            assertEquals(List.of("a"), rig.browse(XaMessageMover.OUT));
        }
    }

    private static XAResource prepareAndDecide(TransferFixture rig, XAConnection connection) throws Exception {
        XASession session = connection.createXASession();
        XAResource resource = session.getXAResource();
        resource.start(XID, XAResource.TMNOFLAGS);
        session.createProducer(session.createQueue(XaMessageMover.OUT)).send(session.createTextMessage("a"));
        resource.end(XID, XAResource.TMSUCCESS);
        resource.prepare(XID);
        CliResult operator = CliResult.run("", "tx", "commit", XID.toString(), "--url", rig.brokerUri());
        assertEquals(0, operator.exitCode(), () -> String.join(" ", operator.err()));
        return resource;
    }

    private static void killAndRestart(TransferFixture rig) throws Exception {
        rig.killBroker();
        rig.startBroker();
    }

    /** The outcome is reported to any caller, including a transaction manager that was killed. */
    private static void assertReported(TransferFixture rig) throws Exception {
        try (XAConnection other = new EponaXAConnectionFactory(rig.brokerUri()).createXAConnection()) {
            XAResource resource = other.createXASession().getXAResource();
            assertArrayEquals(new Object[] {XID}, resource.recover(SCAN));
            XAException report = assertThrows(XAException.class, () -> resource.commit(XID, false));
            assertEquals(XAException.XA_HEURCOM, report.errorCode);
        }
    }

    /** The request is repeated, and the broker no longer knows the forgotten branch. */
    private static void forgetWithoutResponse(TransferFixture rig, XAResource resource) throws Exception {
        ResponseDropper watch = new ResponseDropper(Call.FORGET);
        rig.proxy().rule(watch);
        // Uses a dedicated thread: the common pool, which reports process exits, may have only one.
        CompletableFuture<Integer> response = CompletableFuture.supplyAsync(
                () -> {
                    try {
                        resource.forget(XID);
                        return XAResource.XA_OK;
                    } catch (XAException e) {
                        return e.errorCode;
                    }
                },
                task -> new Thread(task, "forget").start());
        watch.awaitResponse();
        rig.killBroker();
        watch.release();
        rig.startBroker();
        int code = response.get(60, TimeUnit.SECONDS);
        assertTrue(code == XAResource.XA_OK || code == XAException.XAER_NOTA, () -> "code=" + code);
    }

    private static void assertForgotten(XAResource resource) throws XAException {
        assertEquals(0, resource.recover(SCAN).length);
        XAException unknown = assertThrows(XAException.class, () -> resource.commit(XID, false));
        assertEquals(XAException.XAER_NOTA, unknown.errorCode);
    }
}
