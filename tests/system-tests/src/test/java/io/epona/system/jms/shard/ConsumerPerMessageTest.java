package io.epona.system.jms.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.admin.MoveOptions;
import io.epona.jms.destination.EponaQueue;
import io.epona.testing.Extended;
import jakarta.jms.Connection;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Each message gets a new session and consumer, as with {@code JmsTemplate.receive}. */
class ConsumerPerMessageTest extends ShardedJmsTest {
    private static final Queue ORDERS = new EponaQueue("orders");
    private static final int MESSAGES_PER_GROUP = 30;
    private static final int RECEIVE_COUNT = 90;
    /** A fair choice gives a shard fewer in one trial of about a hundred million. */
    private static final int MIN_SHARE = 6;

    @Test
    void shouldServeEveryShardAndKeepEachGroupInOrder() throws Exception {
        checkShares(1_000);
    }

    @Test
    @Extended
    void shouldServeEveryShardWithoutPrefetch() throws Exception {
        checkShares(0);
    }

    private void checkShares(int prefetch) throws Exception {
        admin.shards().add(uri(2), MoveOptions.DEFAULT);
        place("queue://orders", 0, 1, 2);
        Connection connection = connect(uri(0) + "?prefetchMessages=" + prefetch);
        Session sender = connection.createSession(Session.SESSION_TRANSACTED);
        for (int i = 0; i < MESSAGES_PER_GROUP; i++) {
            for (int group = 0; group < GROUPS; group++) {
                send(sender, ORDERS, "g" + group, group + ":" + i);
            }
        }
        sender.commit();
        List<Long> before = backlogs();

        Map<String, Integer> counts = new HashMap<>();
        for (int i = 0; i < RECEIVE_COUNT; i++) {
            try (Session session = connection.createSession(Session.SESSION_TRANSACTED)) {
                String[] groupAndNumber =
                        receive(session.createConsumer(ORDERS), 1).getFirst().split(":");
                assertEquals(counts.merge(groupAndNumber[0], 1, Integer::sum) - 1, Integer.parseInt(groupAndNumber[1]));
                session.commit();
            }
        }

        List<Long> after = backlogs();
        for (int shard = 0; shard < before.size(); shard++) {
            assertTrue(before.get(shard) - after.get(shard) >= MIN_SHARE, "before=" + before + " after=" + after);
        }
    }
}
