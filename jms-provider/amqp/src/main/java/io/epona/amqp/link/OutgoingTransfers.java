package io.epona.amqp.link;

import io.epona.amqp.frame.AmqpException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.Disposition;
import org.apache.qpid.protonj2.types.transport.Transfer;

/**
 * The deliveries of one session: it takes turns among the links that have messages, splits those into frames within
 * the client's window, and passes on the client's dispositions.
 */
final class OutgoingTransfers {
    private final LinkContext context;
    private final int channel;
    private final Map<Integer, SentDelivery> unsettled = new LinkedHashMap<>();
    private final ArrayDeque<ConsumerLink> ready = new ArrayDeque<>();
    private int nextDeliveryId;
    private int nextTransferId;
    /** How many more frames the client takes. */
    private long window;

    // The message that is being sent; its link is null between messages.
    private ConsumerLink link;
    private Transfer transfer;
    private byte[] payload;
    private int offset;

    OutgoingTransfers(LinkContext context, int channel, long window) {
        this.context = context;
        this.channel = channel;
        this.window = window;
    }

    int nextTransferId() {
        return nextTransferId;
    }

    void setWindow(int nextIncomingId, long incomingWindow) {
        window = incomingWindow - Integer.toUnsignedLong(nextTransferId - nextIncomingId);
    }

    /** Gives a link a turn. It must not have one already. */
    void add(ConsumerLink readyLink) {
        ready.add(readyLink);
    }

    boolean isSending(ConsumerLink any) {
        return link == any;
    }

    /** Sends as much as the client's window and the socket allow. */
    void send() {
        while ((link != null || !ready.isEmpty()) && window > 0 && context.admits(this)) {
            if (link == null && !takeNext()) {
                continue;
            }
            offset = context.writer().transfer(channel, transfer, payload, offset);
            nextTransferId++;
            window--;
            if (offset == payload.length) {
                ConsumerLink sender = link;
                endMessage();
                sender.onSent();
            }
        }
    }

    private boolean takeNext() {
        ConsumerLink next = ready.remove();
        ConsumerLink.Message message = next.poll();
        if (message == null) {
            return false;
        }
        ready.add(next);
        int id = nextDeliveryId++;
        link = next;
        payload = message.payload();
        offset = 0;
        context.hold(payload.length);
        transfer = new Transfer()
                .setHandle(next.endpoint().request().getHandle())
                .setDeliveryId(id)
                .setDeliveryTag(ByteBuffer.allocate(Integer.BYTES).putInt(id).array())
                .setMessageFormat(0)
                .setSettled(next.isPresettled());
        if (!next.isPresettled()) {
            unsettled.put(id, new SentDelivery(next, id, message.delivery()));
        }
        return true;
    }

    private void endMessage() {
        context.hold(-payload.length);
        link = null;
        payload = null;
    }

    /** The cost is bounded by the number of unsettled deliveries, however wide the range. */
    void onDisposition(Disposition disposition) {
        int first = (int) disposition.getFirst();
        int span = disposition.hasLast() ? (int) disposition.getLast() - first : 0;
        long count = Integer.toUnsignedLong(span) + 1;
        if (span < 0 && disposition.getLast() < disposition.getFirst()) {
            throw new AmqpException(
                    AmqpError.INVALID_FIELD,
                    "disposition range is reversed: first=" + disposition.getFirst() + " last="
                            + disposition.getLast());
        }
        List<SentDelivery> affected = new ArrayList<>();
        if (count <= unsettled.size()) {
            for (int i = 0; i < count; i++) {
                affected.add(unsettled.get(first + i));
            }
        } else {
            unsettled.values().stream()
                    .filter(delivery -> Integer.toUnsignedLong(delivery.id() - first) < count)
                    .forEach(affected::add);
        }
        for (SentDelivery delivery : affected) {
            if (delivery != null) {
                delivery.onDisposition(disposition.getState(), disposition.getSettled());
            }
        }
    }

    void remove(SentDelivery delivery) {
        unsettled.remove(delivery.id(), delivery);
    }

    /** Forgets the deliveries of a link that has ended. */
    void removeAll(ConsumerLink ended) {
        ready.remove(ended);
        if (link == ended) {
            endMessage();
        }
        unsettled.values().stream()
                .filter(delivery -> delivery.link() == ended)
                .toList()
                .forEach(SentDelivery::forget);
    }
}
