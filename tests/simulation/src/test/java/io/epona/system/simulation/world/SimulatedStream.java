package io.epona.system.simulation.world;

import io.epona.protocol.wire.MessageHeaderEncoder;
import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.buffer.ByteBufUtil;
import io.epona.shaded.io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/** One direction of a TCP connection: ordered bytes, split anywhere, with latency, bandwidth and a window. */
public final class SimulatedStream {
    private static final byte[] FIN = {};
    private static final byte[] RST = {};
    private static final int MAX_SEGMENT_LENGTH = 64 * 1024;
    private static final int MAX_HANDSHAKE_LENGTH = 1024;
    /** A slow link delivers something at least this often. */
    private static final int SEGMENTS_PER_S = 100;

    private final VirtualScheduler scheduler;
    private final NetworkPath path;
    private final Deque<Segment> inFlight = new ArrayDeque<>();
    private final Deque<byte[]> received = new ArrayDeque<>();
    private final ByteBuf firstBytes = Unpooled.buffer(MAX_HANDSHAKE_LENGTH);
    private Runnable onReadable = () -> {};
    private Runnable onWritable = () -> {};
    private Runnable onRefused = () -> {};
    private Runnable onCut;
    private Runnable onHeader;
    private long awaitedHeader;
    private long latestBytes;
    private long bytesUntilCut = Long.MAX_VALUE;
    private long stalledUntilNs;
    private long arrivedLength;
    private long lastArrivalNs;
    private long longestGapNs;
    private int unreadLength;
    /** How much of the first received segment has been read. */
    private int readOffset;

    private boolean isTransmitting;
    private boolean isBroken;
    private boolean isWriterClosed;
    private boolean isReaderClosed;
    private boolean hasEnded;
    private boolean isReset;

    private record Segment(byte[] bytes, long dueNs) {}

    SimulatedStream(VirtualScheduler scheduler, NetworkPath path) {
        this.scheduler = scheduler;
        this.path = path;
        this.lastArrivalNs = scheduler.nowNs();
    }

    void onReadable(Runnable listener) {
        onReadable = listener;
    }

    void onWritable(Runnable listener) {
        onWritable = listener;
    }

    /** @param listener runs when data arrives after the reader has closed its socket */
    void onRefused(Runnable listener) {
        onRefused = listener;
    }

    /** @param listener runs whenever the header of this kind of frame is written */
    void onFrame(int blockLength, long templateId, Runnable listener) {
        awaitedHeader = blockLength
                | templateId << 16
                | (long) MessageHeaderEncoder.SCHEMA_ID << 32
                | (long) MessageHeaderEncoder.SCHEMA_VERSION << 48;
        onHeader = listener;
    }

    boolean hasInHandshake(ByteBuf bytes) {
        return ByteBufUtil.indexOf(bytes, firstBytes) >= 0;
    }

    boolean hasRoom() {
        return unreadLength < path.windowLength();
    }

    /** Copies some of the readable bytes, and returns how many. */
    int write(ByteBuf source) {
        long segmentLength = Math.min(MAX_SEGMENT_LENGTH, path.bytesPerS() / SEGMENTS_PER_S + 1);
        int length =
                (int) Math.min(segmentLength, Math.min(source.readableBytes(), path.windowLength() - unreadLength));
        byte[] bytes = new byte
                [scheduler.random().nextInt(8) == 0 ? 1 + scheduler.random().nextInt(length) : length];
        source.getBytes(source.readerIndex(), bytes);
        unreadLength += bytes.length;
        firstBytes.writeBytes(bytes, 0, Math.min(bytes.length, firstBytes.writableBytes()));
        for (int i = 0; onHeader != null && i < bytes.length; i++) {
            latestBytes = latestBytes >>> Byte.SIZE | (long) bytes[i] << Long.SIZE - Byte.SIZE;
            if (latestBytes == awaitedHeader) {
                onHeader.run();
            }
        }
        send(bytes);
        return bytes.length;
    }

    void closeWriter() {
        send(FIN);
        isWriterClosed = true;
    }

    /** Resets the reader behind what has been transmitted. As in Linux, what waits in the send buffer is discarded. */
    void abort() {
        int transmittedCount = scheduler.random().nextInt(4) > 0 ? inFlight.size() : 1;
        while (inFlight.size() > transmittedCount) {
            inFlight.removeLast();
        }
        isWriterClosed = false;
        send(RST);
        isWriterClosed = true;
    }

