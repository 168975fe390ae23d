package io.epona.protocol.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.protocol.Protocol;
import io.epona.protocol.transport.EmbeddedSocket.End;
import io.epona.protocol.wire.CommitEncoder;
import io.epona.protocol.wire.ConsumerCreditEncoder;
import io.epona.protocol.wire.DeliveryEncoder;
import io.epona.protocol.wire.DisconnectEncoder;
import io.epona.protocol.wire.HeartbeatEncoder;
import io.epona.protocol.wire.LoadEncoder;
import io.epona.protocol.wire.LookEncoder;
import io.epona.protocol.wire.ResponseEncoder;
import io.epona.protocol.wire.ResumeCompleteEncoder;
import io.epona.protocol.wire.SendEncoder;
import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.buffer.ByteBufAllocator;
import io.epona.shaded.io.netty.buffer.UnpooledByteBufAllocator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Large frames travel in fragments, and delay only the frames that must stay in order with them. */
class FragmentTest {
    private static final int LARGE = Protocol.LARGE_FRAME_LENGTH + 1;
    private static final int HUGE = (int) EmbeddedSocket.BUFFER_LIMIT;
    private static final int SMALL = 40;
    private static final int SEND = SendEncoder.TEMPLATE_ID;
    private static final ByteBufAllocator HEAP = UnpooledByteBufAllocator.DEFAULT;

    private EmbeddedSocket client;
    private EmbeddedSocket server;

    @BeforeEach
    void connect() throws Exception {
        client = new EmbeddedSocket(true, true);
        server = new EmbeddedSocket(false, true);
    }

    @AfterEach
    void close() {
        client.finishAndReleaseAll();
        server.finishAndReleaseAll();
        assertEquals(0, server.budgets.bufferBytes());
    }

    private List<String> atServer() {
        client.settleWith(server);
        return server.first().frames;
    }

    @ParameterizedTest
    @ValueSource(ints = {LARGE - 1, LARGE, LARGE + 1, Protocol.MAX_FRAME_LENGTH})
    void shouldCarryFramesOfAnyLengthInBothDirections(int length) {
        String sent = client.first().write(SEND, length, 1);
        String delivered = server.first().write(DeliveryEncoder.TEMPLATE_ID, length, 10);

        assertEquals(List.of(sent), atServer());
        assertEquals(List.of(delivered), client.first().frames);
    }

    @Test
    void shouldLetOnlyOtherSessionsAndHeartbeatsOvertake() {
        End end = client.first();
        String large = end.write(SEND, LARGE, 1);
        String commit = end.write(CommitEncoder.TEMPLATE_ID, SMALL, 1);
        String ownCredit = end.write(ConsumerCreditEncoder.TEMPLATE_ID, SMALL, 10);
        String otherSend = end.write(SEND, SMALL, 2);
        String otherCredit = end.write(ConsumerCreditEncoder.TEMPLATE_ID, SMALL, 20);
        String heartbeat = end.write(HeartbeatEncoder.TEMPLATE_ID, SMALL);

        assertEquals(List.of(otherSend, otherCredit, heartbeat, large, commit, ownCredit), atServer());
    }

    @ParameterizedTest
    @ValueSource(
            ints = {DisconnectEncoder.TEMPLATE_ID, ResumeCompleteEncoder.TEMPLATE_ID, LoadEncoder.TEMPLATE_ID, 999})
    void shouldKeepFramesOfTheWholeConnectionInOrderWithAllButHeartbeats(int template) {
        End end = client.first();
        String large = end.write(SEND, LARGE, 1);
        String barrier = end.write(template, SMALL, 2, 2, 2);
        String otherSend = end.write(SEND, SMALL, 2);
        String heartbeat = end.write(HeartbeatEncoder.TEMPLATE_ID, SMALL);

        assertEquals(List.of(heartbeat, large, barrier, otherSend), atServer());
    }

