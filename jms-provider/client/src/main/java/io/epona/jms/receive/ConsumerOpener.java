package io.epona.jms.receive;

import io.epona.jms.session.ErrorCodeAndText;
import io.epona.jms.session.FrameWriter;
import io.epona.jms.session.RequestsAwaitingResponse;
import io.epona.jms.session.SessionLock;
import io.epona.protocol.EponaUri;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.DestinationKind;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Opens the consumers of a session on a link, and reopens them after a reconnect. Guarded by the session lock. */
public final class ConsumerOpener {
    /** The most deliveries listed per frame, so that one frame does not delay others for long. */
    private static final int PIECE_COUNT = 4_000;

    private final int sessionNumber;
    private final EponaUri uri;
    private final FrameWriter writer;
    private final SessionLock lock;
    private final SessionConsumerSet consumers;
    private final ConsumerFlowControl flow;
    private final RequestsAwaitingResponse requests;
    private final SessionTransport transport;
    private final Set<ClientConsumer> pending = new LinkedHashSet<>();
    private final List<DeliveryLostInOutage> lostDeliveries = new ArrayList<>();
    private Runnable onEachResponse = () -> {};
    private Runnable beforeReopen = () -> {};

    public ConsumerOpener(
            int sessionNumber,
            EponaUri uri,
            FrameWriter writer,
            SessionLock lock,
            SessionConsumerSet consumers,
            ConsumerFlowControl flow,
            RequestsAwaitingResponse requests,
            SessionTransport transport) {
        this.sessionNumber = sessionNumber;
        this.uri = uri;
        this.writer = writer;
        this.lock = lock;
        this.consumers = consumers;
        this.flow = flow;
        this.requests = requests;
        this.transport = transport;
    }

    public void onEachResponse(Runnable action) {
        onEachResponse = action;
    }

    void beforeReopen(Runnable action) {
        beforeReopen = action;
    }

    public void onLost() {
        // The lost deliveries stay: the next resume does not declare them, so the broker cannot reject them again.
        pending.clear();
        for (ClientConsumer consumer : consumers.all()) {
            consumer.setOpenOnLink(false);
            consumer.on(FetchEvent.STOP);
            // The broker repeats a limit that still applies.
            consumer.prefetch().limit(0);
            // A listener may have waited for this shard before it asks the others.
            consumer.arrived();
        }
    }

    /**
     * Gives up all deliveries instead of reclaiming them. The promoted site may lack a message, and if its clock is
     * behind, it may have given that number to another one, which the acknowledgement would then remove.
     */
    public void onForcedPromotion() {
        for (ClientConsumer consumer : consumers.all()) {
            if (consumer.spec().survivesRestart()) {
                loseAll(consumer);
            }
        }
    }

    /** Gives up the deliveries that a restarted broker can reject only while it remembers the connection. */
    public void loseSharedNonDurable() {
        for (ClientConsumer consumer : consumers.all()) {
            if (consumer.spec().options().isShared() && !consumer.spec().survivesRestart()) {
                loseAll(consumer);
            }
        }
    }

    /** The topics of the open non-durable subscribers that a broker has known. */
    public List<String> nonDurableTopics() {
        return consumers.all().stream()
                .filter(each -> each.state() == ClientConsumer.State.OPEN && each.failure() == null)
                .filter(each -> each.openRequest() != null)
                .map(ClientConsumer::spec)
                .filter(spec -> spec.kind() == DestinationKind.TOPIC && !spec.survivesRestart())
                .map(ConsumerDestinationSpec::destination)
                .toList();
    }

    private void loseAll(ClientConsumer consumer) {
        consumer.deliveries().markAllLost((id, wasAcknowledged) -> noteRefused(consumer, id, wasAcknowledged));
    }

    /**
     * Reopens all consumers, reclaiming their unacknowledged deliveries.
     *
     * @param isSameIncarnation whether the broker is the same incarnation that made those deliveries
     * @param undone deliveries that are marked as acknowledged, but whose transaction is being rolled back
     */
    public void reopen(boolean isSameIncarnation, Stream<AckRange> undone) {
        beforeReopen.run();
        Map<ClientConsumer, List<AckRange>> undoneByConsumer =
                undone.collect(Collectors.groupingBy(AckRange::consumer));
        for (ClientConsumer consumer : consumers.all()) {
            if (consumer.failure() == null) {
                consumer.onReopened();
                ConsumerDeliveryTracker deliveries = consumer.deliveries();
                if (!isSameIncarnation) {
                    deliveries.loseNonPersistent();
                }
                // A restarted broker knows nothing of a non-durable subscription's deliveries, and may have reused
                // their message numbers.
                boolean isHolding = isSameIncarnation || consumer.spec().survivesRestart();
                open(
                        consumer,
                        true,
                        isHolding
                                ? held(deliveries, undoneByConsumer.getOrDefault(consumer, List.of()))
                                : DeliveriesReclaimedOnResume.NONE);
            }
        }
    }

    private DeliveriesReclaimedOnResume held(ConsumerDeliveryTracker deliveries, List<AckRange> undone) {
        DeliveriesReclaimedOnResume held = deliveries.toReclaim();
        undone.forEach(range -> held.markRolledBack(range.from(), range.to()));
        for (int i = 0; flow.isRecoveryInDoubt() && i < held.count(); i++) {
            if (deliveries.isUnacknowledged(held.id(i))) {
                held.markRolledBack(held.id(i), held.id(i));
            }
        }
        return held;
    }

