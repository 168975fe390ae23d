package io.epona.amqp.link;

import io.epona.amqp.frame.AmqpException;
import io.epona.amqp.message.Payload;
import io.epona.gateway.core.CoreError;
import io.epona.protocol.ErrorCode;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.Disposition;
import org.apache.qpid.protonj2.types.transport.Transfer;

/**
 * The deliveries of one session: it takes turns among the links that have messages, splits those into frames within
 * the client's window, and passes on the client's dispositions.
 */
final class OutgoingTransfers {
    /** Leaves a billion deliveries until an id has its sign bit set, which not every client may expect. */
    private static final int FIRST_DELIVERY_ID_BOUND = 1 << 30;

    private final LinkContext context;
    private final int channel;
    private final NavigableMap<Integer, SentDelivery> unsettled = new TreeMap<>();
    private final ArrayDeque<ConsumerLink> ready = new ArrayDeque<>();
    private final Runnable send = this::send;
    private int nextDeliveryId;
    private int nextTransferId;
    /** How many more frames the client takes. */
    private long window;

    // The message that is being sent; its link is null between messages.
    private ConsumerLink link;
    private Transfer transfer;
    private Payload payload;
    private int offset;

    OutgoingTransfers(LinkContext context, int channel, long window) {
        this.context = context;
        this.channel = channel;
        this.window = window;
        // After a reconnect, a client such as rhea sends a late outcome with its old id, which must match no delivery.
        this.nextDeliveryId = context.random().nextInt(FIRST_DELIVERY_ID_BOUND);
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
        while ((link != null || !ready.isEmpty()) && window > 0 && context.admits(send)) {
            if (link == null && !takeNext()) {
                continue;
            }
            offset = context.writer().transfer(channel, transfer, payload, offset);
            nextTransferId++;
            window--;
            if (offset == payload.length()) {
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
        context.holdOutput(payload.heldBytes());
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
        context.holdOutput(-payload.heldBytes());
        link = null;
        payload = null;
    }

    /** The cost depends on the unsettled deliveries in the range, however wide it is. */
    void onDisposition(Disposition disposition) {
        int first = (int) disposition.getFirst();
        int last = disposition.hasLast() ? (int) disposition.getLast() : first;
        if (last - first < 0 && disposition.getLast() < disposition.getFirst()) {
            throw new AmqpException(
                    AmqpError.INVALID_FIELD,
                    "disposition range is reversed: first=" + disposition.getFirst() + " last="
                            + disposition.getLast());
        }
        List<SentDelivery> affected = new ArrayList<>();
        if (first <= last) {
            affected.addAll(unsettled.subMap(first, true, last, true).values());
        } else {
            affected.addAll(unsettled.tailMap(first, true).values());
            affected.addAll(unsettled.headMap(last, true).values());
        }
        affected.forEach(delivery -> delivery.onDisposition(disposition.getState(), disposition.getSettled()));
        AmqpTransaction transaction =
                affected.isEmpty() ? context.transactions().find(disposition.getState()) : null;
        if (transaction != null) {
            // The end of their link has requeued them, so a commit would not consume them.
            transaction.fail(
                    new CoreError(ErrorCode.TAKEN_BY_OTHERS, "no such delivery: first=" + disposition.getFirst()));
        }
    }

    void remove(SentDelivery delivery) {
        unsettled.remove(delivery.id(), delivery);
    }

    /** Sends nothing more for a link that has ended. */
    void remove(ConsumerLink ended) {
        ready.remove(ended);
        if (link == ended) {
            endMessage();
        }
    }
}
