package io.epona.cluster.net;

import io.aeron.driver.NetworkPublication;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.ToIntBiFunction;
import java.util.function.UnaryOperator;
import org.agrona.BitUtil;
import org.agrona.concurrent.NanoClock;

/**
 * Sends the leader's log to each follower within that follower's receive window. Aeron sends to all at the rate of the
 * fastest, which overflows the sockets of the others. Here a follower whose window is full is skipped, and gets the
 * rest from the log's buffer when it reports progress, so that it delays nobody. Confined to the Raft thread.
 */
final class LogFanOut {
    private static final long HEARTBEAT_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Aeron sends a setup frame every 100 ms, and the first before any follower has subscribed to the new log. */
    private static final int SETUP_REPEATS = 20;

    private static final long SETUP_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(4);

    private final UnaryOperator<ByteBuffer> seal;
    private final ToIntBiFunction<ByteBuffer, InetSocketAddress> socket;
    private final NanoClock clock;
    private final List<Follower> followers = new ArrayList<>();
    private final DataHeaderFlyweight frame = new DataHeaderFlyweight();
    private final DataHeaderFlyweight heartbeat =
            new DataHeaderFlyweight(ByteBuffer.allocateDirect(DataHeaderFlyweight.HEADER_LENGTH));

    private final ByteBuffer firstSetup = ByteBuffer.allocateDirect(SetupFlyweight.HEADER_LENGTH);
    private boolean hasSetup;
    private int setupsLeft;
    private long setupDueNs;

    /** The latest stream of this socket; null if it has ended. */
    private NetworkPublication log;

    private int initialTermId;
    private int termLength;

    /** The position up to which Aeron has sent the log. */
    private long logEnd;

    /** The follower for which Aeron is retransmitting; otherwise null. */
    private Follower onlyReceiver;

    private int firstIndex;

    private static final class Follower {
        private final String endpoint;
        private final long registrationId;
        private InetSocketAddress address;

        /** False until it reports a window. It then gets every datagram, which is how it finds the stream. */
        private boolean hasWindow;

        private long consumedPosition;
        private long limitPosition;
        private long sentPosition;
        private long sentNs;

        Follower(String endpoint, InetSocketAddress address, long registrationId) {
            this.endpoint = endpoint;
            this.address = address;
            this.registrationId = registrationId;
        }

        /**
         * A request to retransmit may arrive after the report that its gap is filled. The duplicates would take the
         * room of the window, which has moved on.
         *
         * @param length 0 for a heartbeat
         */
        boolean accepts(long position, int length) {
            return !hasWindow
                    || position < sentPosition && position + length > consumedPosition
                    || position == sentPosition && (length == 0 || position + length <= limitPosition);
        }
    }

    /**
     * @param seal encrypts a datagram; the result is valid until the next call
     * @param socket sends a datagram, and returns 0 if it cannot
     */
    LogFanOut(UnaryOperator<ByteBuffer> seal, ToIntBiFunction<ByteBuffer, InetSocketAddress> socket, NanoClock clock) {
        this.seal = seal;
        this.socket = socket;
        this.clock = clock;
        heartbeat.headerType(HeaderFlyweight.HDR_TYPE_DATA).flags(DataHeaderFlyweight.BEGIN_AND_END_FLAGS);
    }

    void add(String endpoint, InetSocketAddress address, long registrationId) {
        followers.add(new Follower(endpoint, address, registrationId));
    }

    /** Removes one entry, as Aeron does, even if the address was added twice. */
    void remove(InetSocketAddress address) {
        followers.remove(followerAt(address));
    }

    void remove(long registrationId) {
        followers.removeIf(follower -> follower.registrationId == registrationId);
    }

    /** Passes each follower's {@code HOST:PORT} and address. */
    void forEachFollower(BiConsumer<String, InetSocketAddress> action) {
        followers.forEach(follower -> action.accept(follower.endpoint, follower.address));
    }

    void onResolved(String endpoint, InetSocketAddress address) {
        for (Follower follower : followers) {
            if (follower.endpoint.equals(endpoint)) {
                follower.address = address;
                // Another node at the old address may have reported the window.
                follower.hasWindow = false;
            }
        }
    }

    void onOpened(NetworkPublication stream) {
        log = stream;
        logEnd = 0;
        hasSetup = false;
        setupsLeft = 0;
        followers.forEach(follower -> follower.hasWindow = false);
    }

    void onClosed(NetworkPublication stream) {
        log = stream == log ? null : log;
    }

    /** Returns false if the socket has refused the datagram, which Aeron then offers again. */
    boolean send(ByteBuffer plain) {
        frame.wrap(plain, plain.position(), plain.remaining());
        int type = frame.headerType();
        boolean isData = type == HeaderFlyweight.HDR_TYPE_DATA || type == HeaderFlyweight.HDR_TYPE_PAD;
        if (isData && isLog(frame.sessionId())) {
            return sendData(plain);
        } else if (type == HeaderFlyweight.HDR_TYPE_SETUP) {
            onSetup(new SetupFlyweight(frame));
        }
        ByteBuffer datagram = seal.apply(plain);
        boolean isSent = true;
        for (Follower follower : followers) {
            isSent &= sendTo(follower, datagram);
        }
        return isSent;
    }

    /** Every stream begins with this frame. */
    private void onSetup(SetupFlyweight setup) {
        if (isLog(setup.sessionId())) {
            initialTermId = setup.initialTermId();
            termLength = setup.termLength();
            logEnd = Math.max(logEnd, positionOf(setup.activeTermId(), setup.termOffset()));
            if (!hasSetup) {
                hasSetup = true;
                setup.getBytes(0, firstSetup.clear(), SetupFlyweight.HEADER_LENGTH);
                setupsLeft = SETUP_REPEATS;
                setupDueNs = clock.nanoTime() + SETUP_INTERVAL_NS;
            }
        }
    }

