package io.epona.broker.simulation;

import io.epona.protocol.wire.CloseConsumerEncoder;
import io.epona.protocol.wire.HeldMoreEncoder;
import io.epona.protocol.wire.OpenConsumerEncoder;
import io.epona.testing.driver.ModelConsumerSpec;
import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelSessionId;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** What a client knows of one of its consumers. */
final class WireConsumer {
    final int id;
    final ModelConsumerSpec spec;
    final ModelSessionId session;
    /** The deliveries that are not settled, by their ids. */
    final SortedMap<Long, Held> held = new TreeMap<>();

    long nextDeliveryId = 1;
    boolean isClosed;

    record Held(long messageNumber, boolean isPersistent) {}

    /** @param spec of a loaded consumer, that of its source */
    WireConsumer(int id, ModelSessionId session, ModelConsumerSpec spec) {
        this.id = id;
        this.session = session;
        this.spec = spec;
    }

    /** Whether its queue or subscription ends with the broker. */
    boolean isVolatile() {
        ModelDestinationName destination = spec.destination();
        return destination.isTemporary()
                || destination.isTopic() && !spec.kind().isDurable();
    }

    private String subscriptionScope() {
        return ModelSessionId.clientId(spec.session().client());
    }

    /** Whether both consume from the same non-durable subscription. */
    boolean sharesSubscriptionWith(WireConsumer other) {
        return spec.id() == other.spec.id()
                || spec.kind() == ModelConsumerSpec.Kind.SHARED
                        && other.spec.kind() == ModelConsumerSpec.Kind.SHARED
                        && spec.subscription().equals(other.spec.subscription())
                        && subscriptionScope().equals(other.subscriptionScope());
    }

    /**
     * Opens it, or opens it again with what it holds.
     *
     * @param inFirstFrame how many deliveries {@code OpenConsumer} names at most; {@code HeldMore} has the others
     */
    WireConnection.Frame open(WireConnection wire, boolean isResumed, int inFirstFrame) {
        wire.setSubscriptionScope(subscriptionScope());
        List<Long> ids = List.copyOf(held.keySet());
        List<Long> first = ids.subList(0, Math.min(inFirstFrame, ids.size()));
        List<Long> more = ids.subList(first.size(), ids.size());
        long request = wire.post(number -> encodeOpen(wire, number, isResumed, first, more.size()));
        if (!more.isEmpty()) {
            HeldMoreEncoder frame = new HeldMoreEncoder()
                    .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                    .consumer(id);
            HeldMoreEncoder.HeldEncoder group = frame.heldCount(more.size());
            more.forEach(tag -> group.next()
                    .deliveryId(tag)
                    .messageNumber(held.get(tag).messageNumber())
                    .rolledBack((short) 0));
            wire.write(frame.limit());
        }
        return wire.response(request);
    }

    private int encodeOpen(WireConnection wire, long request, boolean isResumed, List<Long> tags, int moreCount) {
        OpenConsumerEncoder frame = new OpenConsumerEncoder()
                .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                .request(request)
                .session(session.mode().ordinal())
                .consumer(id)
                .destinationKind(WireMessages.kind(spec.destination()))
                .nextDeliveryId(nextDeliveryId)
                .shortLived((short) (id % 3 == 0 ? 1 : 0))
                .closed((short) 0)
                .recallable((short) 0)
                .settledTo(0)
                .heldMore(moreCount)
                .priority(spec.priority())
                .from(isResumed ? ModelConsumerSpec.NOW : position(spec.fromMs()));
        frame.flags()
                .clear()
                .resumed(isResumed)
                .batches(id % 4 != 0)
                .durable(spec.kind().isDurable())
                .shared(spec.kind().isShared())
                .noLocal(spec.isNoLocal());
        OpenConsumerEncoder.HeldEncoder group = frame.heldCount(tags.size());
        tags.forEach(tag -> group.next()
                .deliveryId(tag)
                .messageNumber(held.get(tag).messageNumber())
                .rolledBack((short) 0));
        return frame.destination(spec.destination().name())
                .subscription(spec.subscription())
                .selector(spec.selector().text())
                .limit();
    }

    /** A start in history is given as the last microsecond before it. */
    static long position(long fromMs) {
        return fromMs <= ModelConsumerSpec.START ? fromMs : TimeUnit.MILLISECONDS.toMicros(fromMs) - 1;
    }

    /** Closes the consumer. The broker keeps its unacknowledged deliveries for the session. */
    void close(WireConnection wire) {
        isClosed = true;
        wire.ask(request -> new CloseConsumerEncoder()
                        .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                        .request(request)
                        .consumer(id)
                        .deliveredTo(held.isEmpty() ? 0 : held.lastKey())
                        .limit())
                .accepted();
    }
}
