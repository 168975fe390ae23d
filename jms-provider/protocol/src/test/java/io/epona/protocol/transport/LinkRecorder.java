package io.epona.protocol.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.protocol.ErrorCode;
import io.epona.shaded.io.netty.channel.EventLoopGroup;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** One end of a link that records what it receives. */
final class LinkRecorder implements FrameListener {
    private static final int TIMEOUT_S = 10;

    private final BlockingQueue<byte[]> frames = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> refusals = new LinkedBlockingQueue<>();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final AtomicReference<FrameLink> link = new AtomicReference<>();
    private final CountDownLatch linked = new CountDownLatch(1);

    private final EventLoopGroup loop;
    private volatile boolean isPausing;

    LinkRecorder(EventLoopGroup loop) {
        this.loop = loop;
    }

    FrameListener on(FrameLink newLink) {
        link.set(newLink);
        linked.countDown();
        return this;
    }

    FrameLink link() throws InterruptedException {
        assertTrue(linked.await(TIMEOUT_S, TimeUnit.SECONDS));
        return link.get();
    }

    /** Pauses reading at the next frame. */
    void pauseAtNextFrame() {
        isPausing = true;
    }

    int frameCount() {
        return frames.size();
    }

    byte[] frame() throws InterruptedException {
        byte[] frame = frames.poll(TIMEOUT_S, TimeUnit.SECONDS);
        assertNotNull(frame, "no frame came in time");
        return frame;
    }

    String refusal() throws InterruptedException {
        String refusal = refusals.poll(TIMEOUT_S, TimeUnit.SECONDS);
        assertNotNull(refusal, "nothing was refused in time");
        return refusal;
    }

    void awaitClosed() throws InterruptedException {
        assertTrue(closed.await(TIMEOUT_S, TimeUnit.SECONDS), "the link is still open");
    }

    boolean isClosed() {
        return closed.getCount() == 0;
    }

    void write(byte[]... sent) throws InterruptedException {
        OutgoingFrameBuffer buffer = fill(sent);
        write(buffer);
        assertTrue(buffer.isEmpty());
        assertEquals(0, buffer.length());
    }

    /** Writes on this thread if possible. */
    void writeHere(byte[]... sent) throws InterruptedException {
        OutgoingFrameBuffer buffer = fill(sent);
        if (!buffer.tryWriteDirectly(link())) {
            write(buffer);
        }
        assertEquals(0, buffer.length());
    }

    private void write(OutgoingFrameBuffer buffer) throws InterruptedException {
        FrameLink target = link();
        loop.submit(() -> buffer.writeTo(target)).sync();
    }

    private static OutgoingFrameBuffer fill(byte[]... frames) {
        OutgoingFrameBuffer buffer = new OutgoingFrameBuffer();
        for (byte[] frame : frames) {
            MutableDirectBuffer memory = buffer.begin(frame.length);
            memory.putBytes(buffer.offset(), frame);
            buffer.end(frame.length);
        }
        return buffer;
    }

    @Override
    public void onFrame(DirectBuffer buffer, int offset, int length) {
        byte[] frame = new byte[length];
        buffer.getBytes(offset, frame);
        frames.add(frame);
        if (isPausing) {
            isPausing = false;
            link.get().setReading(false);
        }
    }

    @Override
    public void onFramesEnd() {
        // Nothing is buffered until then.
    }

    @Override
    public void onMalformed(ErrorCode code, String reason) {
        refusals.add(code + " " + reason);
        link.get().close();
    }

    @Override
    public void onWritabilityChanged() {
        // The tests write little.
    }

    @Override
    public void onClosed() {
        closed.countDown();
    }
}
