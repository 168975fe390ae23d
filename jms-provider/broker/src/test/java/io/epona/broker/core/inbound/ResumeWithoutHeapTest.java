package io.epona.broker.core.inbound;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.EponaBroker;
import io.epona.broker.WireClient;
import io.epona.broker.settings.Budgets;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.wire.DisconnectDecoder;
import io.epona.protocol.wire.ResponseDecoder;
import io.epona.protocol.wire.SendRejectedDecoder;
import io.epona.protocol.wire.SessionOpenedDecoder;
import io.epona.protocol.wire.WelcomeDecoder;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A client that resumes more sessions than the heap budget has room for. */
class ResumeWithoutHeapTest {
    private static final int BUDGET = 64 * 1024;

    private EponaBroker broker;
    private WireClient client;

    @BeforeEach
    void beginResume() throws Exception {
        broker = EponaBroker.builder()
                .inMemory()
                .port(0)
                .budgets(Budgets.ofProcess().withHeap(BUDGET))
                .start();
        client = new WireClient(broker.port());
        client.hello(1, true, "").read(WelcomeDecoder.TEMPLATE_ID);
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        broker.close();
    }

    @Test
    void shouldMakeTheClientResumeAgainInsteadOfLosingASession() throws IOException {
        WireClient.Frame frame = openSessionsUntilOneFails();

        assertEquals(DisconnectDecoder.TEMPLATE_ID, frame.template());
        DisconnectDecoder disconnect =
                new DisconnectDecoder().wrap(frame.buffer(), frame.body(), frame.blockLength(), frame.version());
        assertEquals(ErrorCode.TOO_MANY_CONNECTIONS, ErrorCode.of(disconnect.code()));
    }

    @Test
    void shouldRejectOnlyTheNewSessionOnceTheResumeIsComplete() throws IOException {
        client.resumeComplete();

        WireClient.Frame frame = openSessionsUntilOneFails();

        assertEquals(ResponseDecoder.TEMPLATE_ID, frame.template());
        ResponseDecoder response =
                new ResponseDecoder().wrap(frame.buffer(), frame.body(), frame.blockLength(), frame.version());
        assertEquals(ErrorCode.RESOURCES_EXHAUSTED, ErrorCode.of(response.code()));
    }

    private WireClient.Frame openSessionsUntilOneFails() throws IOException {
        for (int session = 1; ; session++) {
            WireClient.Frame frame = client.openSession(session, session).read();
            while (frame.template() == SendRejectedDecoder.TEMPLATE_ID) {
                // The warning that the next send may be rejected.
                frame = client.read();
            }
            if (frame.template() != SessionOpenedDecoder.TEMPLATE_ID) {
                return frame;
            }
        }
    }
}
