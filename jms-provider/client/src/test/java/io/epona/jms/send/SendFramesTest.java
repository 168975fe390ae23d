package io.epona.jms.send;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.buffer.NioBuffer;
import io.epona.jms.Await;
import io.epona.jms.destination.EponaQueue;
import io.epona.jms.message.EponaTextMessage;
import io.epona.jms.message.JmsMessageEncoder;
import io.epona.jms.session.ClientPlatform;
import io.epona.jms.session.EncodedMessageSlice;
import io.epona.jms.session.ErrorCodeAndText;
import io.epona.jms.session.FrameWriter;
import io.epona.jms.session.LinkState;
import io.epona.jms.session.NeverSilent;
import io.epona.jms.session.SessionLink;
import io.epona.jms.session.SessionLock;
import io.epona.protocol.EponaUri;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.MessageBatch;
import io.epona.protocol.Protocol;
import io.epona.protocol.loop.ClientEventLoop;
import io.epona.protocol.loop.EventLoops;
import io.epona.protocol.loop.FailureScope;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The frames that a session's sends and resends make. The event loop flushes only when the test lets it. */
class SendFramesTest {
    private static final ErrorCodeAndText REFUSAL = new ErrorCodeAndText(ErrorCode.RESOURCES_EXHAUSTED, "no room");
    private static final long CREDIT = 1L << 40;

    private final ClientEventLoop loop = EventLoops.newClientLoop("test-sends");
    private final FailureScope scope = loop.failures().newScope();
    private final FrameWriter writer = new FrameWriter(loop, scope);
    private final SessionLock lock = new SessionLock(loop, scope, ClientPlatform.SYSTEM);
    private final SessionLink link = new SessionLink(lock, 0, new NeverSilent());
    private final SendFlowControlWindow sends = new SendFlowControlWindow(
            1, EponaUri.parse("epona://localhost?transactionReplayBytes=100000"), writer, link);
    private final RecordingLink socket = new RecordingLink();
    private CompletableFuture<Void> pause;

    /** Must run on the test's own thread, which then holds the session lock. */
    private void open() {
        pauseLoop();
        lock.lock();
        connect(true, CREDIT);
        // A frame also ends with its chunk of the resend buffer, which has its full size only after some traffic.
        sends.log().addTransacted(message("x".repeat(60_000)));
        sends.log().dropTransaction();
    }

    @AfterEach
    void stop() {
        pause.complete(null);
        loop.shutdownGracefully(0, Await.DEADLINE_MS, TimeUnit.MILLISECONDS).awaitUninterruptibly();
    }

    /** Returns once the loop has run its earlier tasks. */
    private void pauseLoop() {
        CompletableFuture<Void> next = new CompletableFuture<>();
        CompletableFuture<Void> isPaused = new CompletableFuture<>();
        pause = next;
        loop.execute(() -> {
            isPaused.complete(null);
            next.join();
        });
        isPaused.orTimeout(Await.DEADLINE_MS, TimeUnit.MILLISECONDS).join();
    }

    private void connect(boolean acceptsCompression, long credit) {
        writer.attach(socket, Protocol.VERSION, acceptsCompression, Protocol.MAX_MESSAGE_LENGTH);
        link.moveTo(LinkState.OPENING);
        sends.addCredit(credit);
        sends.prepareReplay();
        link.moveTo(LinkState.REPLAYING);
        if (sends.replay()) {
            link.moveTo(LinkState.UP);
        }
    }

    private void disconnect() {
        writer.detach();
        link.moveTo(LinkState.DOWN);
        sends.onLost();
    }

    private List<RecordingLink.Frame> flush() {
        writer.flushDeferred();
        pause.complete(null);
        pauseLoop();
        return socket.take();
    }

    /** Flushes, and returns the sequences in each frame. */
    private String flushSequences() {
        return flush().stream()
                .map(frame ->
                        frame.sends().stream().map(RecordingLink.Sent::sequence).toList())
                .toList()
                .toString();
    }

    private static EncodedMessageSlice message(String queue, String text, int deliveryMode) {
        try {
            EponaTextMessage message = new EponaTextMessage();
            message.setText(text);
            message.setJMSDestination(new EponaQueue(queue));
            message.setJMSDeliveryMode(deliveryMode);
            NioBuffer buffer = NioBuffer.growable(256);
            int length = new JmsMessageEncoder().encode(message, buffer, 0);
            return new EncodedMessageSlice(Arrays.copyOf(buffer.byteArray(), length), 0, length);
        } catch (JMSException e) {
            throw new AssertionError(e);
        }
    }

    private static EncodedMessageSlice message(String text) {
        return message("orders", text, DeliveryMode.PERSISTENT);
    }

