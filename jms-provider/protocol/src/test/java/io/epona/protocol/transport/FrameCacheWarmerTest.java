package io.epona.protocol.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.shaded.io.netty.channel.Channel;
import io.epona.shaded.io.netty.channel.EventLoopGroup;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Frames that arrive together are previewed before they are dispatched, each once and in order. */
class FrameCacheWarmerTest implements FrameListener, FrameCacheWarmer {
    private static final int TIMEOUT_S = 10;
    private static final int FRAME_COUNT = 500;

    private final EventLoopGroup loop = Transports.newServerLoop("test-outlook");
    /** Frames previewed but not yet dispatched. */
    private final Queue<Long> ahead = new ArrayDeque<>();

    private final BlockingQueue<Long> handedOver = new LinkedBlockingQueue<>();
    private final AtomicInteger seenCount = new AtomicInteger();
    private final AtomicInteger wrongCount = new AtomicInteger();
    private boolean isFetched;

    @AfterEach
    void stop() {
        loop.shutdownGracefully(0, TIMEOUT_S, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    @Override
    public FrameCacheWarmer cacheWarmer() {
        return this;
    }

    @Override
    public void preview(DirectBuffer buffer, int offset, int length) {
        ahead.add(buffer.getLong(offset, ByteOrder.LITTLE_ENDIAN) + length);
        seenCount.incrementAndGet();
        isFetched = false;
    }

    @Override
    public void fetch() {
        isFetched = true;
    }

    @Override
    public void onFrame(DirectBuffer buffer, int offset, int length) {
        long frame = buffer.getLong(offset, ByteOrder.LITTLE_ENDIAN) + length;
        // A frame that arrives alone need not be previewed.
        if (!ahead.isEmpty() && (ahead.remove() != frame || !isFetched)) {
            wrongCount.incrementAndGet();
        }
        handedOver.add(frame);
    }

    @Override
    public void onFramesEnd() {
        if (!ahead.isEmpty()) {
            wrongCount.incrementAndGet();
        }
    }

    @Override
    public void onMalformed(ErrorCode code, String reason) {
        wrongCount.incrementAndGet();
    }

    @Override
    public void onWritabilityChanged() {
        // Nothing is written.
    }

    @Override
    public void onClosed() {
        // The test has ended.
    }

    @Test
    void shouldPreviewFramesBeforeDispatch() throws Exception {
        InetSocketAddress address = new InetSocketAddress("127.0.0.1", 0);
        Channel channel = Transports.listen(address, new Transports.Endpoint(loop.next(), link -> this))
                .sync()
                .channel();
        ByteBuffer frames = ByteBuffer.allocate(FRAME_COUNT * (Protocol.LENGTH_PREFIX + Long.BYTES + FRAME_COUNT))
                .order(ByteOrder.LITTLE_ENDIAN);
        for (int i = 0; i < FRAME_COUNT; i++) {
            frames.putInt(Long.BYTES + i).putLong(i).position(frames.position() + i);
        }
        try (Socket socket = new Socket("127.0.0.1", ((InetSocketAddress) channel.localAddress()).getPort())) {
            OutputStream out = socket.getOutputStream();
            out.write(frames.array(), 0, frames.position());
            for (long i = 0; i < FRAME_COUNT; i++) {
                assertEquals(2 * i + Long.BYTES, handedOver.poll(TIMEOUT_S, TimeUnit.SECONDS));
            }
        }
        channel.close().sync();

        assertTrue(seenCount.get() > 0, "nothing was seen before it was handed over");
        assertEquals(0, wrongCount.get());
    }
}
