package io.epona.system.jms.limits;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.Replay;
import io.epona.protocol.BranchXid;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import javax.transaction.xa.XAResource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A last-value queue has only the newest value of a key ready, however messages come and come back. */
class LastValueRulesTest extends BacklogScenario {
    private Queue prices;

    @BeforeEach
    void createQueue() throws JMSException {
        prices = queue("prices", "lastValueKey=key");
    }

    /** A session that has received "a1" and closed its consumer. */
    private Session holdFirstValue() throws JMSException {
        Session holder = connection.createSession(Session.SESSION_TRANSACTED);
        send(prices, "a1");
        try (MessageConsumer consumer = holder.createConsumer(prices)) {
            assertEquals("a1", receive(consumer));
        }
        return holder;
    }

    private List<String> consumeAll() throws JMSException {
        try (MessageConsumer consumer = session.createConsumer(prices)) {
            List<String> texts = drain(consumer);
            session.commit();
            return texts;
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {0, HOUR_MS})
    void shouldNotRequeueAValueWhoseSuccessorWasConsumed(long redeliveryDelayMs) throws Exception {
        queue("prices", "redeliveryDelayMs=" + redeliveryDelayMs);
        Session holder = holdFirstValue();
        send(prices, "a2");
        assertEquals(List.of("a2"), consumeAll());

        holder.rollback();

        assertEquals(List.of(), consumeAll());
        assertEquals(Map.of(), depths());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotRecoverAValueThatWasReplacedInFlight(boolean isCommitted) throws Exception {
        Session holder = holdFirstValue();
        send(prices, "a2");
        assertEquals(List.of("a2"), consumeAll());

        restartBroker();
        if (isCommitted) {
            holder.commit();
        } else {
            holder.rollback();
        }

        assertEquals(Map.of(), depths());
    }

    @Test
    void shouldRememberAReplacementWhenTheSettingsChange() throws Exception {
        Session holder = holdFirstValue();
        send(prices, "a2");
        assertEquals(List.of("a2"), consumeAll());
        queue("prices", "lastValueKey=");

        holder.rollback();

        assertEquals(List.of(), consumeAll());
    }

    @Test
    void shouldRequeueTheNewestValueAndReplaceItWhileItWaits() throws Exception {
        queue("prices", "redeliveryDelayMs=" + HOUR_MS);
        holdFirstValue().rollback();
        assertEquals(List.of("a1"), browse("prices"));

        send(prices, "a2");

        assertEquals(List.of("a2"), browse("prices"));
    }

    @Test
    void shouldTreatADelayedValueAsNewestOnceItIsDue() throws Exception {
        send(prices, HOUR_MS, List.of("a-delayed"));
        send(prices, "a1");
        assertEquals(List.of("a1"), browse("prices"));

        admin.delayed("prices").reschedule("", null, EponaAdmin.NO_LIMIT, _ -> {});
        assertEquals(List.of("a-delayed"), browse("prices"));

        send(prices, "a2");
        assertEquals(List.of("a2"), consumeAll());
    }

    @Test
    void shouldUseDueTimesWhenAQueueGetsTheProperty() throws Exception {
        sendOvertaken(queue("plain"), "a-late", "a-early");
        awaitEquals(2, () -> browse("plain").size());

        queue("plain", "lastValueKey=key");

        awaitEquals(List.of("a-late"), () -> browse("plain"));
    }

    @Test
    void shouldGiveAWaitingConsumerOnlyTheLastValuesOfALargeTransaction() throws Exception {
        MessageConsumer consumer = connection.createSession().createConsumer(prices);
        assertNull(consumer.receiveNoWait());
        List<String> texts = new ArrayList<>(Collections.nCopies(3_000, "a" + "x".repeat(500) + "!"));
        texts.addAll(List.of("a-last", "b1"));

        send(prices, 0, texts);

        assertEquals("a-last", receive(consumer));
        assertEquals(List.of("b1"), drain(consumer));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReplaceAtTheCommitOfAPreparedBranchAndNotRequeueAtItsRollback(boolean isCommitted) throws Exception {
        send(prices, "a1");
        BranchXid xid = BranchXid.of(7, new byte[] {1}, new byte[0]);
        try (XAConnection xa = new EponaXAConnectionFactory(uri()).createXAConnection()) {
            xa.start();
            XASession branch = xa.createXASession();
            XAResource resource = branch.getXAResource();
            resource.start(xid, XAResource.TMNOFLAGS);
            try (MessageConsumer consumer = branch.createConsumer(prices)) {
                assertEquals("a1", receive(consumer));
            }
            branch.createProducer(prices).send(message(branch, "b-branch"));
            resource.end(xid, XAResource.TMSUCCESS);
            resource.prepare(xid);
            send(prices, "a2");
            assertEquals(List.of("a2"), consumeAll());
            send(prices, "b1");
            restart();

            if (isCommitted) {
                resource.commit(xid, false);
            } else {
                resource.rollback(xid);
            }
        }

        assertEquals(List.of(isCommitted ? "b-branch" : "b1"), consumeAll());
    }

    @Test
    void shouldReplaceBeforeItEvicts() throws Exception {
        queue("prices", "maxMessages=2", "atLimit=deadLetter");

        send(prices, "a1", "b1", "b2", "b3", "a2", "c1");

        awaitEquals(List.of("a2", "c1"), () -> browse("prices"));
        assertEquals(List.of("b3"), browse("DLQ.prices"));
    }

    @Test
    void shouldReplaceByMessagesThatAreMovedReplayedOrDeadLettered() throws Exception {
        send(prices, "a1", "b1", "c1");
        send(queue("moved"), "a2");
        Queue kept = queue("kept", "retentionMs=" + HOUR_MS);
        Instant from = Instant.ofEpochMilli(nowMs());
        send(kept, "b2");

        admin.move("moved", "prices", "", EponaAdmin.NO_LIMIT, _ -> {});
        admin.replay(Replay.ofQueue("kept", from).into("prices"), _ -> {});
        send(queue("small", "maxMessages=1", "atLimit=deadLetter", "deadLetterQueue=prices"), "c2", "x");

        awaitEquals(List.of("a2", "b2", "c2"), () -> browse("prices"));
    }
}
