package io.epona.perf.machine;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.Pipe;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;

/**
 * Measures the machine's disk and loopback performance without a broker, which bounds what any broker can achieve. Each
 * measurement runs for about the given time after a short warm-up, on the calling thread and at most one more.
 */
public final class HardwareLimitsBenchmark {
    /** The longest message of {@link #scheduledDurableLoopback}. */
    public static final int MAX_MESSAGE_LENGTH = 4 << 20;

    private static final int BLOCK_LENGTH = 1 << 20;
    private static final int WARM_UP = 200;
    private static final int MESSAGE_LENGTH = 1024;
    private static final long SEQUENTIAL_LIMIT = 1L << 30;
    private static final int DIGITS = 3;

    private final Path directory;
    private final long spanNs;
    private final double intervalNs;

    /** @param directory directory for temporary files */
    public HardwareLimitsBenchmark(Path directory, long spanMs) {
        this(directory, spanMs, 0);
    }

    /**
     * Measures latencies at a fixed rate. A machine that idles between operations takes longer to wake up.
     *
     * @param ratePerS operations per second; 0: back to back
     */
    public HardwareLimitsBenchmark(Path directory, long spanMs, double ratePerS) {
        this.directory = directory;
        spanNs = TimeUnit.MILLISECONDS.toNanos(spanMs);
        intervalNs = ratePerS == 0 ? 0 : 1e9 / ratePerS;
    }

    private interface Step {
        void run() throws IOException;
    }

    private interface Measurement {
        Histogram of(Step step) throws IOException;
    }

    /** Latencies of writing {@code length} bytes to a zero-filled file, followed by {@code fdatasync}. */
    public Histogram sync(int length) throws IOException {
        try (FsyncProbeFile file = FsyncProbeFile.create(directory, length)) {
            return measure(file::write);
        }
    }

    /**
     * As {@link #sync}, but in a sparse file, as in a growing log: the file system must also allocate blocks and
     * persist that metadata.
     */
    public Histogram syncNew(int length) throws IOException {
        try (FsyncProbeFile file = FsyncProbeFile.createSparse(directory, length)) {
            return measure(file::write);
        }
    }

