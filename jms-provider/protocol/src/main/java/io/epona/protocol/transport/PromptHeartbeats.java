package io.epona.protocol.transport;

import io.epona.protocol.loop.LoopClock;
import io.epona.protocol.wire.HeartbeatEncoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import io.epona.shaded.io.netty.channel.Channel;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.agrona.MutableDirectBuffer;

/**
 * Lets a waiting client tell a slow broker from a dropped socket. A heartbeat is due soon after any input, even a part
 * of a frame, unless other output has followed. It is also due while the socket is not read. Otherwise there is no
 * timer. Event loop only.
 */
public final class PromptHeartbeats {
    /** Longer than the second of silence after which a client goes on without a shard that it does not need. */
    private static final long DELAY_NS = TimeUnit.MILLISECONDS.toNanos(1_500);

    private final Channel channel;
    private final SocketWriter writer;
    private final Runnable onDue;

    /** The writer's count at the latest input, which is unanswered for as long as that count stays. */
    private long writeCountAtInput = -1;

    private long unansweredSinceNs;
    /** Null unless a check is scheduled. */
    private Future<?> timer;

    PromptHeartbeats(Channel channel, SocketWriter writer, Runnable onDue) {
        this.channel = channel;
        this.writer = writer;
        this.onDue = onDue;
        channel.closeFuture().addListener(closed -> cancel());
    }

    /** The timer would keep a closed socket and its connections in memory. */
    private void cancel() {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    /** Writes a heartbeat ahead of the frames that the caller has buffered. */
    public static void write(FrameLink link) {
        OutgoingFrameBuffer frames = OutgoingFrameBuffer.onHeap();
        MutableDirectBuffer buffer = frames.begin(MessageHeaderEncoder.ENCODED_LENGTH);
        new HeartbeatEncoder().wrapAndApplyHeader(buffer, frames.offset(), new MessageHeaderEncoder());
        frames.end(MessageHeaderEncoder.ENCODED_LENGTH);
        frames.writeTo(link);
    }

    void onRead(long nowNs) {
        if (!isUnanswered()) {
            writeCountAtInput = writer.writeCount();
            unansweredSinceNs = nowNs;
        }
        schedule(DELAY_NS);
    }

    void onReadingStopped() {
        schedule(DELAY_NS);
    }

    private boolean isUnanswered() {
        return writeCountAtInput == writer.writeCount();
    }

    private void schedule(long delayNs) {
        if (timer == null && channel.isActive()) {
            timer = channel.eventLoop().schedule(this::check, delayNs, TimeUnit.NANOSECONDS);
        }
    }

    private void check() {
        timer = null;
        long remainingNs = unansweredSinceNs + DELAY_NS - LoopClock.nanoTime(channel.eventLoop());
        if (!channel.config().isAutoRead()) {
            send();
            schedule(DELAY_NS);
        } else if (isUnanswered() && remainingNs > 0) {
            schedule(remainingNs);
        } else if (isUnanswered()) {
            send();
        }
    }

    private void send() {
        // Output that is still queued would arrive first, and proves as much.
        if (channel.isActive() && writer.queue().pendingBytes() == 0) {
            onDue.run();
        }
    }
}
