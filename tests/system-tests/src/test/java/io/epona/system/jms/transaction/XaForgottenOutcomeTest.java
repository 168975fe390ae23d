package io.epona.system.jms.transaction;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.harness.Ports;
import io.epona.jms.EponaRuntime;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.check.CheckSettings;
import io.epona.jms.check.CheckedTransaction;
import io.epona.jms.check.CheckedTransactions;
import io.epona.jms.check.TransactionChecker.Outcome;
import io.epona.protocol.wire.BranchResponseDecoder;
import io.epona.protocol.wire.CompleteBranchDecoder;
import io.epona.system.proxy.FrameProxy;
import io.epona.testing.Extended;
import jakarta.jms.JMSException;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A broker that retains XA outcomes for a millisecond: nothing is applied twice, and nothing is guessed. */
@Extended
class XaForgottenOutcomeTest extends XaTest {
    private static final String UNKNOWN = "EPONA-4003";

    private final Xid xid = newXid();
    /** Stands for another process, whose calls tell the sessions under test nothing. */
    private final EponaRuntime otherProcess = new EponaRuntime();

    private FrameProxy proxy;
    private XAConnection connection;
    private XASession session;
    private XAResource resource;
    private XASession other;

    @Override
    protected BrokerBuilder store(BrokerBuilder builder) {
        return super.store(builder).transactionOutcomeRetention(Duration.ofMillis(1));
    }

    @BeforeEach
    void connectSessions() throws Exception {
        proxy = new FrameProxy(port());
        other = new EponaXAConnectionFactory(uri())
                .with(otherProcess)
                .createXAConnection()
                .createXASession();
        open("");
    }

    private int port() {
        return URI.create(uri()).getPort();
    }

    private void open(String options) throws JMSException {
        if (connection != null) {
            connection.close();
        }
        connection = new EponaXAConnectionFactory(proxy.uri() + options).createXAConnection();
        connection.start();
        session = connection.createXASession();
        resource = session.getXAResource();
    }

    @AfterEach
    void disconnect() throws Exception {
        connection.close();
        otherProcess.close();
        proxy.close();
    }

    private static void work(XASession worker, Xid branch, int flags, String text) throws Exception {
        worker.getXAResource().start(branch, flags);
        send(worker, "out", text);
        worker.getXAResource().end(branch, XAResource.TMSUCCESS);
    }

    /** Completes other branches until the broker has forgotten this one. */
    private void evict(Xid branch) throws Exception {
        XAResource evicting = other.getXAResource();
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
        while (true) {
            assertTrue(System.nanoTime() - deadlineNs < 0, "outcome is not evicted");
            Xid empty = newXid();
            evicting.start(empty, XAResource.TMNOFLAGS);
            evicting.end(empty, XAResource.TMSUCCESS);
            evicting.commit(empty, true);
            try {
                evicting.prepare(branch);
            } catch (XAException e) {
                if (e.errorCode == XAException.XAER_NOTA) {
                    return;
                }
            }
        }
    }