    @Test
    void shouldOrderAResponseWithTheSessionOfItsRequest() {
        client.first().write(LookEncoder.TEMPLATE_ID, SMALL, 7, 10);
        client.first().write(LookEncoder.TEMPLATE_ID, SMALL, 8, 20);
        client.settleWith(server);

        String large = server.first().write(DeliveryEncoder.TEMPLATE_ID, LARGE, 10);
        String own = server.first().write(ResponseEncoder.TEMPLATE_ID, SMALL, 7);
        String other = server.first().write(ResponseEncoder.TEMPLATE_ID, SMALL, 8);
        String unknown = server.first().write(ResponseEncoder.TEMPLATE_ID, SMALL, 8 + 32);
        client.settleWith(server);

        assertEquals(List.of(other, large, own, unknown), client.first().frames);
    }

    @Test
    void shouldLetOtherConnectionsOvertakeAndKeepTheirSocketOpen() {
        End other = client.openAnother();
        String large = client.first().write(SEND, LARGE, 1);
        String disconnect = client.first().write(DisconnectEncoder.TEMPLATE_ID, SMALL);
        client.first().link.close();
        String small = other.write(SEND, SMALL, 1);

        client.carryTo(server);
        assertEquals(List.of(small), server.ends.get(1).frames);
        assertFalse(client.first().isClosed);

        assertEquals(List.of(large, disconnect), atServer());
        assertTrue(client.first().isClosed && server.first().isClosed);
        assertFalse(other.isClosed);
    }

    @Test
    void shouldCloseTheSocketOnlyOnceItsFragmentsAreAcknowledged() {
        client.first().write(SEND, LARGE, 1);
        client.first().link.close();
        while (server.first().frames.isEmpty()) {
            server.carryTo(client);
            client.carryTo(server);
        }
        assertTrue(client.isOpen());

        server.carryTo(client);

        assertFalse(client.isOpen());
    }

    @Test
    void shouldGiveUpOnTheFragmentsOfAClosedLinkOnceThePeerStopsReading() {
        client.first().write(SEND, LARGE, 1);
        client.first().link.close();
        client.advanceMs(20_000);
        assertTrue(client.isOpen());

        client.advanceMs(40_000);

        assertFalse(client.isOpen());
    }

    @Test
    void shouldFillASlowLinkWithoutBuildingUpAQueue() {
        int bytesPerMs = 200;
        server.first().write(DeliveryEncoder.TEMPLATE_ID, LARGE, 10);
        ByteBuf queue = HEAP.heapBuffer();
        int elapsedMs = 0;
        while (client.first().frames.isEmpty()) {
            queue.writeBytes(server.take());
            assertTrue(queue.readableBytes() < 30 * bytesPerMs, "queued=" + queue.readableBytes());
            client.writeInbound(queue.readRetainedSlice(Math.min(bytesPerMs, queue.readableBytes())));
            server.advanceMs(1);
            client.carryTo(server);
            assertTrue(++elapsedMs < 1.1 * LARGE / bytesPerMs, "the link is idle");
        }
    }

    @Test
    void shouldWidenTheWindowOnAFastLinkDespiteJitter() {
        server.first().write(DeliveryEncoder.TEMPLATE_ID, HUGE, 10);

        for (int round = 0; round < 12; round++) {
            server.carryTo(client);
            server.advanceMs(round % 3 * 20);
            client.carryTo(server);
        }

        assertEquals(1, client.first().frames.size());
    }

    @Test
    void shouldNotStarveBehindAQueueOfOtherTraffic() {
        server.first().write(DeliveryEncoder.TEMPLATE_ID, HUGE, 10);

        for (int round = 0; round < 24; round++) {
            server.carryTo(client);
            server.advanceMs(round == 0 ? 1 : 1_000);
            client.carryTo(server);
        }

        assertEquals(1, client.first().frames.size());
    }

    @Test
    void shouldReadShorterFramesWhileALargeOneWaitsForMemory() {
        String first = client.first().write(SEND, HUGE, 1);
        String second = client.first().write(SEND, HUGE, 2);
        String shorter = client.first().write(SEND, LARGE, 3);

        client.carryTo(server);
        assertEquals(HUGE + LARGE, server.budgets.bufferBytes());

        assertEquals(List.of(shorter, first, second), atServer());
    }

