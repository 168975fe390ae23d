package io.epona.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.protocol.ErrorCode;
import io.epona.protocol.wire.DisconnectDecoder;
import io.epona.protocol.wire.SendConfirmedDecoder;
import io.epona.protocol.wire.SendRejectedDecoder;
import io.epona.protocol.wire.SessionOpenedDecoder;
import io.epona.protocol.wire.WelcomeDecoder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a client hears about its sequences when sockets end, frames are late and the disk is slow. */
class OutcomeWireTest {
    private static final String NO_DESTINATION = "";
    private static final int FSYNC_ROUNDS = 20;

    private final SimulatedCore broker = new SimulatedCore(new Random(1));

    @BeforeEach
    void start() throws Exception {
        broker.start();
    }

    /** One socket of the test's only connection, which has one session. */
    private final class Link {
        private final SimulatedSocket socket = new SimulatedSocket(broker);
        private final WireClient client = socket.client();

        Link(boolean isResumed) throws IOException {
            socket.connect();
            client.hello(1, isResumed, "");
            carry();
        }

        Link open() throws IOException {
            client.openSession(1, 7);
            return carry();
        }

        Link send(long sequence, String queue) throws IOException {
            client.send(1, sequence, false, queue, "text");
            return carry();
        }

        /** Passes the client's frames to the broker, without an fsync. */
        Link carry() {
            while (socket.carry()) {
                // Each call carries one frame.
            }
            return this;
        }

        /** Lets the disk catch up, and describes the frames received since the last call. */
        List<String> responses() throws IOException {
            for (int i = 0; i < FSYNC_ROUNDS; i++) {
                broker.cycle();
                broker.sync();
            }
            List<String> responses = new ArrayList<>();
            while (socket.nextSentMs() >= 0) {
                describe(client.read(), responses);
            }
            return responses;
        }
    }

    private static void describe(WireClient.Frame frame, List<String> responses) {
        int body = frame.body();
        switch (frame.template()) {
            case WelcomeDecoder.TEMPLATE_ID -> responses.add("welcome");
            case DisconnectDecoder.TEMPLATE_ID ->
                responses.add("disconnect "
                        + new DisconnectDecoder()
                                .wrap(frame.buffer(), body, frame.blockLength(), frame.version())
                                .code());
            case SessionOpenedDecoder.TEMPLATE_ID ->
                responses.add("opened "
                        + new SessionOpenedDecoder()
                                .wrap(frame.buffer(), body, frame.blockLength(), frame.version())
                                .lastSequence());
            case SendConfirmedDecoder.TEMPLATE_ID ->
                responses.add("confirmed "
                        + new SendConfirmedDecoder()
                                .wrap(frame.buffer(), body, frame.blockLength(), frame.version())
                                .sequence());
            case SendRejectedDecoder.TEMPLATE_ID ->
                responses.add("rejected "
                        + new SendRejectedDecoder()
                                .wrap(frame.buffer(), body, frame.blockLength(), frame.version())
                                .sequence());
            default -> {
                // Credit does not affect outcomes.
            }
        }
    }

    private Link connect() throws IOException {
        Link link = new Link(false).open();
        assertEquals(List.of("welcome", "opened 0"), link.responses());
        return link;
    }

    @ParameterizedTest
    @ValueSource(ints = {1009, 1018, 1001, 1999})
    void shouldKeepOutcomesAfterADisconnectWithAnError(int code) throws IOException {
        Link first = connect().send(1, "orders");
        first.client.disconnect(code);
        first.carry();

        assertEquals(List.of("welcome", "opened 1"), new Link(true).open().responses());
    }

    @Test
    void shouldForgetOutcomesAfterAGracefulClose() throws IOException {
        Link first = connect().send(1, "orders");
        first.client.disconnect(0);
        first.carry();

        assertEquals(List.of("welcome", "opened 0"), new Link(true).open().responses());
    }

    @Test
    void shouldNotLetAConfirmationThatNeedsNoFsyncOvertakeARejection() throws IOException {
        Link link = connect().send(1, NO_DESTINATION);
        link.client.send(1, 2, false, WireClient.nonPersistentMessage("notes", "text"));

        assertEquals(List.of("rejected 1", "confirmed 2"), link.carry().responses());
    }

    @Test
    void shouldNotConfirmOnANewSocketBeforeListingTheRejectionsThatTheOldOneLost() throws IOException {
        Link first = connect().send(1, NO_DESTINATION);
        assertEquals(List.of("rejected 1"), first.responses());
        first.send(2, "orders").socket.breakOff();

        Link second = new Link(true);

        assertEquals(List.of("welcome"), second.responses());
        assertEquals(List.of("opened 2"), second.open().responses());
    }

    @Test
    void shouldNotRespondToTheOpenOfAnOldSocketOnANewOne() throws IOException {
        connect().send(1, "orders").socket.breakOff();
        new Link(true).open().socket.breakOff();

        assertEquals(List.of("welcome", "opened 1"), new Link(true).open().responses());
    }

    @Test
    void shouldRejectAFirstHelloThatArrivesLate() throws IOException {
        Link live = connect();

        assertEquals(List.of("disconnect " + ErrorCode.TAKEN_OVER.number()), new Link(false).responses());
        assertEquals(List.of("confirmed 1"), live.send(1, "orders").responses());
    }
}