    /** Makes a call whose first frame of this kind is lost with the link, and reconnects once the outage has run. */
    private void callThroughOutage(int template, Executable call, Executable outage) throws Throwable {
        CountDownLatch lost = new CountDownLatch(1);
        proxy.rule((_, each, frame) -> {
            if (each != template || lost.getCount() == 0) {
                return frame.limit();
            }
            proxy.leadTo(Ports.next());
            lost.countDown();
            return 0;
        });
        FutureTask<Void> task = new FutureTask<>(() -> {
            assertDoesNotThrow(call);
            return null;
        });
        new Thread(task).start();
        assertTrue(lost.await(TIMEOUT_MS, TimeUnit.MILLISECONDS));
        outage.execute();
        proxy.leadTo(port());
        task.get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    private static void assertUnknown(int code, Executable call) {
        XAException failure = assertThrows(XAException.class, call);
        assertEquals(code, failure.errorCode, failure::getMessage);
        assertTrue(failure.getMessage().contains(UNKNOWN), failure::getMessage);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void shouldNotRepeatAOnePhaseCommit(int restarts) throws Throwable {
        work(session, xid, XAResource.TMNOFLAGS, "a");
        work(connection.createXASession(), xid, XAResource.TMJOIN, "b");

        callThroughOutage(
                BranchResponseDecoder.TEMPLATE_ID,
                () -> assertUnknown(XAException.XA_HEURHAZ, () -> resource.commit(xid, true)),
                () -> {
                    evict(xid);
                    for (int i = 0; i < restarts; i++) {
                        restartBroker();
                    }
                });

        Xid next = newXid();
        work(session, next, XAResource.TMNOFLAGS, "c");
        resource.commit(next, true);
        assertEquals(List.of("a", "b", "c"), drain("out", 3));
    }

    @Test
    void shouldStillReplayABranchThatARestartHasLost() throws Throwable {
        Xid later = newXid();
        work(session, xid, XAResource.TMNOFLAGS, "b");
        work(session, later, XAResource.TMNOFLAGS, "a");
        resource.commit(later, true);
        evict(later);

        callThroughOutage(CompleteBranchDecoder.TEMPLATE_ID, () -> resource.commit(xid, true), this::restartBroker);

        assertEquals(List.of("a", "b"), drain("out", 2));
    }

    /** Commits in one phase, and times out before the response arrives. */
    private void commitUnheardAndEvict() throws Exception {
        open("?requestTimeoutMs=1500");
        work(session, xid, XAResource.TMNOFLAGS, "a");
        CountDownLatch released = new CountDownLatch(1);
        proxy.rule((_, template, frame) -> {
            if (template == BranchResponseDecoder.TEMPLATE_ID) {
                assertDoesNotThrow(() -> released.await(TIMEOUT_MS, TimeUnit.MILLISECONDS));
            }
            return frame.limit();
        });
        assertUnknown(XAException.XAER_RMFAIL, () -> resource.commit(xid, true));
        released.countDown();
        assertEquals(List.of("a"), drain("out", 1));
        evict(xid);
    }

    @Test
    void shouldNotReportARollbackToARetriedCommit() throws Exception {
        commitUnheardAndEvict();

        assertUnknown(XAException.XA_HEURHAZ, () -> resource.commit(xid, true));
    }

    @Test
    void shouldRollBackAnEmptyBranchThatIsForgottenWhileItsOutcomeIsQueried() throws Exception {
        resource.start(xid, XAResource.TMNOFLAGS);
        resource.end(xid, XAResource.TMSUCCESS);
        assertEquals(XAResource.XA_RDONLY, other.getXAResource().prepare(xid));
        AtomicInteger requests = new AtomicInteger();
        proxy.rule((_, template, frame) -> {
            // The client asks for a rollback, a commit and a prepare.
            if (template == CompleteBranchDecoder.TEMPLATE_ID && requests.incrementAndGet() == 3) {
                assertDoesNotThrow(() -> evict(xid));
            }
            return frame.limit();
        });

        resource.rollback(xid);

        assertEquals(3, requests.get());
    }

    @Test
    void shouldNotConfirmARollbackAfterACommitWithoutResponse() throws Exception {
        commitUnheardAndEvict();

        assertUnknown(XAException.XA_HEURHAZ, () -> resource.rollback(xid));
    }

    /** Another consumer has processed the message since the timeout, so a commit would process it twice. */
    @Test
    void shouldNotReviveABranchThatTheBrokerRolledBack() throws Exception {
        open("?prefetchMessages=0");
        send(session, "in", "1");
        resource.setTransactionTimeout(2);
        resource.start(xid, XAResource.TMNOFLAGS);
        assertEquals(List.of("1"), receive(session.createConsumer(session.createQueue("in")), 1));
        send(session, "out", "a");
        resource.end(xid, XAResource.TMSUCCESS);
        assertEquals(List.of("1"), drain("in", 1));
        evict(xid);

        restartBroker();

        assertCode(XAException.XA_RBROLLBACK, () -> resource.prepare(xid));
        assertEquals(List.of(), recover(session));
    }

    @Test
    void shouldNotPrepareAgainWhatRecoveryRolledBack() throws Throwable {
        work(session, xid, XAResource.TMNOFLAGS, "a");

        callThroughOutage(
                BranchResponseDecoder.TEMPLATE_ID,
                () -> assertCode(XAException.XA_RBROLLBACK, () -> resource.prepare(xid)),
                () -> {
                    other.getXAResource().rollback(xid);
                    evict(xid);
                });

        assertEquals(List.of(), recover(session));
    }

    @Test
    void shouldNotCommitTheRestOfABranchWithAFailedPart() throws Exception {
        work(session, xid, XAResource.TMNOFLAGS, "a");
        XAResource failing = connection.createXASession().getXAResource();
        failing.start(xid, XAResource.TMJOIN);
        failing.end(xid, XAResource.TMFAIL);

        restartBroker();

        assertCode(XAException.XA_RBCOMMFAIL, () -> resource.prepare(xid));
    }

    /** XAER_NOTA is what lets a recovering transaction manager finish. */
    @Test
    void shouldLeaveNothingToDoForARetriedTwoPhaseCommit() throws Throwable {
        work(session, xid, XAResource.TMNOFLAGS, "a");
        resource.prepare(xid);

        callThroughOutage(
                BranchResponseDecoder.TEMPLATE_ID,
                () -> assertUnknown(XAException.XAER_NOTA, () -> resource.commit(xid, false)),
                () -> evict(xid));

        assertUnknown(XAException.XAER_NOTA, () -> other.getXAResource().commit(xid, false));
        assertEquals(List.of(), recover(other));
        assertEquals(List.of("a"), drain("out", 1));
    }

    @Test
    void shouldConfirmARollbackOnlyIfTheBranchCannotHaveCommitted() throws Exception {
        Xid unprepared = newXid();
        work(session, unprepared, XAResource.TMNOFLAGS, "never");
        other.getXAResource().rollback(unprepared);
        evict(unprepared);
        work(session, xid, XAResource.TMNOFLAGS, "a");
        resource.prepare(xid);
        other.getXAResource().commit(xid, false);
        evict(xid);

        resource.rollback(unprepared);
        assertUnknown(XAException.XAER_NOTA, () -> resource.rollback(xid));
    }

    @Test
    void shouldReportAForgottenCheckedTransactionAsUnknown() throws Exception {
        try (CheckedTransactions transactions = CheckedTransactions.open(CheckSettings.of(uri(), "shop"), null)) {
            CheckedTransaction first = transactions.prepare("1", sending -> send(sending, "out", "a"));
            Xid branch = recover(other).getFirst();
            other.getXAResource().rollback(branch);
            evict(branch);

            assertEquals(
                    UNKNOWN, assertThrows(JMSException.class, first::commit).getErrorCode());
            assertEquals(
                    UNKNOWN, assertThrows(JMSException.class, first::rollBack).getErrorCode());
        }
    }

    @Test
    void shouldEndTheCheckOfAForgottenTransaction() throws Exception {
        CheckSettings settings = CheckSettings.of(uri(), "shop").askingAfter(0);
        CountDownLatch asked = new CountDownLatch(1);
        CountDownLatch evicted = new CountDownLatch(1);
        try (EponaAdmin admin = EponaAdmin.connect(uri());
                CheckedTransactions transactions = CheckedTransactions.open(settings, _ -> {
                    asked.countDown();
                    assertTrue(evicted.await(TIMEOUT_MS, TimeUnit.MILLISECONDS));
                    return Outcome.COMMITTED;
                })) {
            CheckedTransaction transaction = transactions.prepare("1", sending -> send(sending, "out", "a"));
            Xid branch = recover(other).getFirst();
            assertTrue(asked.await(TIMEOUT_MS, TimeUnit.MILLISECONDS));
            transaction.commit();
            evict(branch);

            evicted.countDown();

            long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
            while (admin.queue("CHECK.shop").messages() > 0) {
                assertTrue(System.nanoTime() - deadlineNs < 0, "check request is not consumed");
            }
        }
        assertEquals(List.of("a"), drain("out", 1));
    }
}
