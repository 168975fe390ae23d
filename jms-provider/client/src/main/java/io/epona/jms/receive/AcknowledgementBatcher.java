package io.epona.jms.receive;

import io.epona.jms.session.CloseDeadline;
import io.epona.jms.session.FrameWriter;
import io.epona.jms.session.LinkCall;
import io.epona.jms.session.SessionLink;
import io.epona.jms.session.SessionLock;
import io.epona.protocol.Protocol;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Batches the acknowledgements of a session. Marking a delivery is cheap; just before a flush, one frame is written for
 * everything marked since the last, and it is kept until the broker confirms it. The broker confirms on request: at
 * once if a caller waits or a closed consumer is retained until then, otherwise for many frames together. Guarded by
 * the session lock.
 */
public final class AcknowledgementBatcher {
    /** A confirmation is requested after this many frames. */
    private static final int CONFIRM_FRAMES = 64;
    /** A confirmation is requested after this many deliveries. */
    private static final int CONFIRM_DELIVERIES = 4_096;
    /** A confirmation is requested after this time, so that an idle session retains nothing. */
    private static final int CONFIRM_MS = 1_000;

    private record Sent(long sequence, List<AckRange> ranges) {}

    private final int sessionNumber;
    private final FrameWriter writer;
    private final SessionLink link;
    private final SessionLock lock;
    private final SessionTransport transport;
    private final SessionConsumerSet consumers;
    /** The consumers whose {@linkplain SessionReceiver#keepGroup kept groups} have yet to be written. */
    private final Set<ClientConsumer> keeping = new LinkedHashSet<>();

    private final ArrayDeque<Sent> unconfirmed = new ArrayDeque<>();
    private final Runnable beforeFlush = this::writeScheduled;
    private final Runnable onConfirmationTimer = this::onConfirmationTimer;
    private long lastSequence;
    /** The last sequence for which a confirmation was requested. */
    private long requestedSequence;

    private long unaskedDeliveries;
    private boolean isScheduled;

    /** The timer that requests a confirmation; null while there is none. */
    private Future<?> confirmationTimer;

    public AcknowledgementBatcher(
            int sessionNumber,
            FrameWriter writer,
            SessionLink link,
            SessionTransport transport,
            SessionConsumerSet consumers) {
        this.sessionNumber = sessionNumber;
        this.writer = writer;
        this.link = link;
        this.lock = link.lock();
        this.transport = transport;
        this.consumers = consumers;
    }

    /** Writes the marked acknowledgements with the next flush; while disconnected, {@link #reopen} does that. */
    void schedule() {
        if (!isScheduled) {
            isScheduled = writer.beforeFlush(beforeFlush, lock);
        }
    }

    /** Whether a flush is pending, which will take the lock and write what is marked by then. */
    boolean isScheduled() {
        return isScheduled;
    }

    /** Event loop, without the lock. */
    private void writeScheduled() {
        lock.lock();
        try {
            isScheduled = false;
            write();
        } finally {
            lock.unlock();
        }
    }

    /** Writes the marked acknowledgements; while disconnected, {@link #reopen} does that. */
    public void write() {
        if (!keeping.isEmpty()) {
            keeping.forEach(this::writeKeptGroup);
            keeping.clear();
        }
        List<AckRange> ranges = consumers.sendAcknowledgements();
        for (int from = 0; from < ranges.size(); from += Protocol.MAX_GROUP_COUNT) {
            add(ranges.subList(from, Math.min(ranges.size(), from + Protocol.MAX_GROUP_COUNT)));
        }
    }

    void keepGroup(ClientConsumer consumer, long groupHash) {
        consumer.keepGroup(groupHash);
        keeping.add(consumer);
    }

    private void writeKeptGroup(ClientConsumer consumer) {
        if (consumer.hasKeptGroup()
                && !consumer.isClosing()
                && link.allows(LinkCall.CONSUMER_FRAME)
                && transport.protocolVersion() >= Protocol.KEEP_GROUP_VERSION) {
            writer.write(SessionRequestEncoder.keepGroup(consumer.number(), consumer.keptGroup()));
        }
    }