    private void send(byte[] bytes) {
        if (!isBroken && !isWriterClosed) {
            inFlight.add(new Segment(bytes, scheduler.nowNs() + path.latencyNs()));
            transmit();
        }
    }

    private void transmit() {
        if (!isTransmitting && !inFlight.isEmpty()) {
            isTransmitting = true;
            Segment next = inFlight.element();
            long startNs = Math.max(next.dueNs(), blockedUntilNs());
            long transferNs = TimeUnit.SECONDS.toNanos(next.bytes().length) / path.bytesPerS();
            scheduler.after(Math.max(0, startNs - scheduler.nowNs()) + transferNs, () -> {
                isTransmitting = false;
                if (!inFlight.isEmpty() && scheduler.nowNs() >= blockedUntilNs()) {
                    arrive(inFlight.remove().bytes());
                }
                transmit();
            });
        }
    }

    private long blockedUntilNs() {
        return Math.max(stalledUntilNs, path.partitionedUntilNs());
    }

    private void arrive(byte[] bytes) {
        if (bytes == RST) {
            isReset = true;
        } else if (bytes == FIN) {
            hasEnded = true;
        } else if (isReaderClosed) {
            onRefused.run();
        } else if (bytes.length >= bytesUntilCut) {
            receive(Arrays.copyOf(bytes, (int) bytesUntilCut));
            breakOff();
            onCut.run();
        } else {
            bytesUntilCut -= bytes.length;
            receive(bytes);
        }
        onReadable.run();
    }

    private void receive(byte[] bytes) {
        received.add(bytes);
        arrivedLength += bytes.length;
        longestGapNs = longestSilenceNs();
        lastArrivalNs = scheduler.nowNs();
    }

    /** The longest time between two arrivals. */
    public long longestGapNs() {
        return longestGapNs;
    }

    /** The same, including the time since the last one. */
    public long longestSilenceNs() {
        return Math.max(longestGapNs, scheduler.nowNs() - lastArrivalNs);
    }

    /** How many bytes have reached the reader's kernel while its socket was open. */
    public long arrivedLength() {
        return arrivedLength;
    }

    boolean hasData() {
        return !received.isEmpty();
    }

    /** Takes at most one segment. */
    ByteBuf read(int maxLength) {
        byte[] segment = received.element();
        ByteBuf bytes = Unpooled.wrappedBuffer(segment, readOffset, Math.min(maxLength, segment.length - readOffset));
        readOffset += bytes.readableBytes();
        if (readOffset == segment.length) {
            received.remove();
            readOffset = 0;
        }
        if (!hasRoom()) {
            scheduler.after(path.latencyNs(), () -> onWritable.run());
        }
        unreadLength -= bytes.readableBytes();
        return bytes;
    }

    boolean isAtEnd() {
        return hasEnded && received.isEmpty();
    }

    boolean isReset() {
        return isReset;
    }

    boolean isBroken() {
        return isBroken;
    }

    /** Closes the reader's socket, whose other direction is given. Unread input makes that a reset. */
    void closeReader(SimulatedStream output) {
        if (!isReaderClosed && hasData()) {
            output.abort();
        } else {
            output.closeWriter();
        }
        isReaderClosed = true;
    }

    boolean isReaderClosed() {
        return isReaderClosed;
    }

    /** Nothing arrives for so long, not even the end of the stream; then all of it does. */
    public void stall(long durationNs) {
        stalledUntilNs = Math.max(stalledUntilNs, scheduler.nowNs() + durationNs);
    }

    /** Loses all that is in flight and all that follows. Neither side notices. */
    public void breakOff() {
        isBroken = true;
        inFlight.clear();
    }

    /** Breaks off after this many more bytes, at least one, and then runs the task. */
    public void breakOffAfter(long length, Runnable task) {
        bytesUntilCut = length;
        onCut = task;
    }

    /** Cancels a {@link #breakOffAfter} that has not happened yet. */
    void repair() {
        bytesUntilCut = Long.MAX_VALUE;
    }

    /** The reader gets a TCP reset after a delay. As in Linux, it can still read what has arrived by then. */
    public void reset(long delayNs) {
        scheduler.after(delayNs, () -> {
            isReset = true;
            breakOff();
            onReadable.run();
        });
    }
}
