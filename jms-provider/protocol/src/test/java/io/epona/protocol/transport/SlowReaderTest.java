package io.epona.protocol.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.protocol.transport.EmbeddedSocket.End;
import io.epona.protocol.wire.DeliveryEncoder;
import io.epona.protocol.wire.HeartbeatEncoder;
import io.epona.protocol.wire.ResponseEncoder;
import io.epona.shaded.io.netty.buffer.ByteBuf;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server hears a peer that reads slowly, and gives up on one that has stopped. */
class SlowReaderTest {
    private static final int LARGE = 2 * 1024 * 1024;
    private static final int SMALL = 40;
    private static final long STALL_MS = 30_000;

    private EmbeddedSocket client;
    private EmbeddedSocket server;

    private End beginBlockedWrite(boolean hasFragments) throws Exception {
        client = new EmbeddedSocket(true, hasFragments);
        server = new EmbeddedSocket(false, hasFragments);
        server.setBlocked(true);
        server.first().write(DeliveryEncoder.TEMPLATE_ID, LARGE, 10);
        server.runPendingTasks();
        return server.first();
    }

    @AfterEach
    void close() {
        client.finishAndReleaseAll();
        server.finishAndReleaseAll();
    }

    /** Returns whether the heartbeat counts as a sign of life. */
    private boolean sendHeartbeat() {
        client.first().write(HeartbeatEncoder.TEMPLATE_ID, SMALL);
        client.carryTo(server);
        return server.first().link.lastReadNs() == server.nowNs();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldCountHeartbeatsDuringAWriteUntilThePeerHasStoppedReading(boolean hasFragments) throws Exception {
        beginBlockedWrite(hasFragments);
        sendHeartbeat();

        server.advanceMs(STALL_MS - 1);
        assertTrue(server.config().isAutoRead());
        assertTrue(sendHeartbeat());

        server.advanceMs(1);
        assertFalse(sendHeartbeat());
    }

    @Test
    void shouldNotTakeLargeFramesThatCrossAtOnceForASlowTransfer() throws Exception {
        client = new EmbeddedSocket(true, false);
        server = new EmbeddedSocket(false, false);

        for (int i = 0; i < 3; i++) {
            client.first().write(ResponseEncoder.TEMPLATE_ID, LARGE, i);
            client.settleWith(server);
            client.advanceMs(1_000);
            server.first().write(DeliveryEncoder.TEMPLATE_ID, LARGE, 10);
            ByteBuf bytes = server.take();
            client.writeInbound(bytes.readRetainedSlice(LARGE / 2));
            client.writeInbound(bytes);
            client.advanceMs(1_000);
        }

        assertEquals(3, client.first().frames.size());
        assertEquals(0, client.first().progressCount);
    }

    @Test
    void shouldPauseReadingWhileResponsesPileUp() throws Exception {
        End end = beginBlockedWrite(false);
        int count = 0;
        while (server.config().isAutoRead()) {
            sendHeartbeat();
            end.write(ResponseEncoder.TEMPLATE_ID, SMALL * 10, ++count);
            assertTrue(server.budgets.bufferBytes() < 2 * LARGE);
        }

        server.setBlocked(false);
        server.settleWith(client);

        assertTrue(server.config().isAutoRead());
        assertEquals(1 + count, client.first().frames.size());
    }

    @Test
    void shouldCloseASocketWhoseResponsesPileUpBehindUnacknowledgedFragments() throws Exception {
        End end = beginBlockedWrite(true);

        for (int i = 0; i < 9; i++) {
            end.write(ResponseEncoder.TEMPLATE_ID, LARGE, i);
        }

        assertFalse(server.isOpen());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotWaitForeverToFlushAClosedSocket(boolean hasFragments) throws Exception {
        End end = beginBlockedWrite(hasFragments);

        end.link.close();
        server.advanceMs(STALL_MS - 1_000);
        assertFalse(end.isClosed);
        server.advanceMs(1_000);
        server.advanceMs(STALL_MS);

        assertTrue(end.isClosed);
        assertEquals(0, server.budgets.bufferBytes());
    }
}
