package io.epona.protocol.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.protocol.Protocol;
import io.epona.shaded.io.netty.channel.Channel;
import io.epona.shaded.io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Accepted sockets stay within their budgets of descriptors and direct memory, and one of them holds up no other for
 * long.
 */
class SocketResourceBudgetsTest {
    private static final int TIMEOUT_S = 10;
    private static final long NEVER_MS = 600_000;
    private static final int BUFFER_LIMIT = 512 * 1024;
    private static final int LONG_FRAME = 400 * 1024;
    private static final int FIRST_PART = 65 * 1024;

    private final EventLoopGroup loop = Transports.newServerLoop("test-server");
    private final BlockingQueue<LinkRecorder> accepted = new LinkedBlockingQueue<>();
    private final List<Socket> sockets = new ArrayList<>();
    private SocketResourceBudgets budgets;
    private Channel server;

    private record Client(Socket socket, LinkRecorder accepted) {
        void beginFrame(int length, int sent) throws IOException {
            ByteBuffer bytes = ByteBuffer.allocate(Protocol.LENGTH_PREFIX + sent);
            socket.getOutputStream()
                    .write(bytes.order(ByteOrder.LITTLE_ENDIAN).putInt(length).array());
        }

        void send(int length) throws IOException {
            socket.getOutputStream().write(new byte[length]);
        }
    }

    @AfterEach
    void stop() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        server.close().awaitUninterruptibly();
        loop.shutdownGracefully(0, TIMEOUT_S, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    private void listen(int socketLimit, long stallTimeoutMs) throws InterruptedException {
        budgets = new SocketResourceBudgets(loop.next(), socketLimit, BUFFER_LIMIT, stallTimeoutMs);
        Transports.Endpoint endpoint = new Transports.Endpoint(
                loop.next(),
                link -> {
                    LinkRecorder recorder = new LinkRecorder(loop);
                    accepted.add(recorder);
                    return recorder.on(link);
                },
                budgets);
        server = Transports.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), endpoint)
                .sync()
                .channel();
    }

    private Client connect() throws Exception {
        Socket socket = new Socket();
        sockets.add(socket);
        socket.setReceiveBufferSize(4096);
        socket.connect(server.localAddress());
        LinkRecorder recorder = accepted.poll(TIMEOUT_S, TimeUnit.SECONDS);
        assertNotNull(recorder);
        return new Client(socket, recorder);
    }

    private Client establish() throws Exception {
        Client client = connect();
        FrameLink link = client.accepted().link();
        loop.submit(() -> link.setMaxFrameLength(Protocol.MAX_FRAME_LENGTH)).sync();
        return client;
    }

    private <T> T onLoop(Callable<T> task) throws Exception {
        return loop.submit(task).get(TIMEOUT_S, TimeUnit.SECONDS);
    }

    private void await(Callable<Boolean> condition, String what) throws Exception {
        long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_S);
        while (!onLoop(condition)) {
            assertTrue(System.nanoTime() < endNs, what);
            LockSupport.parkNanos(1_000_000);
        }
    }

    /** Starts a long frame and waits until it holds or awaits a reservation. */
    private Client beginLongFrame() throws Exception {
        long before = onLoop(budgets::bufferBytes);
        Client client = establish();
        client.beginFrame(LONG_FRAME, FIRST_PART);
        await(
                () -> budgets.bufferBytes() - before > FIRST_PART
                        || client.accepted().isClosed(),
                "first part read");
        return client;
    }

    @Test
    void shouldCloseTheOldestSocketWithoutAHandshakeBeyondTheLimit() throws Exception {
        listen(4, NEVER_MS);
        Client established = establish();
        List<Client> idle = List.of(connect(), connect(), connect());
        assertFalse(onLoop(idle.get(0).accepted()::isClosed));

        connect();

        assertTrue(idle.get(0).accepted().refusal().startsWith("TOO_MANY_CONNECTIONS"));
        idle.get(0).accepted().awaitClosed();
        assertFalse(onLoop(idle.get(1).accepted()::isClosed));
        assertFalse(onLoop(established.accepted()::isClosed));
    }

    @Test
    void shouldKeepSocketsForAdministratorsAndReuseClosedOnes() throws Exception {
        listen(4, NEVER_MS);
        Client first = establish();
        establish();
        FrameLink next = connect().accepted().link();
        FrameLink known = first.accepted().link();

        assertFalse(onLoop(() -> next.isWithinSocketBudget(false)));
        assertTrue(onLoop(() -> next.isWithinSocketBudget(true)));
        assertTrue(onLoop(() -> known.isWithinSocketBudget(false)));
        first.socket().close();
        await(() -> next.isWithinSocketBudget(false), "socket reused");
    }

    @Test
    void shouldReadLongFramesInTurnAndShortOnesMeanwhile() throws Exception {
        listen(16, NEVER_MS);
        Client first = beginLongFrame();
        Client second = beginLongFrame();
        Client other = establish();

        other.beginFrame(100, 100);
        assertEquals(100, other.accepted().frame().length);
        assertTrue(onLoop(budgets::bufferBytes) < 2 * LONG_FRAME);
        first.send(LONG_FRAME - FIRST_PART);
        second.send(LONG_FRAME - FIRST_PART);

        assertEquals(LONG_FRAME, first.accepted().frame().length);
        assertEquals(LONG_FRAME, second.accepted().frame().length);
        await(() -> budgets.bufferBytes() == 0, "memory released");
    }

    @Test
    void shouldLetAShorterFramePassThoseThatWaitForMemory() throws Exception {
        listen(16, NEVER_MS);
        beginLongFrame();
        beginLongFrame();
        Client other = establish();

        other.beginFrame(LONG_FRAME / 2, LONG_FRAME / 2);

        assertEquals(LONG_FRAME / 2, other.accepted().frame().length);
    }

    @Test
    void shouldAdmitOneFrameThatExceedsTheBudget() throws Exception {
        listen(16, NEVER_MS);
        Client client = establish();

        client.beginFrame(2 * BUFFER_LIMIT, 2 * BUFFER_LIMIT);

        assertEquals(2 * BUFFER_LIMIT, client.accepted().frame().length);
    }

    @Test
    void shouldCloseASocketWhoseFrameStallsWhileAnotherWaits() throws Exception {
        listen(16, 200);
        Client stalled = beginLongFrame();
        Client waiting = establish();

        waiting.beginFrame(LONG_FRAME, LONG_FRAME);

        stalled.accepted().awaitClosed();
        assertEquals(LONG_FRAME, waiting.accepted().frame().length);
    }

    @Test
    void shouldCloseSocketsBeyondTheWaitingLimit() throws Exception {
        listen(16, NEVER_MS);
        beginLongFrame();
        Client waiting = beginLongFrame();
        beginLongFrame();

        beginLongFrame().accepted().awaitClosed();

        assertFalse(onLoop(waiting.accepted()::isClosed));
    }

    @Test
    void shouldCloseAPeerThatKeepsTheOutboundBudgetExhausted() throws Exception {
        listen(16, 50);
        Client idle = establish();
        Client stalled = establish();

        stalled.accepted().write(new byte[Protocol.MAX_MESSAGE_LENGTH]);

        assertTrue(onLoop(this::isOutboundExhausted));
        await(() -> !isOutboundExhausted(), "memory released");
        stalled.accepted().awaitClosed();
        assertFalse(onLoop(idle.accepted()::isClosed));
    }

    private boolean isOutboundExhausted() {
        budgets.outbound().evictStalled();
        budgets.outbound().recount();
        return budgets.outbound().isExhausted();
    }
}
