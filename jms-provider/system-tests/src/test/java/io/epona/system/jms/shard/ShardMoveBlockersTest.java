package io.epona.system.jms.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MoveOptions;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.wire.HelloDecoder;
import io.epona.system.proxy.FrameProxy;
import io.epona.testing.production.Login;
import jakarta.jms.JMSException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A move waits only for the connections and transactions that it concerns. */
class ShardMoveBlockersTest extends ShardedJmsTest {
    private void move(String destinations, int shard, MoveOptions options) throws JMSException {
        admin.shards().move(destinations, List.of(shard), false, options);
    }

    @Test
    void shouldWaitForAnApplicationThatCannotReachAShardButNotForAnAdministrator() throws Exception {
        try (FrameProxy proxy = new FrameProxy(port(2))) {
            admin.shards().add(proxy.uri(), BOUNDED);
            proxy.rule((isToBroker, template, frame) -> template == HelloDecoder.TEMPLATE_ID ? 0 : frame.limit());
            String uri = uri(0) + "?connectionsPerSocket=1&connectTimeoutMs=" + TIMEOUT_MS;
            try (EponaAdmin console = EponaAdmin.connect(uri, Login.OPERATOR.user(), Login.PASSWORD)) {
                move("queue://orders", 1, BOUNDED);

                assertFalse(console.shards().isReachable(2));
                assertEquals(List.of(1), admin.shards().status().rules().get(0).shards());
            }

            connect(uri);
            assertFails(ErrorCode.ILLEGAL_STATE, "have not reached", () -> move("queue://orders", 2, IMPATIENT));
        }
    }
}
