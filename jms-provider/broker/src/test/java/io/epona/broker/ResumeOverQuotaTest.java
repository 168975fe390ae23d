package io.epona.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.users.QuotaRules;
import io.epona.broker.users.Users;
import io.epona.buffer.NioBuffer;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.wire.DisconnectDecoder;
import io.epona.protocol.wire.MessageHeaderDecoder;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How far clients that say that they resume may exceed a quota. */
class ResumeOverQuotaTest {
    private static final long START_MS = TimeUnit.MINUTES.toMillis(5);

    private SingleThreadedCore core;

    private void start(String rule) throws Exception {
        Users users = Users.of(List.of(), true, null).withQuotas(QuotaRules.parse(List.of(rule), "quotas.txt"));
        core = new SingleThreadedCore(DestinationSettings.DEFAULT, UnaryOperator.identity(), users);
    }

    private static List<NioBuffer> resumeConsumer(SingleThreadedCore.Socket socket, int consumer) throws IOException {
        socket.client().resumeQueueConsumer(1, consumer, "queue" + consumer, 2, new long[0][]);
        return socket.take();
    }

    @Test
    void shouldAdmitTwiceTheConnections() throws Exception {
        start("* connections=2");
        core.pass(START_MS);

        for (int count = 1; count <= 5; count++) {
            assertEquals(count == 5, core.connect("", true).isClosed());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"consumers", "destinations"})
    void shouldMakeAClientWithMoreThanTwiceTheQuotaResumeAgain(String quota) throws Exception {
        start("* " + quota + "=1");
        core.pass(START_MS);
        SingleThreadedCore.Socket socket = core.connect("", true);
        resumeConsumer(socket, 1);
        resumeConsumer(socket, 2);
        assertFalse(socket.isClosed());

        List<NioBuffer> frames = resumeConsumer(socket, 3);

        DisconnectDecoder disconnect =
                new DisconnectDecoder().wrapAndApplyHeader(frames.getLast(), 0, new MessageHeaderDecoder());
        assertEquals(ErrorCode.TOO_MANY_CONNECTIONS, ErrorCode.of(disconnect.code()));
        String reason = disconnect.reason();
        assertTrue(reason.contains("quota=" + quota + " used=2 limit=1"), reason);
    }

    @Test
    void shouldAdmitAnyNumberAfterAStartAndLaterAsManyAsThereWere() throws Exception {
        start("* connections=1");
        for (int count = 0; count < 5; count++) {
            SingleThreadedCore.Socket socket = core.connect("", true);
            assertFalse(socket.isClosed());
            if (count == 4) {
                socket.client().disconnect(0);
                socket.take();
            }
        }
        core.pass(START_MS);

        assertFalse(core.connect("", true).isClosed());
        assertTrue(core.connect("", true).isClosed());
    }
}
