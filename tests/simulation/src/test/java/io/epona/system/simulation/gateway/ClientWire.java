package io.epona.system.simulation.gateway;

import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.buffer.Unpooled;
import io.epona.system.simulation.gateway.ProtocolClient.Delivery;
import io.epona.system.simulation.world.BlockingSocket;
import io.epona.system.simulation.world.VirtualScheduler;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * The socket of a {@link ProtocolClient}, with the deliveries that it has read. It reads only while its caller waits.
 */
public final class ClientWire {
    public static final long FOREVER_NS = Long.MAX_VALUE / 2;

    private final BlockingSocket socket;
    private final VirtualScheduler scheduler;
    private final long silenceNs;
    private final ByteBuf input = Unpooled.buffer();
    private Queue<Delivery> deliveries = new ArrayDeque<>();
    private Predicate<ByteBuf> frameReader;
    /** When the gateway counts as silent, unless there is input. */
    private long silentNs;
    /** Null until the gateway has ended the connection or one of its links. */
    private String failure;

    /** @param silenceNs after which a waiting client gives up */
    public ClientWire(BlockingSocket socket, VirtualScheduler scheduler, long silenceNs) {
        this.socket = socket;
        this.scheduler = scheduler;
        this.silenceNs = silenceNs;
        this.silentNs = scheduler.nowNs() + silenceNs;
    }

    /** @param reader consumes one frame, or returns false if that is incomplete */
    void readWith(Predicate<ByteBuf> reader) {
        frameReader = reader;
    }

    public BlockingSocket socket() {
        return socket;
    }

    /** Returns the queue that gets the deliveries from now on, for a new subscription. */
    public Queue<Delivery> newDeliveryQueue() {
        deliveries = new ArrayDeque<>();
        return deliveries;
    }

    Queue<Delivery> deliveries() {
        return deliveries;
    }

    void fail(String error) {
        failure = failure == null ? error : failure;
    }

    /** @throws IOException if the connection fails, ends or falls silent first */
    public void await(BooleanSupplier condition) throws IOException {
        await(condition, FOREVER_NS);
    }

    /** Returns false after the timeout. */
    public boolean await(BooleanSupplier condition, long timeoutNs) throws IOException {
        long endNs = scheduler.nowNs() + timeoutNs;
        while (!condition.getAsBoolean()) {
            if (failure != null) {
                throw new IOException(failure);
            } else if (socket.hasInput()) {
                read();
            } else if (socket.isAtEnd()) {
                throw new IOException("socket is closed");
            } else if (scheduler.nowNs() >= silentNs) {
                throw new IOException("gateway is silent");
            } else if (scheduler.nowNs() >= endNs) {
                return false;
            } else {
                socket.awaitEvent(Math.min(endNs, silentNs) - scheduler.nowNs());
            }
        }
        return true;
    }

    /** Blocks until the kernel has all that was written. */
    public void flush() throws IOException {
        await(socket::isFlushed);
    }

    /** Reads what has arrived, without blocking. */
    public void readAvailable() {
        while (socket.hasInput()) {
            read();
        }
    }

    private void read() {
        silentNs = scheduler.nowNs() + silenceNs;
        input.discardSomeReadBytes().writeBytes(socket.read());
        boolean hasRead = true;
        while (hasRead && input.isReadable()) {
            hasRead = frameReader.test(input);
        }
    }
}