    @Test
    void shouldCloseASocketWhoseFragmentsStopWhileOthersWait() {
        client.first().write(SEND, HUGE, 1);
        client.first().write(SEND, HUGE, 2);
        for (int round = 0; round < 4; round++) {
            client.carryTo(server);
            server.carryTo(client);
            server.advanceMs(SocketResourceBudgets.STALL_TIMEOUT_MS - 1);
        }
        assertTrue(server.isOpen());

        server.advanceMs(SocketResourceBudgets.STALL_TIMEOUT_MS);
        server.advanceMs(SocketResourceBudgets.STALL_TIMEOUT_MS);

        assertFalse(server.isOpen());
    }

    @Test
    void shouldNotCountAPauseOfItsOwnAsAStall() {
        client.first().write(SEND, HUGE, 1);
        client.first().write(SEND, HUGE, 2);
        client.carryTo(server);

        server.first().link.setReading(false);
        server.advanceMs(SocketResourceBudgets.STALL_TIMEOUT_MS);
        server.advanceMs(SocketResourceBudgets.STALL_TIMEOUT_MS);

        assertTrue(server.isOpen());
    }

    @Test
    void shouldStayWithinThePeersLimitOfUnfinishedFrames() {
        for (int consumer = 10; consumer <= 40; consumer += 10) {
            server.first().write(DeliveryEncoder.TEMPLATE_ID, 11 * 1024 * 1024, consumer);
        }

        client.settleWith(server);

        assertNull(client.first().error);
        assertEquals(4, client.first().frames.size());
    }

    private static ByteBuf fragment(int session, int frameLength, int length) {
        return FragmentFrames.fragmentHead(HEAP, session, frameLength, length).writeZero(length);
    }

    static Stream<Arguments> badFragments() {
        int max = Protocol.MAX_FRAME_LENGTH;
        ByteBuf truncated = fragment(1, LARGE, 0);
        truncated.setIntLE(truncated.writerIndex() - Integer.BYTES, 1);
        ByteBuf noBlock = fragment(1, LARGE, 0);
        noBlock.setShortLE(noBlock.readerIndex() + Protocol.LENGTH_PREFIX, 100);
        return Stream.of(
                bad("FRAME_TOO_LONG length of a fragmented frame", fragment(1, max + 1, 0)),
                bad("FRAME_TOO_LONG length of a fragmented frame", fragment(1, -1, 0)),
                bad("MALFORMED_FRAME length of a fragmented frame", fragment(1, LARGE - 1, 0)),
                bad("MALFORMED_FRAME fragment ends early", truncated),
                bad("MALFORMED_FRAME body ends early", noBlock),
                bad(
                        "MALFORMED_FRAME fragment exceeds",
                        fragment(1, LARGE, 0),
                        fragment(1, LARGE, LARGE / 2),
                        fragment(1, LARGE, LARGE / 2 + 2)),
                bad("PROTOCOL_VIOLATION fragment without a grant", fragment(1, LARGE, 1)),
                bad(
                        "PROTOCOL_VIOLATION fragment without a grant",
                        fragment(1, max, 0),
                        fragment(2, max, 0),
                        fragment(2, max, 1)),
                bad("PROTOCOL_VIOLATION session has an unfinished", fragment(1, LARGE, 0), fragment(1, LARGE, 0)),
                bad("PROTOCOL_VIOLATION session has an unfinished", fragment(1, LARGE, 0), fragment(1, max, 1)),
                bad(
                        "PROTOCOL_VIOLATION too many unfinished",
                        fragment(1, max, 0),
                        fragment(2, max, 0),
                        fragment(3, max, 0)),
                bad("PROTOCOL_VIOLATION no frame waits", FragmentFrames.granted(HEAP, 1)),
                bad("PROTOCOL_VIOLATION more fragments acknowledged", FragmentFrames.received(HEAP, 1)));
    }

    private static Arguments bad(String error, ByteBuf... frames) {
        return Arguments.of(error, List.of(frames));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("badFragments")
    void shouldCloseOnlyTheConnectionOfABadFragment(String error, List<ByteBuf> frames) {
        End other = client.openAnother();
        frames.forEach(client.first().link::write);
        client.carryTo(server);
        assertTrue(String.valueOf(server.first().error).startsWith(error), server.first().error);
        assertEquals(0, server.budgets.bufferBytes());

        String large = other.write(SEND, HUGE, 1);
        client.settleWith(server);

        assertTrue(client.first().isClosed);
        assertEquals(List.of(large), server.ends.get(1).frames);
    }
}
