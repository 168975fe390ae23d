package io.epona.amqp.link;

import io.epona.amqp.frame.AmqpCodec;
import io.epona.amqp.frame.FrameWriter;
import io.epona.gateway.FrameGate;
import io.epona.gateway.GatewaySocket;
import io.epona.gateway.core.CoreConnection;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** The state that the sessions and links of one open connection share. */
public final class LinkContext {
    private final GatewaySocket socket;
    private final FrameWriter writer;
    private final FrameGate gate;
    private final AmqpCodec codec;
    private final MessageConverter converter;
    private final String containerId;
    private final Transactions transactions;
    /** The sessions that have messages to send once the socket takes them, in the order of their turns. */
    private final Set<Runnable> stalled = new LinkedHashSet<>();

    private long heldBytes;
    private long partialInputBytes;
    private long pendingOutputBytes;

    /** @param containerId the client's, to which its subscription names belong */
    public LinkContext(
            GatewaySocket socket,
            FrameWriter writer,
            FrameGate gate,
            AmqpCodec codec,
            MessageConverter converter,
            String containerId) {
        this.socket = socket;
        this.writer = writer;
        this.gate = gate;
        this.codec = codec;
        this.converter = converter;
        this.containerId = containerId;
        this.transactions = new Transactions(socket.core(), random().nextLong());
    }

    CoreConnection core() {
        return socket.core();
    }

    RandomGenerator random() {
        return socket.host().platform().random();
    }

    FrameWriter writer() {
        return writer;
    }

    FrameGate gate() {
        return gate;
    }

    AmqpCodec codec() {
        return codec;
    }

    MessageConverter converter() {
        return converter;
    }

    String containerId() {
        return containerId;
    }

    Transactions transactions() {
        return transactions;
    }

    /** Whether the socket takes another transfer. If not, the task runs once when it does. */
    boolean admits(Runnable continuation) {
        boolean isWritable = socket.isWritable();
        if (!isWritable) {
            stalled.add(continuation);
        }
        return isWritable;
    }

    /** Continues the deliveries that the socket has held up. */
    public void onWritable() {
        while (!stalled.isEmpty() && socket.isWritable()) {
            Runnable next = stalled.iterator().next();
            stalled.remove(next);
            next.run();
        }
    }

    /** Runs a task later, unless the connection has ended by then. */
    Future<?> schedule(long delayMs, Runnable task) {
        return socket.channel().eventLoop().schedule(() -> core().guard(task), delayMs, TimeUnit.MILLISECONDS);
    }

    /** Charges state to the gateway's budget; a negative amount frees it. */
    void hold(long bytes) {
        heldBytes += bytes;
    }

    /** Likewise for a message that is arriving. */
    void holdInput(long bytes) {
        partialInputBytes += bytes;
    }

    /** Likewise for a message that is being sent. */
    void holdOutput(long bytes) {
        pendingOutputBytes += bytes;
    }

    /** How much input the connection may hold at present before it is paused. */
    long inputLimit() {
        return socket.inputLimit();
    }

    /** The size of the messages of which only the first frames have arrived. */
    public long partialInputBytes() {
        return partialInputBytes;
    }

    /** The size of the messages of which only the first frames have been written. */
    public long pendingOutputBytes() {
        return pendingOutputBytes;
    }

    /** The estimated size of the sessions, links, transactions and unsettled deliveries. */
    public long stateBytes() {
        return heldBytes + transactions.heldBytes();
    }
}
