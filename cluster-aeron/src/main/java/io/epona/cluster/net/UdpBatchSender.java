package io.epona.cluster.net;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the consecutive datagrams for one destination with one system call, from which the kernel or the network card
 * makes the same packets as from single calls. Aeron's driver offers one datagram of a stream in each duty cycle. So
 * a batch leaves after the first cycle that adds nothing to it, and never waits for data that has yet to be written.
 *
 * <p>Whatever goes wrong on the way to a peer is packet loss for that peer alone. Confined to the driver's thread.
 */
public final class UdpBatchSender {
    /** With its headers, a batch must fit an IP packet. */
    static final int MAX_LENGTH = 65_000;

    /** The limit of Linux 4.18; later versions take more. */
    static final int MAX_DATAGRAMS = 64;

    private static final Logger LOGGER = LoggerFactory.getLogger(UdpBatchSender.class);

    private final UdpSendErrors errors;
    private final boolean isSupported;

    /** At most one that is not empty for each socket and destination. Empty ones are reused. */
    private final List<Batch> batches = new ArrayList<>();

    private boolean isCollecting;
    private boolean hasLoggedRefusal;

    private enum Outcome {
        SENT,
        LOST,
        BUFFER_FULL
    }

    UdpBatchSender(UdpSendErrors errors, boolean isSupported) {
        this.errors = errors;
        this.isSupported = isSupported;
    }

    /** Collects datagrams until {@link #flush}. At all other times each is sent at once. */
    public void begin() {
        isCollecting = isSupported;
    }

    /** Sends the batches to which the duty cycle that has just ended has added nothing. */
    public void endCycle() {
        for (int i = 0; i < batches.size(); i++) {
            Batch batch = batches.get(i);
            if (!batch.hasGrown) {
                batch.flush();
            }
            batch.hasGrown = false;
        }
    }

    /** Sends all batches. One that does not fit its socket's buffer stays for the next call. */
    public void flush() {
        isCollecting = false;
        for (int i = 0; i < batches.size(); i++) {
            batches.get(i).flush();
        }
    }

    /** Returns false only if the socket's buffer is full. The caller then offers the datagram again. */
    boolean send(DatagramChannel socket, ByteBuffer datagram, InetSocketAddress to) {
        if (to.isUnresolved()) {
            return true;
        }
        Batch batch = batchFor(socket, to);
        int length = datagram.remaining();
        boolean isAlone = !isCollecting || length > MAX_LENGTH / 2;
        if ((isAlone || !batch.accepts(length)) && !batch.flush()) {
            return false;
        } else if (isAlone) {
            return sendSingle(socket, datagram, to) != Outcome.BUFFER_FULL;
        }
        batch.add(datagram);
        return true;
    }

    private Batch batchFor(DatagramChannel socket, InetSocketAddress to) {
        Batch free = null;
        for (int i = 0; i < batches.size(); i++) {
            Batch batch = batches.get(i);
            if (batch.isEmpty()) {
                free = batch;
            } else if (batch.socket == socket && batch.to.equals(to)) {
                return batch;
            }
        }
        if (free == null) {
            free = new Batch();
            batches.add(free);
        }
        free.socket = socket;
        free.to = to;
        return free;
    }

    private Outcome sendSingle(DatagramChannel socket, ByteBuffer datagram, InetSocketAddress to) {
        try {
            return socket.send(datagram, to) > 0 ? Outcome.SENT : Outcome.BUFFER_FULL;
        } catch (IOException e) {
            errors.add(to.getAddress(), e.getMessage());
        } catch (UnsupportedAddressTypeException _) {
            errors.add(to.getAddress(), "this node's sockets are of another IP version");
        }
        return Outcome.LOST;
    }

    /** Datagrams of one length, of which the last may be shorter. */
    private final class Batch {
        private final ByteBuffer content = ByteBuffer.allocateDirect(MAX_LENGTH);
        private DatagramChannel socket;
        private InetSocketAddress to;
        private int datagramLength;
        private boolean hasGrown;

        boolean isEmpty() {
            return content.position() == 0;
        }

        boolean accepts(int length) {
            return length <= Math.min(datagramLength, content.remaining())
                    && content.position() % datagramLength == 0
                    && content.position() / datagramLength < MAX_DATAGRAMS;
        }

        void add(ByteBuffer datagram) {
            datagramLength = isEmpty() ? datagram.remaining() : datagramLength;
            content.put(datagram);
            hasGrown = true;
        }

        /** Returns whether the batch is empty afterwards. */
        boolean flush() {
            if (isEmpty() || !socket.isOpen()) {
                content.clear();
                return true;
            }
            content.flip();
            try {
                if (content.limit() > datagramLength) {
                    sendTogether();
                } else {
                    sendSingly();
                }
            } catch (IOException | UnsupportedAddressTypeException e) {
                // The route decides whether batches pass, and it may change. So the next batch is tried as well.
                if (sendSingly() && !hasLoggedRefusal) {
                    hasLoggedRefusal = true;
                    LOGGER.info(
                            "a batch of datagrams was refused, so they are sent singly; is the path's MTU too small"
                                    + " for cluster.mtu? to={} length={} cause={}",
                            to.getAddress().getHostAddress(),
                            datagramLength,
                            e.getMessage());
                }
            } finally {
                content.compact();
            }
            return isEmpty();
        }

        private void sendTogether() throws IOException {
            UdpOffload.UDP_SEGMENT.set(socket, datagramLength);
            try {
                socket.send(content, to);
            } finally {
                endSegmentation();
            }
        }

        /** Its failure is no refusal: the option would go on splitting single datagrams. */
        private void endSegmentation() {
            try {
                UdpOffload.UDP_SEGMENT.set(socket, 0);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /** Stops when the socket's buffer is full. Returns whether the socket has taken the first datagram. */
        private boolean sendSingly() {
            int end = content.limit();
            boolean isFirstSent = false;
            for (int start = 0; start < end; start = content.position()) {
                int next = Math.min(end, start + datagramLength);
                Outcome outcome = sendSingle(socket, content.limit(next), to);
                content.limit(end);
                if (outcome == Outcome.BUFFER_FULL) {
                    break;
                }
                isFirstSent |= start == 0 && outcome == Outcome.SENT;
                content.position(next);
            }
            return isFirstSent;
        }
    }
}
