package io.epona.system.jms.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.jms.admin.Replay;
import io.epona.protocol.ErrorCode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** After a move, a reader of history gets all of its range, or is rejected. */
class ShardMoveHistoryTest extends ShardedJmsTest {
    private static final Map<String, String> RETAINED = Map.of("retentionMs", "86400000");
    private static final String GAP = "before the retained history";

    private final Instant past = Instant.parse("2025-01-01T00:00:00Z");
    private Session session;

    @BeforeEach
    void publish() throws JMSException {
        admin.setTopicProperties("prices", true, RETAINED);
        session = connect(uri(0)).createSession();
        sendToGroups(session, session.createTopic("prices"), "before");
    }

    /** Returns the message's timestamp. */
    private long sendToAudit() throws JMSException {
        Message message = session.createMessage();
        session.createProducer(session.createQueue("audit")).send(message);
        return message.getJMSTimestamp();
    }

    private MessageConsumer catchUp(Object from) throws JMSException {
        return session.createConsumer(session.createTopic("prices?from=" + from));
    }

    @Test
    void shouldReportTheHistoryOnAFormerShardAsAGap() throws Exception {
        admin.setQueueProperties("audit", true, RETAINED);
        session.createSharedDurableConsumer(session.createTopic("prices"), "reader")
                .close();
        place("topic://prices", 1);
        place("queue://audit", 1);
        stop(1);
        restart(1);
        // It waits until the session has reconnected.
        sendToAudit();

        assertFails(ErrorCode.ILLEGAL_STATE, GAP, () -> catchUp(past));
        assertFails(ErrorCode.ILLEGAL_STATE, GAP, () -> admin.seek("", "reader", past.toString()));
        assertFails(ErrorCode.ILLEGAL_STATE, GAP, () -> admin.replay(Replay.ofQueue("audit", past), _ -> {}));
        String error = assertThrows(
                        JMSException.class, () -> admin.replay(Replay.ofTopic("prices", past, "audit"), _ -> {}))
                .getMessage();

        Instant oldest = Instant.parse(error.replaceFirst(".* oldest=(\\S+).*", "$1"));
        await(() -> sendToAudit() > oldest.toEpochMilli() + 1, "the gap is in the past");
        send(session, session.createTopic("prices"), null, "after");
        assertEquals(1, admin.replay(Replay.ofTopic("prices", oldest, "audit"), _ -> {}));
        assertEquals(List.of("after"), receive(catchUp("start"), 1));
    }

    @Test
    void shouldKeepTheWholeHistoryUntilAShardLeavesTheRule() throws Exception {
        place("topic://prices", 0, 1);
        sendToGroups(session, session.createTopic("prices"), "after");
        try (MessageConsumer consumer = catchUp(past)) {
            List<String> texts = receive(consumer, 2 * GROUPS);
            assertEquals(GROUPS, Collections.frequency(texts, "before"));
        }

        place("topic://prices", 0);

        assertFails(ErrorCode.ILLEGAL_STATE, GAP, () -> catchUp(past));
    }
}