    private List<EncodedMessageSlice> send(int count) {
        List<EncodedMessageSlice> sent = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            sent.add(message("m" + sends.log().nextSequence()));
            sends.sendConfirmed(sent.get(i), false);
        }
        return sent;
    }

    private static void assertMessages(List<EncodedMessageSlice> expected, List<RecordingLink.Frame> frames) {
        List<RecordingLink.Sent> actual =
                frames.stream().flatMap(frame -> frame.sends().stream()).toList();
        assertEquals(expected.size(), actual.size());
        for (int i = 0; i < actual.size(); i++) {
            assertArrayEquals(expected.get(i).array(), actual.get(i).message(), "index=" + i);
            assertTrue(actual.get(i).isIntact(), "index=" + i);
        }
        frames.forEach(frame -> assertTrue(frame.sends().size() <= 1 || frame.length() <= MessageBatch.MAX_LENGTH));
    }

    @Test
    void shouldEndAFrameAtAFlushAnotherDestinationOrAnotherFrame() {
        open();
        send(2);
        sends.sendConfirmed(message("ordert", "x", DeliveryMode.PERSISTENT), false);
        send(2);
        writer.expired(1, 1);
        send(1);
        sends.sendUnconfirmed(message("x"));
        sends.sendUnconfirmed(message("x"));
        send(1);
        assertEquals("[[1, 2], [3], [4, 5], [], [6], [0, 0], [7]]", flushSequences());

        send(2);

        assertEquals("[[8, 9]]", flushSequences());
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 1})
    void shouldFillAFrameUpToItsLimit(int excess) {
        open();
        EncodedMessageSlice first = message("x");
        sends.sendUnconfirmed(first);
        int room = MessageBatch.MAX_LENGTH - flush().get(0).length() - MessageBatch.ENTRY_HEADER_LENGTH;
        EncodedMessageSlice second = message("x".repeat(1 + room - first.length() + excess));

        sends.sendConfirmed(first, false);
        sends.sendConfirmed(second, false);

        assertEquals(excess > 0 ? "[[1], [2]]" : "[[1, 2]]", flushSequences());
    }

    @Test
    void shouldResendOnlyTheUnsettledMessagesOfAFrame() {
        open();
        List<EncodedMessageSlice> sent = send(6);
        assertEquals("[[1, 2, 3, 4, 5, 6]]", flushSequences());
        sends.log().confirmTo(2);
        sends.reject(5, REFUSAL);
        assertFalse(sends.log().isSettled(3));

        for (int attempt = 0; attempt < 2; attempt++) {
            disconnect();
            connect(true, CREDIT);
            List<RecordingLink.Frame> resent = flush();
            assertEquals(2, resent.size());
            assertMessages(List.of(sent.get(2), sent.get(3), sent.get(5)), resent);
        }

        sends.log().confirmTo(6);
        assertEquals(REFUSAL, sends.log().takeRejection(5));
        assertTrue(sends.log().isEmpty());
    }

    @Test
    void shouldResendAFrameThatWasStillOpenWithinTheCreditAndBeforeNewSends() {
        open();
        int length = send(4).get(0).length();
        disconnect();
        send(1);

        connect(true, length + 1);
        send(1);
        assertEquals("[[1, 2]]", flushSequences());
        sends.addCredit(CREDIT);

        assertTrue(sends.replay());
        assertEquals("[[3, 4, 5, 6]]", flushSequences());
    }

    @Test
    void shouldResendUncompressedMessagesToABrokerThatAcceptsNoCompression() {
        open();
        List<EncodedMessageSlice> sent = send(2);
        sent.add(message("x".repeat(5_000)));
        sends.sendConfirmed(sent.get(2).compressed(), false);
        assertEquals("[[1, 2, 3]]", flushSequences());
        disconnect();

        connect(false, CREDIT);
        sent.addAll(send(2));

        assertMessages(sent, flush());
    }

    @Test
    void shouldNotAppendAMessageThatTheLinkDoesNotAcceptAsItIs() {
        open();
        writer.attach(socket, Protocol.VERSION, false, 2_000);
        List<EncodedMessageSlice> sent = send(1);
        sent.add(message("x".repeat(1_500)));
        sends.sendConfirmed(sent.get(1).compressed(), false);
        assertMessages(sent, flush());

        send(1);
        sends.sendConfirmed(message("x".repeat(2_000)), false);

        List<RecordingLink.Frame> frames = flush();
        assertEquals(2, frames.size());
        assertTrue(frames.get(1).length() < 2_000, "the message is replaced by a placeholder");
    }

    @Test
    void shouldGiveUpOnlyTheNonPersistentMessagesOfAFrameAfterARestart() {
        open();
        send(1);
        sends.sendConfirmed(message("orders", "x", DeliveryMode.NON_PERSISTENT), false);
        send(1);
        assertEquals("[[1, 2, 3]]", flushSequences());
        disconnect();

        sends.onBrokerRestarted();
        connect(true, CREDIT);

        assertEquals("[[1], [], [3]]", flushSequences());
    }

    @Test
    void shouldWriteAnOpenFrameBeforeItsMemoryIsReused() {
        open();
        List<EncodedMessageSlice> sent = List.of(message("a"), message("b"), message("c"));
        sends.sendTransacted(sent.get(0));
        sends.sendTransacted(sent.get(1));

        sends.log().dropTransaction();
        sends.sendTransacted(sent.get(2));

        assertMessages(sent, flush());
    }

    @Test
    void shouldWriteAllOfATransactionThatOutgrowsTheReplayLimit() {
        open();
        List<EncodedMessageSlice> sent = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            sent.add(message(i + "x".repeat(i % 100 == 99 ? 70_000 : 400)));
            sends.sendTransacted(sent.get(i));
        }

        assertFalse(sends.log().isTransactionKept());
        assertMessages(sent, flush());
    }

    /** Flushes close the frames while the sender appends to them. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldWriteEachMessageOnceWhileTheEventLoopFlushes(boolean isConfirmed) {
        open();
        List<EncodedMessageSlice> sent = new ArrayList<>();
        for (int i = 0; i < 20_000; i++) {
            sent.add(message("m" + i));
        }
        pause.complete(null);

        for (EncodedMessageSlice message : sent) {
            if (isConfirmed) {
                sends.sendConfirmed(message, false);
            } else {
                sends.sendUnconfirmed(message);
            }
            // Wakes the event loop.
            lock.unlock();
            lock.lock();
        }

        assertMessages(sent, flush());
    }
}
