package io.epona.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.broker.core.transport.BrokerTransport;
import io.epona.broker.settings.Budgets;
import io.epona.buffer.NioBuffer;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.BrowsedDecoder;
import io.epona.protocol.wire.CreateScheduleEncoder;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.DisconnectDecoder;
import io.epona.protocol.wire.InspectEncoder;
import io.epona.protocol.wire.ListBranchesEncoder;
import io.epona.protocol.wire.ListDestinationsEncoder;
import io.epona.protocol.wire.ListSubscriptionsEncoder;
import io.epona.protocol.wire.MessageEncoder;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import io.epona.protocol.wire.PurgeMessagesEncoder;
import io.epona.protocol.wire.ResponseDecoder;
import io.epona.testing.ExpectsBackgroundFailure;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which exceptions fail one request and which stop the broker. Faults are planted in the socket and in the clock. */
class ContainmentTest {
    private static final Runnable BUG = () -> {
        throw new IllegalStateException("planted");
    };

    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private SingleThreadedCore broker;
    private SingleThreadedCore.Socket socket;

    @BeforeEach
    void start() throws Exception {
        broker = new SingleThreadedCore();
        socket = broker.connect("");
        socket.client().send(1, 1, false, "q", "kept").publish(1, 2, "t", "");
        socket.take();
    }

    @ParameterizedTest
    @ValueSource(strings = {"report", "destinations", "subscriptions", "branches", "browse"})
    @ExpectsBackgroundFailure("planted")
    void shouldFailOnlyTheReadOnlyRequest(String kind) throws IOException {
        socket.onNextWrite(BUG);

        request(kind);

        assertContained();
    }

    @Test
    @ExpectsBackgroundFailure("planted")
    void shouldFailAPurgeThatHasRemovedNothingYet() throws IOException {
        // The search reads the clock only for a message that can expire.
        byte[] expiring = WireClient.message("q", "expiring");
        NioBuffer content = new NioBuffer();
        content.wrap(expiring);
        new MessageEncoder().wrap(content, Protocol.HEADER_LENGTH).expirationMs(60_000);
        socket.client().send(1, 3, false, expiring);
        socket.take();
        request("purge");
        broker.core().endCycle();
        broker.onNextTime(BUG);

        assertContained();
    }

    @Test
    void shouldStopOnAnErrorEvenInAReadOnlyRequest() {
        socket.onNextWrite(() -> {
            throw new StackOverflowError("planted");
        });

        assertThrows(StackOverflowError.class, () -> request("report"));
    }

    @Test
    void shouldNotMistakeABoundsErrorInAStateChangeForATruncatedFrame() {
        broker.onNextTime(() -> new NioBuffer().getInt(0));

        assertThrows(IndexOutOfBoundsException.class, () -> socket.client().send(1, 3, false, "q", "half applied"));
    }

    @Test
    void shouldDisconnectAClientWhoseFrameClaimsAHugeBody() {
        NioBuffer frame = NioBuffer.allocate(128);
        CreateScheduleEncoder create = new CreateScheduleEncoder().wrapAndApplyHeader(frame, 0, header);
        create.request(1).kind(DestinationKind.QUEUE).propertiesCount(0);
        create.name("n").cron("* * * * *").zone("UTC").destination("q");
        frame.putInt(create.limit(), Integer.MAX_VALUE);

        socket.send(frame);

        assertEquals(
                ErrorCode.MALFORMED_FRAME.number(),
                new DisconnectDecoder()
                        .wrapAndApplyHeader(socket.take().getFirst(), 0, new MessageHeaderDecoder())
                        .code());
    }

    @Test
    void shouldReportAnErrorOnTheEventLoopAsTheBrokersFailure() throws Exception {
        CompletableFuture<Throwable> failure = new CompletableFuture<>();
        BrokerTransport transport = new BrokerTransport(Budgets.UNLIMITED, false, 0, failure::complete);
        Error planted = new OutOfMemoryError("planted");
        try {
            transport.schedule(0, () -> {
                throw planted;
            });

            assertSame(planted, failure.get(10, TimeUnit.SECONDS));
        } finally {
            transport.stop(ErrorCode.BROKER_CLOSING, "");
        }
    }

    private void assertContained() throws IOException {
        List<NioBuffer> responses = socket.take();
        assertEquals(List.of(ResponseDecoder.TEMPLATE_ID), templates(responses));
        ResponseDecoder response =
                new ResponseDecoder().wrapAndApplyHeader(responses.getFirst(), 0, new MessageHeaderDecoder());
        assertEquals(ErrorCode.INTERNAL_ERROR.number(), response.code());
        assertEquals(1, broker.core().failedRequestCount());
        assertFalse(socket.isClosed());
        request("browse");
        assertEquals(BrowsedDecoder.TEMPLATE_ID, templates(socket.take()).getFirst());
    }

    private static List<Integer> templates(List<NioBuffer> responses) {
        return responses.stream()
                .map(frame -> new MessageHeaderDecoder().wrap(frame, 0).templateId())
                .toList();
    }

    /** Fields that are left out are 0 or empty. */
    private void request(String kind) throws IOException {
        NioBuffer frame = NioBuffer.allocate(128);
        switch (kind) {
            case "report" ->
                new InspectEncoder().wrapAndApplyHeader(frame, 0, header).report("status");
            case "destinations" -> new ListDestinationsEncoder().wrapAndApplyHeader(frame, 0, header);
            case "subscriptions" ->
                new ListSubscriptionsEncoder()
                        .wrapAndApplyHeader(frame, 0, header)
                        .topic("t");
            case "branches" ->
                new ListBranchesEncoder().wrapAndApplyHeader(frame, 0, header).session(1);
            case "purge" ->
                new PurgeMessagesEncoder()
                        .wrapAndApplyHeader(frame, 0, header)
                        .maxMessages(9)
                        .priority((short) 9)
                        .queue("q");
            default -> {
                socket.client().browse(1, 9, 0, 0, "q");
                return;
            }
        }
        socket.send(frame);
    }
}
