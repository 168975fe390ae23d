package io.epona.protocol.transport;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.protocol.Protocol;
import io.epona.protocol.loop.EventLoops;
import io.epona.shaded.io.netty.channel.Channel;
import io.epona.shaded.io.netty.channel.EventLoopGroup;
import io.epona.shaded.io.netty.channel.SingleThreadEventLoop;
import io.epona.shaded.io.netty.channel.epoll.Epoll;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Frames arrive whole and in order, over sockets and within the JVM. */
class TransportsTest {
    private static final int TIMEOUT_S = 10;

    private final EventLoopGroup serverLoop = Transports.newServerLoop("test-server");
    private final EventLoopGroup clientLoop = EventLoops.newClientLoop("test-client");

    @AfterEach
    void stop() {
        serverLoop.shutdownGracefully(0, TIMEOUT_S, TimeUnit.SECONDS).awaitUninterruptibly();
        clientLoop.shutdownGracefully(0, TIMEOUT_S, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    @Test
    @EnabledOnOs(
            value = OS.LINUX,
            architectures = {"amd64", "aarch64"})
    void shouldUseTheNativeTransportOnLinux() {
        assertTrue(Epoll.isAvailable(), () -> "native library: " + Epoll.unavailabilityCause());
    }

    private static byte[] frame(int length, int seed) {
        byte[] frame = new byte[length];
        for (int i = 0; i < length; i++) {
            frame[i] = (byte) (seed + i);
        }
        return frame;
    }

    private void exchange(LinkRecorder server, LinkRecorder client) throws InterruptedException {
        FrameLink toServer = client.link();
        FrameLink toClient = server.link();
        toServer.setMaxFrameLength(1 << 20);
        clientLoop.submit(() -> toServer.setMaxFrameLength(1 << 20)).awaitUninterruptibly();
        serverLoop.submit(() -> toClient.setMaxFrameLength(1 << 20)).awaitUninterruptibly();
        int[] lengths = {8, 9, 4096, 65_536, 8, 300_000, 100};
        byte[][] frames = new byte[lengths.length][];
        for (int i = 0; i < lengths.length; i++) {
            frames[i] = frame(lengths[i], i);
        }
        client.write(frames);
        server.write(frames[0], frames[5]);
        for (byte[] sent : frames) {
            assertArrayEquals(sent, server.frame());
        }
        assertArrayEquals(frames[0], client.frame());
        assertArrayEquals(frames[5], client.frame());
        assertTrue(toServer.isWritable());
        client.writeHere(frames[1], frames[3]);
        assertArrayEquals(frames[1], server.frame());
        assertArrayEquals(frames[3], server.frame());
        toServer.close();
        server.awaitClosed();
        client.awaitClosed();
    }

    @Test
    void shouldCarryFramesOverTcp() throws Exception {
        LinkRecorder server = new LinkRecorder(serverLoop);
        Channel channel = listen(server);
        LinkRecorder client = connect(channel);

        exchange(server, client);

        channel.close().sync();
    }

    @Test
    void shouldHandOverAllBuffersOfAFlushInOneTaskWithinTheJvm() throws Exception {
        LinkRecorder server = new LinkRecorder(serverLoop);
        LinkRecorder client = new LinkRecorder(clientLoop);
        SingleThreadEventLoop receiver = (SingleThreadEventLoop) serverLoop.next();
        InJvmFrameLink.connect(
                "batch",
                List.of(),
                new Transports.Endpoint(receiver, server::on),
                new Transports.Endpoint(clientLoop.next(), client::on));
        client.link();
        byte[][] batch = new byte[100][];
        Arrays.setAll(batch, i -> frame(1_200, i));
        CountDownLatch isBusy = new CountDownLatch(1);
        CountDownLatch isWritten = new CountDownLatch(1);
        receiver.submit(() -> {
            isBusy.countDown();
            return isWritten.await(60, TimeUnit.SECONDS);
        });
        assertTrue(isBusy.await(60, TimeUnit.SECONDS));

        client.write(batch);
        clientLoop.submit(() -> {}).sync();
        int taskCount = receiver.pendingTasks();
        isWritten.countDown();

        assertEquals(1, taskCount);
        for (byte[] sent : batch) {
            assertArrayEquals(sent, server.frame());
        }
    }

    private LinkRecorder connect(Channel channel) throws InterruptedException {
        LinkRecorder client = new LinkRecorder(clientLoop);
        Transports.connect(
                        (InetSocketAddress) channel.localAddress(),
                        5000,
                        new Transports.Endpoint(clientLoop.next(), client::on))
                .sync();
        return client;
    }

    @Test
    void shouldReadNothingFromALinkThatIsPausedWhileItIsRead() throws Exception {
        LinkRecorder paused = new LinkRecorder(serverLoop);
        LinkRecorder lively = new LinkRecorder(serverLoop);
        Channel toPaused = listen(paused);
        Channel toLively = listen(lively);
        LinkRecorder sender = connect(toPaused);
        LinkRecorder asker = connect(toLively);
        byte[][] many = new byte[1_000][];
        Arrays.fill(many, frame(Protocol.MAX_HANDSHAKE_FRAME_LENGTH, 1));
        paused.link();
        paused.pauseAtNextFrame();

        sender.write(many);
        assertArrayEquals(many[0], paused.frame());
        for (int i = 0; i < many.length; i++) {
            // Forces at least one iteration of the loop that serves both links.
            asker.write(many[0]);
            lively.frame();
        }
        assertTrue(paused.frameCount() < many.length / 2, "frames are read from a paused link");

        FrameLink link = paused.link();
        serverLoop.submit(() -> link.setReading(true)).sync();
        for (int i = 1; i < many.length; i++) {
            assertArrayEquals(many[i], paused.frame());
        }
        toPaused.close().sync();
        toLively.close().sync();
    }

    private Channel listen(LinkRecorder server) throws InterruptedException {
        InetSocketAddress address = new InetSocketAddress("127.0.0.1", 0);
        return Transports.listen(address, new Transports.Endpoint(serverLoop.next(), server::on))
                .sync()
                .channel();
    }

    @Test
    void shouldCarryFramesWithinTheJvm() throws Exception {
        LinkRecorder server = new LinkRecorder(serverLoop);
        LinkRecorder client = new LinkRecorder(clientLoop);
        Transports.Endpoint endpoint = new Transports.Endpoint(serverLoop.next(), server::on);
        assertTrue(Transports.listenInVm("transports-test", endpoint));
        assertFalse(Transports.listenInVm("transports-test", endpoint), "the name is taken");
        Transports.connectInVm("transports-test", new Transports.Endpoint(clientLoop.next(), client::on))
                .sync();

        exchange(server, client);

        Transports.unlistenInVm("transports-test", endpoint);
        assertFalse(Transports.connectInVm("transports-test", endpoint).isSuccess());
    }

    @Test
    void shouldKeepFramesInOrderWhenALinkWithinTheJvmIsReadAgain() throws Exception {
        LinkRecorder server = new LinkRecorder(serverLoop);
        LinkRecorder client = connectPausedInVm(server);
        FrameLink paused = server.link();
        client.write(frame(8, 1));

        serverLoop
                .submit(() -> {
                    // Arrives after the link is read again, but before the task that passes on the held frame.
                    client.write(frame(8, 2));
                    paused.setReading(true);
                    return null;
                })
                .sync();

        assertArrayEquals(frame(8, 1), server.frame());
        assertArrayEquals(frame(8, 2), server.frame());
    }

    @Test
    void shouldReadWhatAPeerWithinTheJvmWroteBeforeItClosed() throws Exception {
        LinkRecorder server = new LinkRecorder(serverLoop);
        LinkRecorder client = connectPausedInVm(server);
        FrameLink paused = server.link();
        client.write(frame(8, 1));
        client.link().close();

        serverLoop.submit(() -> paused.setReading(true)).sync();

        assertArrayEquals(frame(8, 1), server.frame());
        server.awaitClosed();
    }

    private LinkRecorder connectPausedInVm(LinkRecorder server) throws InterruptedException {
        LinkRecorder client = new LinkRecorder(clientLoop);
        Transports.Endpoint endpoint = new Transports.Endpoint(serverLoop.next(), server::on);
        assertTrue(Transports.listenInVm("paused", endpoint));
        Transports.connectInVm("paused", new Transports.Endpoint(clientLoop.next(), client::on))
                .sync();
        Transports.unlistenInVm("paused", endpoint);
        FrameLink link = server.link();
        serverLoop.submit(() -> link.setReading(false)).sync();
        return client;
    }

    @Test
    void shouldReassembleArbitrarilyFragmentedFrames() throws Exception {
        LinkRecorder server = new LinkRecorder(serverLoop);
        Channel channel = listen(server);
        byte[] frame = frame(100, 1);
        byte[] bytes = ByteBuffer.allocate(2 * (Protocol.LENGTH_PREFIX + frame.length))
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(frame.length)
                .put(frame)
                .putInt(frame.length)
                .put(frame)
                .array();
        for (int cut = 1; cut < bytes.length; cut++) {
            try (Socket socket = open(channel)) {
                OutputStream out = socket.getOutputStream();
                out.write(bytes, 0, cut);
                out.flush();
                out.write(bytes, cut, bytes.length - cut);
                assertArrayEquals(frame, server.frame());
                assertArrayEquals(frame, server.frame());
            }
        }
        channel.close().sync();
    }

    @Test
    void shouldRejectAnInvalidFrameLength() throws Exception {
        LinkRecorder server = new LinkRecorder(serverLoop);
        Channel channel = listen(server);
        for (int length : new int[] {Integer.MIN_VALUE, 7, Protocol.MAX_HANDSHAKE_FRAME_LENGTH + 1}) {
            try (Socket socket = open(channel)) {
                byte[] prefix = ByteBuffer.allocate(Integer.BYTES)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .putInt(length)
                        .array();
                socket.getOutputStream().write(prefix);
                String refusal = server.refusal();
                assertTrue(refusal.contains("length=" + length), refusal);
                assertEquals(-1, socket.getInputStream().read(), "the link is closed");
            }
        }
        channel.close().sync();
    }

    private static Socket open(Channel channel) throws IOException {
        InetSocketAddress address = (InetSocketAddress) channel.localAddress();
        return new Socket(address.getAddress(), address.getPort());
    }
}
