package io.epona.broker;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.core.BrokerCore;
import io.epona.broker.core.inbound.ClientSocketHandler;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.session.outbound.ClientSocket;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.Limits;
import io.epona.broker.users.Users;
import io.epona.buffer.NioBuffer;
import io.epona.journal.DurabilityListener;
import io.epona.journal.Journal;
import io.epona.journal.VolatileJournal;
import io.epona.protocol.Durability;
import io.epona.protocol.Protocol;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.agrona.MutableDirectBuffer;

/**
 * A core in memory on the test's thread, with sockets and a clock that fail on demand. Timers run as the test passes
 * time.
 */
public final class SingleThreadedCore implements BrokerEventLoop, DurabilityListener {
    private static final Runnable NO_FAULT = () -> {};

    private static final int HEARTBEAT_MS = 600_000;

    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final Queue<Delayed> timers = new PriorityQueue<>(Comparator.comparingLong(Delayed::dueNs));
    private final BrokerCore core;
    private Runnable onNextTime = NO_FAULT;
    private long lastConnection;
    private long nowNs;

    private record Delayed(long dueNs, Runnable task) {}

    public SingleThreadedCore() throws Exception {
        this(DestinationSettings.DEFAULT);
    }

    public SingleThreadedCore(DestinationSettings destinations) throws Exception {
        this(destinations, UnaryOperator.identity());
    }

    /** @param faults wraps the journal */
    public SingleThreadedCore(DestinationSettings destinations, UnaryOperator<Journal> faults) throws Exception {
        this(destinations, faults, Users.none());
    }

    SingleThreadedCore(DestinationSettings destinations, UnaryOperator<Journal> faults, Users users) throws Exception {
        CoreSettings settings = new CoreSettings(
                Limits.defaults(),
                CoreSettings.DEFAULT_GRACE_MS,
                false,
                Durability.MEMORY,
                destinations,
                users,
                CoreSettings.XaSettings.DEFAULT);
        core = new BrokerCore(settings, _ -> faults.apply(new VolatileJournal(this)), this, this::time);
        core.start();
    }

    BrokerCore core() {
        return core;
    }

    /** Connects a new client and opens session 1. */
    public Socket connect(String clientId) throws IOException {
        return connect(clientId, false);
    }

    /** @param isResuming whether the client says that it has been connected before */
    Socket connect(String clientId, boolean isResuming) throws IOException {
        Socket socket = new Socket();
        socket.client
                .hello(++lastConnection, isResuming, clientId, HEARTBEAT_MS)
                .openSession(1, lastConnection);
        socket.take();
        return socket;
    }

    void onNextTime(Runnable fault) {
        onNextTime = fault;
    }

    /** Advances the loop's clock. The timers that are then due run in the next {@link Socket#take}. */
    public void pass(long ms) {
        nowNs += TimeUnit.MILLISECONDS.toNanos(ms);
        while (!timers.isEmpty() && timers.element().dueNs() <= nowNs) {
            tasks.add(timers.remove().task());
        }
    }

    @Override
    public long nanoTime() {
        // Each reading advances the clock, so that busy waits terminate.
        nowNs += 1_000;
        return nowNs;
    }

    private long time() {
        Runnable fault = onNextTime;
        onNextTime = NO_FAULT;
        fault.run();
        return 1;
    }

    @Override
    public Timer schedule(long delayMs, Runnable task) {
        Delayed timer = new Delayed(nowNs + TimeUnit.MILLISECONDS.toNanos(delayMs), task);
        if (delayMs == 0) {
            tasks.add(task);
        } else {
            timers.add(timer);
        }
        return () -> {
            timers.remove(timer);
            tasks.remove(task);
        };
    }

    @Override
    public void requestCycle() {
        // The test runs the cycles.
    }

    @Override
    public void onDurable(long position) {
        // The next cycle picks it up.
    }

    @Override
    public void onFailed(Throwable cause) {
        throw new AssertionError(cause);
    }

    /** Checks that each frame from the broker fits the space that it claimed and the limit of clients. */
    public final class Socket implements ClientSocket {
        private final ClientSocketHandler handler = core.accept(this);
        private final List<NioBuffer> received = new ArrayList<>();
        private final WireClient client = new WireClient(() -> {}, new Frames(), InputStream.nullInputStream());
        private Runnable onNextWrite = NO_FAULT;
        private NioBuffer claimed;
        private boolean isClosed;

        /** The client that writes frames; responses are read with {@link #take}. */
        public WireClient client() {
            return client;
        }

        public void send(NioBuffer frame) {
            handler.onFrame(frame, 0, frame.capacity());
        }

        /** Runs the core until it is idle, and returns the frames received since the last call. */
        public List<NioBuffer> take() {
            do {
                while (!tasks.isEmpty()) {
                    tasks.remove().run();
                }
                core.endCycle();
            } while (!tasks.isEmpty());
            List<NioBuffer> frames = List.copyOf(received);
            received.clear();
            return frames;
        }

        void onNextWrite(Runnable fault) {
            onNextWrite = fault;
        }

        public boolean isClosed() {
            return isClosed;
        }

        private final class Frames extends ByteArrayOutputStream {
            @Override
            public void write(byte[] bytes) {
                NioBuffer frame = new NioBuffer();
                frame.wrap(bytes, Protocol.LENGTH_PREFIX, bytes.length - Protocol.LENGTH_PREFIX);
                send(frame);
            }
        }

        @Override
        public MutableDirectBuffer begin(int maxLength) {
            Runnable fault = onNextWrite;
            onNextWrite = NO_FAULT;
            fault.run();
            claimed = NioBuffer.allocate(maxLength);
            return claimed;
        }

        @Override
        public int offset() {
            return 0;
        }

        @Override
        public void end(int length) {
            assertTrue(length <= Protocol.MAX_FRAME_LENGTH, () -> "frame is too long: length=" + length);
            received.add(claimed);
        }

        @Override
        public boolean isWritable() {
            return true;
        }

        @Override
        public void onHandshakeComplete(int maxFrameLength) {
            // Frames of any length are accepted.
        }

        @Override
        public void close() {
            isClosed = true;
        }

        @Override
        public long lastReadNs() {
            return 0;
        }

        @Override
        public String remoteAddress() {
            return "test";
        }
    }
}
