package io.epona.broker.core.inbound;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.EponaBroker;
import io.epona.broker.WireClient;
import io.epona.broker.settings.Budgets;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.wire.DisconnectDecoder;
import io.epona.protocol.wire.WelcomeDecoder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** More sockets without a handshake than the broker guarantees room for. */
class PendingHandshakesTest {
    private static final int GUARANTEED = 1024;

    private final List<WireClient> sockets = new ArrayList<>();
    private EponaBroker broker;

    private void startWithIdleSockets(long heapBudget) throws Exception {
        broker = EponaBroker.builder()
                .inMemory()
                .port(0)
                .budgets(Budgets.ofProcess().withHeap(heapBudget))
                .start();
        for (int i = 0; i < GUARANTEED; i++) {
            connect();
        }
    }

    private WireClient connect() throws IOException {
        WireClient client = new WireClient(broker.port());
        sockets.add(client);
        return client;
    }

    @AfterEach
    void stop() throws IOException {
        broker.close();
        for (WireClient socket : sockets) {
            socket.close();
        }
    }

    @Test
    void shouldKeepTheOldestHandshakeWhileTheHeapBudgetHasRoom() throws Exception {
        startWithIdleSockets(64 * 1024 * 1024);

        connect().hello(1, false, "").read(WelcomeDecoder.TEMPLATE_ID);

        sockets.getFirst().hello(2, false, "").read(WelcomeDecoder.TEMPLATE_ID);
    }

    @Test
    void shouldCloseOnlyTheOldestHandshakeForANewClientOtherwise() throws Exception {
        startWithIdleSockets(4 * 1024 * 1024);

        connect().hello(1, false, "").read(WelcomeDecoder.TEMPLATE_ID);

        WireClient.Frame frame = sockets.get(0).read(DisconnectDecoder.TEMPLATE_ID);
        DisconnectDecoder disconnect =
                new DisconnectDecoder().wrap(frame.buffer(), frame.body(), frame.blockLength(), frame.version());
        assertEquals(ErrorCode.TOO_MANY_CONNECTIONS, ErrorCode.of(disconnect.code()));
        sockets.get(1).hello(2, false, "").read(WelcomeDecoder.TEMPLATE_ID);
    }
}
