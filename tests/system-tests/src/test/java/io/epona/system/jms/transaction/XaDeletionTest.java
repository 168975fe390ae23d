package io.epona.system.jms.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.effects.BranchCompletedDecoder;
import io.epona.broker.effects.MessageAddedDecoder;
import io.epona.broker.settings.Limits;
import io.epona.jms.admin.EponaAdmin;
import io.epona.journal.JournalDamagedRange;
import io.epona.journal.JournalRecordView;
import io.epona.journal.JournalVisitor;
import io.epona.journal.ReadOnlyJournalInspector;
import jakarta.jms.IllegalStateException;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.util.ArrayList;
import java.util.List;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.Test;

/** Queues that are deleted while branches are on their way to them. */
class XaDeletionTest extends XaTest {
    private static final int TRANSACTION_LIMIT = 4096;

    @Override
    protected BrokerBuilder store(BrokerBuilder builder) {
        return super.store(builder).limits(Limits.defaults().withTransaction(TRANSACTION_LIMIT));
    }

    /** A branch that sends a text to each of some queues, and has ended. */
    private static Xid sendTo(XASession session, String text, String... queues) throws Exception {
        Xid xid = newXid();
        session.getXAResource().start(xid, XAResource.TMNOFLAGS);
        for (String queue : queues) {
            send(session, queue, text);
        }
        session.getXAResource().end(xid, XAResource.TMSUCCESS);
        return xid;
    }

    private void assertInUse(String queue) throws Exception {
        try (EponaAdmin admin = EponaAdmin.connect(uri())) {
            IllegalStateException e = assertThrows(IllegalStateException.class, () -> admin.deleteQueue(queue, false));
            assertEquals("EPONA-2005", e.getErrorCode());
        }
    }

    private void delete(String queue) throws Exception {
        try (EponaAdmin admin = EponaAdmin.connect(uri())) {
            admin.deleteQueue(queue, true);
        }
    }

    @Test
    void shouldKeepAQueueThatAPreparedBranchSendsTo() throws Exception {
        String large = "x".repeat(2 * TRANSACTION_LIMIT);
        List<Xid> xids;
        try (XAConnection connection = connectXa()) {
            XASession session = connection.createXASession();
            xids = List.of(sendTo(session, "a", "small"), sendTo(session, large, "large"));
            for (Xid xid : xids) {
                session.getXAResource().prepare(xid);
            }
        }
        assertInUse("small");
        assertInUse("large");
        restartBroker();
        assertInUse("small");
        assertInUse("large");

        try (XAConnection connection = connectXa()) {
            XAResource resource = connection.createXASession().getXAResource();
            for (Xid xid : xids) {
                resource.commit(xid, false);
            }
        }

        assertEquals(List.of("a"), drain("small", 1));
        assertEquals(List.of(large), drain("large", 1));
        try (EponaAdmin admin = EponaAdmin.connect(uri())) {
            admin.deleteQueue("small", false);
            admin.deleteQueue("large", false);
        }
    }

    @Test
    void shouldRollBackABranchWhoseDestinationIsGoneBeforeItIsPrepared() throws Exception {
        try (XAConnection connection = connectXa()) {
            XASession session = connection.createXASession();
            Xid prepared = sendTo(session, "a", "kept", "gone");
            Xid committed = sendTo(session, "b", "kept", "gone");
            delete("gone");

            assertCode(XAException.XA_RBROLLBACK, () -> session.getXAResource().prepare(prepared));
            assertCode(XAException.XA_RBROLLBACK, () -> session.getXAResource().commit(committed, true));

            assertEquals(List.of(), browse(session, "kept"));
        }
    }

    /** Otherwise a crash in between would leave part of the commit applied and the branch still prepared. */
    @Test
    void shouldCommitInOneGroupEvenIfADestinationIsRecreated() throws Exception {
        try (XAConnection connection = connectXa()) {
            XASession session = connection.createXASession();
            Xid xid = sendTo(session, "a", "kept", "gone");
            session.getXAResource().prepare(xid);
            delete("gone");
            session.getXAResource().commit(xid, false);
            assertEquals(List.of("a"), browse(session, "kept"));
            assertEquals(List.of("a"), browse(session, "gone"));
        }
        stopBroker();

        List<Integer> commit = groups().stream()
                .filter(group -> group.contains(BranchCompletedDecoder.TEMPLATE_ID))
                .findFirst()
                .orElseThrow();

        assertEquals(
                List.of(
                        MessageAddedDecoder.TEMPLATE_ID,
                        MessageAddedDecoder.TEMPLATE_ID,
                        BranchCompletedDecoder.TEMPLATE_ID),
                commit);
        startBroker();
    }

    /** The types of the records in the journal, by group. */
    private List<List<Integer>> groups() throws Exception {
        List<List<Integer>> groups = new ArrayList<>(List.of(new ArrayList<>()));
        ReadOnlyJournalInspector.open(directory.resolve("journal")).read(new JournalVisitor() {
            @Override
            public void onRecord(JournalRecordView view) {
                groups.getLast().add(view.type());
                if (view.endsGroup()) {
                    groups.add(new ArrayList<>());
                }
            }

            @Override
            public void onBatch(JournalRecordView view, long syncedPosition) {
                // Lies between groups.
            }

            @Override
            public void onDamage(JournalDamagedRange damage) {
                throw new AssertionError(damage.toString());
            }

            @Override
            public void onLost(JournalRecordView view, boolean isIntact) {
                throw new AssertionError("lost: position=" + view.position());
            }
        });
        return groups;
    }
}
