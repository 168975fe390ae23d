package io.epona.system.jms.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MoveOptions;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.HelloDecoder;
import io.epona.system.proxy.FrameProxy;
import io.epona.testing.Full;
import io.epona.testing.production.Login;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** A move beside a shard 0 that cannot record a cancel. */
@Full
class OlderFirstShardTest extends ShardedJmsTest {
    private static int withoutTasks(boolean isToBroker, int template, ByteBuffer frame) {
        if (template == HelloDecoder.TEMPLATE_ID) {
            int offset = Protocol.LENGTH_PREFIX + Protocol.HEADER_LENGTH + HelloDecoder.protocolVersionEncodingOffset();
            frame.put(offset, (byte) (Protocol.SHARD_TASK_VERSION - 1));
        }
        return frame.limit();
    }

    private static EponaAdmin adminAt(String uri) throws JMSException {
        return EponaAdmin.connect(uri, Login.OPERATOR.user(), Login.PASSWORD);
    }

    @Test
    void shouldBackOffFromATargetThatCannotTakeTheDuplicateIds() throws Exception {
        admin.setQueueProperties("orders", true, Map.of("duplicateIdKey", "JMSXGroupID", "duplicateWindow", "0"));
        try (EponaAdmin source = adminAt(uri(0) + "?shardRouting=0")) {
            source.setQueueProperties("orders", true, Map.of("duplicateWindow", "8"));
        }
        Session session = connect(uri(0)).createSession();
        send(session, session.createQueue("orders"), "a", "before");

        try (FrameProxy proxy = new FrameProxy(port(0))) {
            proxy.rule(OlderFirstShardTest::withoutTasks);
            try (EponaAdmin mover = adminAt(proxy.uri())) {
                Executable move = () -> mover.shards().move("queue://orders", List.of(1), false, MoveOptions.DEFAULT);
                assertFails(ErrorCode.ILLEGAL_STATE, "move has backed off", move);
            }
        }

        send(session, session.createQueue("orders"), "b", "after");
        assertEquals(List.of(2L, 0L), backlogs());
    }
}