    /** Like {@link #write}, and requests a confirmation as soon as they are durable. */
    void writeAndRequestConfirmation() {
        write();
        requestConfirmation();
    }

    /** Acknowledges a single delivery. */
    void writeOnly(ClientConsumer consumer, long deliveryId) {
        add(List.of(new AckRange(consumer, deliveryId, deliveryId)));
    }

    private void add(List<AckRange> ranges) {
        assert lock.isHeld();
        Sent sent = new Sent(++lastSequence, ranges);
        unconfirmed.add(sent);
        boolean isAwaited = false;
        for (AckRange range : ranges) {
            unaskedDeliveries += range.to() - range.from() + 1;
            isAwaited |= range.consumer().isClosing();
        }
        if (link.allows(LinkCall.CONSUMER_FRAME)) {
            write(sent);
            if (isAwaited
                    || lastSequence - requestedSequence >= CONFIRM_FRAMES
                    || unaskedDeliveries >= CONFIRM_DELIVERIES) {
                requestConfirmation();
            } else {
                requestConfirmationLater();
            }
        }
    }

    private void requestConfirmationLater() {
        if (confirmationTimer == null) {
            confirmationTimer = writer.schedule(onConfirmationTimer, CONFIRM_MS);
        }
    }

    /** Cancels the timer, which would keep the closed session and its buffers in memory. */
    public void close() {
        if (confirmationTimer != null) {
            confirmationTimer.cancel(false);
        }
    }

    /** Event loop, without the lock. */
    private void onConfirmationTimer() {
        lock.lock();
        try {
            confirmationTimer = null;
            requestConfirmation();
        } finally {
            lock.unlock();
        }
    }

    /** While disconnected, {@link #reopen} sends the request. */
    private void requestConfirmation() {
        if (lastSequence > requestedSequence) {
            requestedSequence = lastSequence;
            unaskedDeliveries = 0;
            if (link.allows(LinkCall.CONSUMER_FRAME)) {
                writeConfirmationRequest();
            }
        }
    }

    private void writeConfirmationRequest() {
        writer.write(SessionRequestEncoder.acknowledge(sessionNumber, lastSequence, List.of()));
    }

    private void write(Sent sent) {
        writer.write(SessionRequestEncoder.acknowledge(sessionNumber, sent.sequence, sent.ranges));
    }

    /** Resends the kept groups and the unconfirmed acknowledgements after a reconnect, then those marked since. */
    public void reopen() {
        keeping.clear();
        consumers.all().forEach(this::writeKeptGroup);
        unconfirmed.forEach(this::write);
        write();
        if (!unconfirmed.isEmpty()) {
            // A waiting caller may have requested its confirmation on the lost link.
            requestedSequence = lastSequence;
            writeConfirmationRequest();
        }
    }

    /** @param onConfirmed called with the consumer of each confirmed range, so possibly several times per consumer */
    void confirmTo(long sequence, Consumer<ClientConsumer> onConfirmed) {
        while (!unconfirmed.isEmpty() && unconfirmed.peek().sequence <= sequence) {
            for (AckRange range : unconfirmed.poll().ranges) {
                range.consumer().deliveries().confirm(range.from(), range.to());
                onConfirmed.accept(range.consumer());
            }
        }
    }

    /** Blocks until everything marked so far is durable; returns false on a timeout or connection failure. */
    public boolean awaitConfirmed(CloseDeadline deadline) {
        writeAndRequestConfirmation();
        long sequence = lastSequence;
        BooleanSupplier isConfirmed = () -> unconfirmed.isEmpty() || unconfirmed.peek().sequence > sequence;
        link.awaitResponse(LinkCall.EXCHANGE, isConfirmed, deadline);
        return isConfirmed.getAsBoolean();
    }
}