    /** Bytes per second when writing a file in 1 MiB blocks, including one fsync at the end. */
    public double sequentialBytesPerS() throws IOException {
        Path file = Files.createTempFile(directory, "perf-write", ".tmp");
        file.toFile().deleteOnExit();
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            ByteBuffer block = ByteBuffer.allocateDirect(BLOCK_LENGTH);
            long startNs = System.nanoTime();
            long written = 0;
            while (System.nanoTime() - startNs < spanNs && written < SEQUENTIAL_LIMIT) {
                written += channel.write(block.clear());
            }
            channel.force(false);
            return written / ((System.nanoTime() - startNs) / 1e9);
        } finally {
            Files.delete(file);
        }
    }

    /** Round-trip latencies of 1 KiB over loopback TCP to an echo thread. Both sides use blocking reads. */
    public Histogram loopback() throws IOException {
        return loopback(MESSAGE_LENGTH, () -> {}, this::measure);
    }

    /** As {@link #loopback}, with an fsync before each response: the minimum latency of a durable send. */
    public Histogram durableLoopback() throws IOException {
        try (FsyncProbeFile file = FsyncProbeFile.create(directory, MESSAGE_LENGTH)) {
            return loopback(MESSAGE_LENGTH, file::write, this::measure);
        }
    }

    /**
     * As {@link #durableLoopback}, but comparable with an open loop: a latency starts at the intended send time, and
     * all messages that are due share one round trip and fsync. Requires a rate.
     *
     * @param length of a request, which is what the fsync writes; at most {@link #MAX_MESSAGE_LENGTH}
     */
    public Histogram scheduledDurableLoopback(int length) throws IOException {
        if (intervalNs <= 0) {
            throw new IllegalStateException("a schedule requires a rate");
        }
        try (FsyncProbeFile file = FsyncProbeFile.create(directory, length)) {
            return loopback(length, file::write, this::measureFromSchedule);
        }
    }

    /** A response has the length of its request, but at most 1 KiB. */
    private Histogram loopback(int length, Step beforeResponse, Measurement measurement) throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (ServerSocket server = new ServerSocket(0, 1, loopback);
                Socket near = new Socket(loopback, server.getLocalPort());
                Socket far = server.accept()) {
            near.setTcpNoDelay(true);
            far.setTcpNoDelay(true);
            Thread echo = echo(far, length, beforeResponse);
            DataInputStream in = new DataInputStream(near.getInputStream());
            DataOutputStream out = new DataOutputStream(near.getOutputStream());
            byte[] message = new byte[length];
            Histogram histogram = measurement.of(() -> {
                out.write(message);
                in.readFully(message, 0, Math.min(length, MESSAGE_LENGTH));
            });
            near.shutdownOutput();
            join(echo);
            return histogram;
        }
    }

    /** As {@link #loopback}, but both sides spin on non-blocking reads, so that neither thread has to wake up. */
    public Histogram polledLoopback() throws IOException {
        try (ServerSocketChannel server =
                        ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                SocketChannel near = SocketChannel.open(server.getLocalAddress());
                SocketChannel far = server.accept()) {
            near.setOption(StandardSocketOptions.TCP_NODELAY, true).configureBlocking(false);
            far.setOption(StandardSocketOptions.TCP_NODELAY, true).configureBlocking(false);
            Thread echo = new Thread(() -> echo(far, far), "perf-echo");
            echo.setDaemon(true);
            echo.start();
            Histogram histogram = roundTrips(near, near);
            near.shutdownOutput();
            join(echo);
            return histogram;
        }
    }

    /** As {@link #loopback}, over two pipes: the cost of the two thread wake-ups alone. */
    public Histogram pipe() throws IOException {
        Pipe there = Pipe.open();
        Pipe back = Pipe.open();
        try (Pipe.SinkChannel out = there.sink();
                Pipe.SourceChannel in = back.source()) {
            Thread echo = new Thread(() -> echo(there.source(), back.sink()), "perf-echo");
            echo.setDaemon(true);
            echo.start();
            Histogram histogram = roundTrips(in, out);
            there.sink().close();
            join(echo);
            return histogram;
        }
    }

    private Histogram roundTrips(ReadableByteChannel in, WritableByteChannel out) throws IOException {
        ByteBuffer message = ByteBuffer.allocateDirect(MESSAGE_LENGTH);
        return measure(() -> {
            writeFully(out, message.clear());
            message.clear();
            while (message.hasRemaining()) {
                if (in.read(message) < 0) {
                    throw new EOFException("echo ended");
                }
            }
        });
    }

    private static void writeFully(WritableByteChannel out, ByteBuffer message) throws IOException {
        while (message.hasRemaining()) {
            out.write(message);
        }
    }

    private static void warmUp(Step step) throws IOException {
        for (int i = 0; i < WARM_UP; i++) {
            step.run();
        }
    }

    private Histogram measureFromSchedule(Step step) throws IOException {
        TimedWaitPrecision.minimise();
        warmUp(step);
        Histogram histogram = new Histogram(DIGITS);
        long startNs = System.nanoTime();
        long dueNs = 0;
        while (dueNs < spanNs) {
            long sentNs = awaitTime(startNs + dueNs) - startNs;
            step.run();
            long confirmedNs = System.nanoTime() - startNs;
            while (dueNs <= sentNs && dueNs < spanNs) {
                histogram.recordValue(confirmedNs - dueNs);
                dueNs = (long) (histogram.getTotalCount() * intervalNs);
            }
        }
        return histogram;
    }

    private Histogram measure(Step step) throws IOException {
        warmUp(step);
        Histogram histogram = new Histogram(DIGITS);
        long startNs = System.nanoTime();
        long beforeNs = startNs;
        for (long count = 1; beforeNs - startNs < spanNs; count++) {
            step.run();
            histogram.recordValue(System.nanoTime() - beforeNs);
            beforeNs = awaitTime(startNs + (long) (count * intervalNs));
        }
        return histogram;
    }

    private static long awaitTime(long timeNs) {
        long nowNs = System.nanoTime();
        while (nowNs - timeNs < 0) {
            LockSupport.parkNanos(timeNs - nowNs);
            nowNs = System.nanoTime();
        }
        return nowNs;
    }

    private static Thread echo(Socket socket, int length, Step beforeResponse) {
        Thread thread = new Thread(
                () -> {
                    byte[] message = new byte[length];
                    try (socket) {
                        InputStream in = socket.getInputStream();
                        while (in.readNBytes(message, 0, length) == length) {
                            beforeResponse.run();
                            socket.getOutputStream().write(message, 0, Math.min(length, MESSAGE_LENGTH));
                        }
                    } catch (IOException _) {
                        // The measuring thread sees the closed connection and reports it.
                    }
                },
                "perf-echo");
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    private static void echo(ReadableByteChannel in, WritableByteChannel out) {
        try (in;
                out) {
            ByteBuffer message = ByteBuffer.allocateDirect(MESSAGE_LENGTH);
            while (in.read(message) >= 0) {
                if (!message.hasRemaining()) {
                    writeFully(out, message.flip());
                    message.clear();
                }
            }
        } catch (IOException _) {
            // The measuring thread sees the closed channel and reports it.
        }
    }

    private static void join(Thread thread) {
        try {
            thread.join();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
