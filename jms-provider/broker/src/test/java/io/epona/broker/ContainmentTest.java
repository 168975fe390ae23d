package io.epona.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.broker.agent.BrokerLoop;
import io.epona.broker.agent.CoreSettings;
import io.epona.broker.agent.Peer;
import io.epona.broker.core.BrokerCore;
import io.epona.broker.session.PeerHandler;
import io.epona.broker.settings.Budgets;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.Limits;
import io.epona.broker.transport.BrokerTransport;
import io.epona.broker.users.Users;
import io.epona.buffer.NioBuffer;
import io.epona.journal.DurabilityListener;
import io.epona.journal.VolatileJournal;
import io.epona.protocol.Durability;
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
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import io.epona.protocol.wire.PurgeMessagesEncoder;
import io.epona.protocol.wire.ResponseDecoder;
import io.epona.testing.ExpectsBackgroundFailure;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.agrona.MutableDirectBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which exceptions fail one request and which stop the broker. Faults are planted in the socket and in the clock. */
class ContainmentTest implements BrokerLoop, Peer {
    private static final Runnable NO_FAULT = () -> {};
    private static final Runnable BUG = () -> {
        throw new IllegalStateException("planted");
    };

    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final NioBuffer out = NioBuffer.growable(1024);
    private final List<NioBuffer> responses = new ArrayList<>();
    private final WireClient client = new WireClient(() -> {}, new Frames(), InputStream.nullInputStream());
    private Runnable onNextWrite = NO_FAULT;
    private Runnable onNextTime = NO_FAULT;
    private BrokerCore core;
    private PeerHandler handler;
    private boolean isClosed;

    @BeforeEach
    void start() throws Exception {
        CoreSettings settings = new CoreSettings(
                Limits.defaults(),
                CoreSettings.DEFAULT_GRACE_MS,
                false,
                Durability.MEMORY,
                DestinationSettings.DEFAULT,
                Users.none(),
                CoreSettings.Transactions.DEFAULT);
        DurabilityListener listener = new DurabilityListener() {
            @Override
            public void onDurable(long position) {
                // The test runs the cycles.
            }

            @Override
            public void onFailed(Throwable cause) {
                throw new AssertionError(cause);
            }
        };
        core = new BrokerCore(settings, recovery -> new VolatileJournal(listener), this, this::time);
        core.start();
        handler = core.accept(this);
        client.hello(1, false, "")
                .openSession(1, 7)
                .send(1, 1, false, "q", "kept")
                .publish(1, 2, "t", "");
        settle();
        responses.clear();
    }

    @ParameterizedTest
    @ValueSource(strings = {"report", "destinations", "subscriptions", "branches", "browse"})
    @ExpectsBackgroundFailure("planted")
    void shouldFailAReadOnlyRequestAndNothingElse(String kind) throws IOException {
        onNextWrite = BUG;

        request(kind);
        settle();

        assertContained();
    }

    @Test
    @ExpectsBackgroundFailure("planted")
    void shouldFailAPurgeThatHasRemovedNothingYet() throws IOException {
        request("purge");
        core.endCycle();
        onNextTime = BUG;

        settle();

        assertContained();
    }

    @Test
    void shouldStopOnAnErrorEvenInAReadOnlyRequest() {
        onNextWrite = () -> {
            throw new StackOverflowError("planted");
        };

        assertThrows(StackOverflowError.class, () -> request("report"));
    }

    @Test
    void shouldNotMistakeABoundsErrorInAChangeForATruncatedFrame() {
        onNextTime = () -> new NioBuffer().getInt(0);

        assertThrows(IndexOutOfBoundsException.class, () -> client.send(1, 3, false, "q", "half applied"));
    }

    @Test
    void shouldDisconnectAClientWhoseFrameClaimsAHugeBody() {
        NioBuffer frame = NioBuffer.allocate(128);
        CreateScheduleEncoder create = new CreateScheduleEncoder().wrapAndApplyHeader(frame, 0, header);
        create.request(1).kind(DestinationKind.QUEUE).propertiesCount(0);
        create.name("n").cron("* * * * *").zone("UTC").destination("q");
        frame.putInt(create.limit(), Integer.MAX_VALUE);

        handler.onFrame(frame, 0, frame.capacity());

        assertEquals(
                ErrorCode.MALFORMED_FRAME.number(),
                new DisconnectDecoder()
                        .wrapAndApplyHeader(responses.get(0), 0, new MessageHeaderDecoder())
                        .code());
    }

    @Test
    void shouldReportAnErrorOnTheEventLoopAsTheBrokersFailure() throws Exception {
        CompletableFuture<Throwable> failure = new CompletableFuture<>();
        BrokerTransport transport = new BrokerTransport(Budgets.UNLIMITED, false, failure::complete);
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
        assertEquals(List.of(ResponseDecoder.TEMPLATE_ID), templates());
        ResponseDecoder response =
                new ResponseDecoder().wrapAndApplyHeader(responses.get(0), 0, new MessageHeaderDecoder());
        assertEquals(ErrorCode.INTERNAL_ERROR.number(), response.code());
        assertEquals(1, core.failedRequestCount());
        assertFalse(isClosed);
        responses.clear();
        request("browse");
        settle();
        assertEquals(BrowsedDecoder.TEMPLATE_ID, templates().get(0));
    }

    private List<Integer> templates() {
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
                client.browse(1, 9, 0, 0, "q");
                return;
            }
        }
        handler.onFrame(frame, 0, frame.capacity());
    }

    private void settle() {
        do {
            while (!tasks.isEmpty()) {
                tasks.remove().run();
            }
            core.endCycle();
        } while (!tasks.isEmpty());
    }

    private long time() {
        Runnable fault = onNextTime;
        onNextTime = NO_FAULT;
        fault.run();
        return 1;
    }

    /** Hands each frame of the client to the core. */
    private final class Frames extends ByteArrayOutputStream {
        @Override
        public void write(byte[] bytes) {
            NioBuffer frame = new NioBuffer();
            frame.wrap(bytes, Protocol.LENGTH_PREFIX, bytes.length - Protocol.LENGTH_PREFIX);
            handler.onFrame(frame, 0, frame.capacity());
        }
    }

    @Override
    public Timer schedule(long delayMs, Runnable task) {
        if (delayMs == 0) {
            tasks.add(task);
        }
        return () -> tasks.remove(task);
    }

    @Override
    public void requestCycle() {
        // The test runs the cycles.
    }

    @Override
    public MutableDirectBuffer begin(int maxLength) {
        Runnable fault = onNextWrite;
        onNextWrite = NO_FAULT;
        fault.run();
        return out;
    }

    @Override
    public int offset() {
        return 0;
    }

    @Override
    public void end(int length) {
        NioBuffer frame = NioBuffer.allocate(length);
        frame.putBytes(0, out, 0, length);
        responses.add(frame);
    }

    @Override
    public boolean isWritable() {
        return true;
    }

    @Override
    public void admit() {
        // Frames of any length come in.
    }

    @Override
    public void close() {
        isClosed = true;
    }

    @Override
    public long lastReadNs() {
        return 0;
    }

    @Override
    public String remoteAddress() {
        return "test";
    }
}