    /** Opens a new consumer. */
    void open(ClientConsumer consumer) {
        open(consumer, false, consumer.deliveries().toReclaim());
        if (consumer.isShortLived()) {
            flow.grantSingle(consumer);
        }
    }

    private void open(ClientConsumer consumer, boolean isResumed, DeliveriesReclaimedOnResume held) {
        assert lock.isHeld();
        RequestsAwaitingResponse.Request request = consumer.openRequest();
        if (request == null || request.isComplete()) {
            request = requests.addFrameless(() -> onResponse(consumer));
            consumer.openWith(request);
        }
        pending.add(consumer);
        DeliveriesReclaimedOnResume.Piece piece = held.first(PIECE_COUNT);
        writer.write(SessionRequestEncoder.openConsumer(
                request.number(), sessionNumber, consumer, uri, isResumed, piece, flow.isRecoveryInDoubt()));
        while (piece.countBehind() > 0) {
            piece = piece.next(PIECE_COUNT);
            writer.write(SessionRequestEncoder.heldMore(consumer.number(), piece));
        }
    }

    public boolean hasAllResponses() {
        return pending.isEmpty();
    }

    /** Whether the response to this consumer's open request is pending. */
    boolean isAwaiting(ClientConsumer consumer) {
        return pending.contains(consumer);
    }

    /**
     * Whether a resume that is under way has taken a delivery from the current transaction, which is not yet
     * rollback-only.
     */
    public boolean hasLostUnacknowledged() {
        return !lostDeliveries.isEmpty() && lostDeliveries.stream().anyMatch(delivery -> !delivery.wasAcknowledged());
    }

    /** Returns and clears the deliveries that the application has received and that went to other consumers. */
    public List<DeliveryLostInOutage> takeLostDeliveries() {
        // The session is requeueing its unacknowledged deliveries anyway.
        lostDeliveries.removeIf(delivery -> !delivery.wasAcknowledged() && flow.isRecovering());
        List<DeliveryLostInOutage> refused = List.copyOf(lostDeliveries);
        lostDeliveries.clear();
        return refused;
    }

    /** Marks deliveries as possibly lost to other consumers. Call this before the open request completes. */
    void onRefused(ClientConsumer consumer, Set<Long> deliveryIds) {
        if (deliveryIds.contains(Protocol.ALL_DELIVERIES)) {
            loseAll(consumer);
        }
        consumer.deliveries()
                .markLost(deliveryIds, (id, wasAcknowledged) -> noteRefused(consumer, id, wasAcknowledged));
    }

    /**
     * Marks the non-persistent deliveries of an earlier broker incarnation as possibly lost to other consumers. They
     * were not reclaimed, so the broker cannot reject them. Call this before the open request completes.
     *
     * <p>Otherwise: 1. The hold ends, and another consumer commits the message. 2. The broker restarts. 3. This client
     * resumes, and commits it too.
     */
    void onHoldEnded(ClientConsumer consumer) {
        // A restart always ends the reservation of a non-durable subscription's messages. That must not roll back all
        // its transactions, so the broker rejects all deliveries if the reservation had ended earlier.
        if (consumer.spec().survivesRestart()) {
            onRefused(consumer, consumer.deliveries().lostNonPersistentIds());
        }
    }

    private void noteRefused(ClientConsumer consumer, long deliveryId, boolean wasAcknowledged) {
        lostDeliveries.add(new DeliveryLostInOutage(consumer, deliveryId, wasAcknowledged));
    }

    private void onResponse(ClientConsumer consumer) {
        ErrorCodeAndText rejection = consumer.openRequest().rejection();
        if (rejection == null) {
            onOpened(consumer);
        } else {
            onRefused(consumer, rejection);
        }
        pending.remove(consumer);
        onEachResponse.run();
    }

    private void onOpened(ClientConsumer consumer) {
        consumer.setOpenOnLink(true);
        if (consumer.state() == ClientConsumer.State.OPENING) {
            consumer.moveTo(ClientConsumer.State.OPEN);
        } else if (consumer.state() == ClientConsumer.State.CLOSED) {
            // The consumer was reopened only to reclaim its unacknowledged deliveries.
            long deliveredTo = consumer.keptTo();
            requests.begin(
                    number -> SessionRequestEncoder.closeConsumer(number, consumer.number(), deliveredTo), () -> {});
        }
        flow.grant(consumer);
        consumer.arrived();
        lock.signalArrival();
    }

    private void onRefused(ClientConsumer consumer, ErrorCodeAndText rejection) {
        if (consumer.state() != ClientConsumer.State.OPENING && consumer.spec().survivesRestart()) {
            transport.consumerHistory().onRequeued();
        }
        // The subscription is deleted or has another owner, so all its deliveries are lost.
        loseAll(consumer);
        if (consumer.state() == ClientConsumer.State.CLOSING) {
            requests.complete(consumer.closeRequest().number(), null);
        } else if (consumer.state() == ClientConsumer.State.OPEN) {
            consumer.fail(rejection);
            consumer.arrived();
            lock.signalArrival();
            transport.reportClosedConsumer(
                    new ErrorCodeAndText(rejection.code(), "consumer gets no more messages: " + rejection.text()));
        }
    }
}