    /** Repeats a new log's first setup frame for the followers that have not joined, which shortens a failover. */
    void repeatSetup() {
        if (setupsLeft > 0 && log != null && clock.nanoTime() - setupDueNs >= 0) {
            setupsLeft--;
            setupDueNs = clock.nanoTime() + SETUP_INTERVAL_NS;
            ByteBuffer datagram = seal.apply(firstSetup.clear());
            followers.stream().filter(follower -> !follower.hasWindow).forEach(follower -> sendTo(follower, datagram));
        }
    }

    private boolean sendData(ByteBuffer plain) {
        long position = positionOf(frame.termId(), frame.termOffset());
        int length = frame.frameLength() == 0 ? 0 : plain.remaining();
        long end = position + lengthInLog(length);
        logEnd = Math.max(logEnd, end);
        long nowNs = clock.nanoTime();
        ByteBuffer datagram = seal.apply(plain);
        boolean isSent = true;
        // The followers take turns, so that a nearly full send buffer does not always refuse the same one.
        firstIndex = firstIndex + 1 < followers.size() ? firstIndex + 1 : 0;
        for (int i = 0; i < followers.size(); i++) {
            Follower follower = followers.get((firstIndex + i) % followers.size());
            // Aeron retransmits only half a term. A follower that is further behind catches up from the archive.
            follower.hasWindow &= logEnd - follower.consumedPosition <= termLength / 2;
            if ((onlyReceiver == null || onlyReceiver == follower) && follower.accepts(position, length)) {
                if (sendTo(follower, datagram)) {
                    follower.sentPosition = Math.max(follower.sentPosition, end);
                    follower.sentNs = nowNs;
                } else {
                    isSent = false;
                }
            }
        }
        sendHeartbeats(nowNs);
        return isSent;
    }

    /** Exceeds the datagram's length if that ends with padding, of which only the header is sent. */
    private int lengthInLog(int datagramLength) {
        int offset = 0;
        while (offset < datagramLength) {
            offset += BitUtil.align(FrameDescriptor.frameLength(frame, offset), FrameDescriptor.FRAME_ALIGNMENT);
        }
        return offset;
    }

    /** Keeps the stream of a skipped follower alive, and lets it notice that the last datagrams for it were lost. */
    private void sendHeartbeats(long nowNs) {
        for (int i = 0; i < followers.size(); i++) {
            Follower follower = followers.get(i);
            if (follower.hasWindow && nowNs - follower.sentNs >= HEARTBEAT_INTERVAL_NS) {
                follower.sentNs = nowNs;
                heartbeat.sessionId(log.sessionId()).streamId(log.streamId());
                heartbeat.termId(termIdOf(follower.sentPosition)).termOffset(termOffsetOf(follower.sentPosition));
                sendTo(follower, seal.apply(heartbeat.byteBuffer()));
            }
        }
    }

    private boolean sendTo(Follower follower, ByteBuffer datagram) {
        int start = datagram.position();
        boolean isSent = socket.applyAsInt(datagram, follower.address) > 0;
        datagram.position(start);
        return isSent;
    }

    /** Until the next call, only the follower at this address gets data. With null or an unknown address, all do. */
    void restrictTo(InetSocketAddress address) {
        onlyReceiver = followerAt(address);
    }

    private Follower followerAt(InetSocketAddress address) {
        for (int i = 0; i < followers.size(); i++) {
            if (followers.get(i).address.equals(address)) {
                return followers.get(i);
            }
        }
        return null;
    }

    void onStatus(StatusMessageFlyweight status, InetSocketAddress source) {
        Follower follower = followerAt(source);
        if (follower == null || !isLog(status.sessionId())) {
            return;
        }
        // A flag means that the follower has not joined the stream yet, or has left it.
        if (status.flags() != 0 || !log.isValidStatusMessage(status)) {
            follower.hasWindow = false;
            return;
        } else if (!follower.hasWindow) {
            follower.hasWindow = true;
            follower.sentPosition = logEnd;
            follower.limitPosition = 0;
        }
        long position = positionOf(status.consumptionTermId(), status.consumptionTermOffset());
        follower.consumedPosition = position;
        follower.sentPosition = Math.max(follower.sentPosition, position);
        follower.limitPosition = Math.max(follower.limitPosition, position + status.receiverWindowLength());
        catchUp(follower);
    }

    /** Aeron passes the frames to {@link #send}, from one term at a time. */
    private void catchUp(Follower follower) {
        long end = Math.min(logEnd, follower.limitPosition);
        long position = -1;
        onlyReceiver = follower;
        try {
            while (position < follower.sentPosition && follower.sentPosition < end) {
                position = follower.sentPosition;
                int offset = termOffsetOf(position);
                log.resend(termIdOf(position), offset, (int) Math.min(end - position, termLength - offset));
            }
        } finally {
            onlyReceiver = null;
        }
    }

    private boolean isLog(int sessionId) {
        return log != null && log.sessionId() == sessionId;
    }

    private long positionOf(int termId, int termOffset) {
        return (long) (termId - initialTermId) * termLength + termOffset;
    }

    private int termIdOf(long position) {
        return initialTermId + (int) (position / termLength);
    }

    private int termOffsetOf(long position) {
        return (int) (position % termLength);
    }
}
