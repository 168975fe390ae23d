package io.epona.jms.admin;

import io.epona.protocol.ErrorCode;
import io.epona.protocol.reason.ReasonTexts;
import jakarta.jms.JMSException;
import jakarta.jms.ResourceAllocationException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Moves messages out of one queue to one target after the other, within one limit. A target that would evict messages
 * gets no more, and does not keep the other targets from theirs. For one thread; methods block.
 */
final class MessageMove {
    private final EponaAdmin admin;
    private final String queue;
    private final long limit;
    private final LongConsumer progress;
    /** The selectors of the messages whose target is full. */
    private final List<String> stopped = new ArrayList<>();

    private JMSException firstRejection;
    private long count;
    private long leftInFlight;

    MessageMove(EponaAdmin admin, String queue, long limit, LongConsumer progress) {
        this.admin = admin;
        this.queue = queue;
        this.limit = limit;
        this.progress = progress;
    }

    boolean isAtLimit() {
        return count >= limit;
    }

    void to(MoveTarget target, String selector) throws JMSException {
        long before = count;
        long rest = limit == EponaAdmin.NO_LIMIT ? limit : limit - count;
        try {
            MessagesHandled moved = admin.move(queue, target, selector, rest, total -> {
                count = before + total;
                progress.accept(count);
            });
            leftInFlight += moved.leftInFlight();
        } catch (ResourceAllocationException e) {
            if (!ReasonTexts.isWouldEvict(e.getMessage())) {
                throw e;
            }
            stopped.add(selector);
            firstRejection = firstRejection == null ? e : firstRejection;
        }
    }

    /** @throws ResourceAllocationException if messages remain because their target is full */
    MessagesHandled result() throws JMSException {
        if (firstRejection == null) {
            return new MessagesHandled(count, leftInFlight);
        }
        String targets = stopped.size() > 1 ? " fullTargets=" + stopped.size() : "";
        throw new ResourceAllocationException(
                firstRejection.getMessage() + targets + " moved=" + count + " remaining=" + remaining(),
                ErrorCode.RESOURCES_EXHAUSTED.label());
    }

    private String remaining() {
        long remaining = 0;
        try {
            for (String selector : stopped) {
                MessageCount left = admin.count(queue, selector);
                remaining += left.messages() + left.inFlight();
            }
        } catch (JMSException e) {
            // The caller must still learn why the move has stopped, and how far it has got.
            return "unknown";
        }
        return Long.toString(remaining);
    }
}
