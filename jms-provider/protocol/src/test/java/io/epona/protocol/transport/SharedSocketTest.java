package io.epona.protocol.transport;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.protocol.Protocol;
import io.epona.protocol.loop.EventLoops;
import io.epona.shaded.io.netty.channel.Channel;
import io.epona.shaded.io.netty.channel.EventLoopGroup;
import java.io.OutputStream;
import java.lang.reflect.Field;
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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Several links over one socket: each gets its own frames, and ends by itself. */
class SharedSocketTest {
    private static final int TIMEOUT_S = 10;

    private final EventLoopGroup serverLoop = Transports.newServerLoop("test-server");
    private final EventLoopGroup clientLoop = EventLoops.newClientLoop("test-client");
    /** The server side of each link, in accept order. */
    private final BlockingQueue<LinkRecorder> accepted = new LinkedBlockingQueue<>();

    private Channel server;

    @BeforeEach
    void listen() throws Exception {
        server = Transports.listen(
                        new InetSocketAddress("127.0.0.1", 0), new Transports.Endpoint(serverLoop.next(), link -> {
                            LinkRecorder recorder = new LinkRecorder(serverLoop);
                            accepted.add(recorder);
                            return recorder.on(link);
                        }))
                .sync()
                .channel();
    }

    @AfterEach
    void stop() {
        server.close().awaitUninterruptibly();
        serverLoop.shutdownGracefully(0, TIMEOUT_S, TimeUnit.SECONDS).awaitUninterruptibly();
        clientLoop.shutdownGracefully(0, TIMEOUT_S, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    private LinkRecorder accepted() throws InterruptedException {
        return accepted.poll(TIMEOUT_S, TimeUnit.SECONDS);
    }

    private static <T> T on(EventLoopGroup loop, Callable<T> action) throws Exception {
        return loop.submit(action).get(TIMEOUT_S, TimeUnit.SECONDS);
    }

    private static void admit(EventLoopGroup loop, LinkRecorder recorder) throws Exception {
        FrameLink link = recorder.link();
        on(loop, () -> {
            link.setMaxFrameLength(Protocol.MAX_FRAME_LENGTH);
            return link;
        });
    }

    /** Connects a socket and completes the handshake. */
    private LinkRecorder connect() throws Exception {
        LinkRecorder client = new LinkRecorder(clientLoop);
        Transports.connect(
                        (InetSocketAddress) server.localAddress(),
                        5000,
                        new Transports.Endpoint(clientLoop.next(), client::on))
                .sync();
        client.link();
        return client;
    }

    private boolean open(LinkRecorder beside, int limit, LinkRecorder recorder) throws Exception {
        FrameLink link = beside.link();
        return on(clientLoop, () -> link.openOnSameSocket(limit, recorder::on));
    }

    /** The two ends of some links on one socket. */
    private record Pair(LinkRecorder client, LinkRecorder server) {}

    private List<Pair> connect(int count) throws Exception {
        List<Pair> pairs = new ArrayList<>();
        Pair first = new Pair(connect(), accepted());
        admit(clientLoop, first.client());
        admit(serverLoop, first.server());
        pairs.add(first);
        while (pairs.size() < count) {
            LinkRecorder client = new LinkRecorder(clientLoop);
            assertTrue(open(first.client(), Protocol.MAX_LINKS, client));
            client.write(frame(pairs.size()));
            LinkRecorder peer = accepted();
            assertArrayEquals(frame(pairs.size()), peer.frame());
            admit(clientLoop, client);
            admit(serverLoop, peer);
            pairs.add(new Pair(client, peer));
        }
        return pairs;
    }

    private static byte[] frame(int seed) {
        byte[] frame = new byte[8 + seed * 37 % 5000];
        for (int i = 0; i < frame.length; i++) {
            frame[i] = (byte) (seed + i);
        }
        return frame;
    }

    @Test
    void shouldOpenNoMoreLinksOnceTheirNumbersAreUsedUp() throws Exception {
        Pair first = connect(1).get(0);
        Field socket = MultiplexedTcpLink.class.getDeclaredField("socket");
        Field lastNumber = MultiplexedSocket.class.getDeclaredField("lastNumber");
        Field.setAccessible(new Field[] {socket, lastNumber}, true);
        lastNumber.setInt(socket.get(first.client().link()), Integer.MAX_VALUE - 1);
        LinkRecorder last = new LinkRecorder(clientLoop);

        assertTrue(open(first.client(), Protocol.MAX_LINKS, last));
        assertFalse(open(first.client(), Protocol.MAX_LINKS, new LinkRecorder(clientLoop)));

        last.write(frame(1));
        assertArrayEquals(frame(1), accepted().frame());
        first.client().write(frame(2));
        assertArrayEquals(frame(2), first.server().frame());
    }

    @Test
    void shouldRouteEachFrameToItsLink() throws Exception {
        List<Pair> pairs = connect(5);
        for (int i = 0; i < 2_000; i++) {
            Pair pair = pairs.get(i * 7 % 5);
            if (i % 3 == 0) {
                pair.client().writeHere(frame(i));
            } else {
                pair.client().write(frame(i));
            }
            pair.server().write(frame(i + 1));
        }
        for (int i = 0; i < 2_000; i++) {
            Pair pair = pairs.get(i * 7 % 5);
            assertArrayEquals(frame(i), pair.server().frame());
            assertArrayEquals(frame(i + 1), pair.client().frame());
        }
        assertTrue(accepted.isEmpty(), "no link but those that were opened");
    }

    @Test
    void shouldCloseOneLinkIndependently() throws Exception {
        List<Pair> pairs = connect(4);

        pairs.get(0).client().link().close();
        pairs.get(1).server().link().close();

        for (int ended = 0; ended < 2; ended++) {
            pairs.get(ended).client().awaitClosed();
            pairs.get(ended).server().awaitClosed();
        }
        for (Pair living : pairs.subList(2, 4)) {
            living.client().write(frame(9));
            living.server().write(frame(10));
            assertArrayEquals(frame(9), living.server().frame());
            assertArrayEquals(frame(10), living.client().frame());
            assertFalse(living.client().isClosed());
        }
        LinkRecorder late = new LinkRecorder(clientLoop);
        assertTrue(open(pairs.get(0).client(), Protocol.MAX_LINKS, late), "the socket is still there");
        late.write(frame(11));
        assertArrayEquals(frame(11), accepted().frame());
    }

    @Test
    void shouldCloseTheSocketWithItsLastLink() throws Exception {
        List<Pair> pairs = connect(3);

        for (Pair pair : pairs) {
            pair.client().link().close();
            pair.server().awaitClosed();
        }

        assertFalse(open(pairs.get(0).client(), Protocol.MAX_LINKS, new LinkRecorder(clientLoop)));
    }

    @Test
    void shouldCloseAllLinksWhenThePeerIsGone() throws Exception {
        List<Pair> pairs = connect(3);

        pairs.get(1).client().link().drop();

        for (Pair pair : pairs) {
            pair.client().awaitClosed();
            pair.server().awaitClosed();
        }
    }

    @Test
    void shouldFlushAndThenCloseTheSocketWithAllLinks() throws Exception {
        List<Pair> pairs = connect(3);

        for (Pair pair : pairs) {
            pair.server().write(frame(3));
        }
        on(serverLoop, () -> {
            for (Pair pair : pairs) {
                pair.server().link().close();
            }
            pairs.get(0).server().link().closeSocket();
            return null;
        });

        for (Pair pair : pairs) {
            assertArrayEquals(frame(3), pair.client().frame());
            pair.client().awaitClosed();
            pair.server().awaitClosed();
        }
        LinkRecorder late = new LinkRecorder(clientLoop);
        if (open(pairs.get(0).client(), Protocol.MAX_LINKS, late)) {
            // The links were closed before the socket.
            late.awaitClosed();
        }
    }

    @Test
    void shouldNotOpenAnotherLinkBesideAnExclusiveOne() throws Exception {
        List<Pair> pairs = connect(2);

        on(clientLoop, () -> {
            pairs.get(0).client().link().stopSharing();
            return null;
        });

        assertFalse(open(pairs.get(1).client(), Protocol.MAX_LINKS, new LinkRecorder(clientLoop)));
        pairs.get(1).client().write(frame(4));
        assertArrayEquals(frame(4), pairs.get(1).server().frame());
    }

    @Test
    void shouldEnforceTheLinkLimit() throws Exception {
        List<Pair> pairs = connect(3);

        assertFalse(open(pairs.get(0).client(), 3, new LinkRecorder(clientLoop)));
        assertTrue(open(pairs.get(0).client(), 4, new LinkRecorder(clientLoop)));
    }

    @Test
    void shouldNotShareASocketBeforeTheHandshake() throws Exception {
        LinkRecorder client = connect();
        LinkRecorder peer = accepted();
        assertFalse(open(client, Protocol.MAX_LINKS, new LinkRecorder(clientLoop)));
        client.link().close();
        peer.awaitClosed();

        InetSocketAddress address = (InetSocketAddress) server.localAddress();
        try (Socket socket = new Socket(address.getAddress(), address.getPort())) {
            OutputStream out = socket.getOutputStream();
            byte[] tag = ByteBuffer.allocate(SocketWriter.TAG_ROOM)
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .putInt(SocketWriter.TAG_LENGTH)
                    .putInt(1)
                    .array();
            out.write(tag);
            assertTrue(accepted().refusal().contains("length=4"));
            assertEquals(-1, socket.getInputStream().read(), "the socket is closed");
        }
        assertTrue(accepted.isEmpty(), "no second link");
    }
}
