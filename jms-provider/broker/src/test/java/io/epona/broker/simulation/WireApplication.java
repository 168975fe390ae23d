package io.epona.broker.simulation;

import io.epona.protocol.Protocol;
import io.epona.protocol.wire.AcknowledgeConfirmedDecoder;
import io.epona.protocol.wire.BrowsedDecoder;
import io.epona.protocol.wire.ConsumerOpenedDecoder;
import io.epona.protocol.wire.CreateTemporaryEncoder;
import io.epona.protocol.wire.DeliveryBatchDecoder;
import io.epona.protocol.wire.DeliveryDecoder;
import io.epona.protocol.wire.DisconnectEncoder;
import io.epona.protocol.wire.HeldRefusedDecoder;
import io.epona.protocol.wire.PrefetchLimitDecoder;
import io.epona.protocol.wire.ProducerCreditDecoder;
import io.epona.protocol.wire.ResumeCompleteEncoder;
import io.epona.protocol.wire.SendConfirmedDecoder;
import io.epona.protocol.wire.SendRejectedDecoder;
import io.epona.testing.driver.BrokerSetup;
import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelSessionId;
import io.epona.testing.driver.ModelTestFeature;
import io.epona.testing.driver.ObservedDelivery;
import io.epona.testing.model.TransactionsModel;
import io.epona.testing.production.Login;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/**
 * One incarnation of an application: a connection with a session of each mode, its consumers and temporary
 * destinations.
 */
final class WireApplication {
    final WireConnection wire;
    final Map<Integer, WireConsumer> consumers = new LinkedHashMap<>();
    final Set<ModelDestinationName> temporaries = new LinkedHashSet<>();
    /** Messages received by the active browser. */
    final List<ObservedDelivery> browsed = new ArrayList<>();

    private final SimulatedNode broker;
    private final List<WireSession> sessions = new ArrayList<>();
    private final List<ObservedDelivery> deliveries;
    private final List<String> refused = new ArrayList<>();

    /**
     * @param id of its connection; no other has the next few
     * @param deliveries is given what its consumers get
     */
    WireApplication(
            SimulatedNode broker,
            WireCoverage coverage,
            BrokerSetup setup,
            int client,
            long id,
            List<ObservedDelivery> deliveries) {
        this.broker = broker;
        this.deliveries = deliveries;
        String clientId = client < ModelSessionId.CLIENTS ? ModelSessionId.clientId(client) : "";
        boolean isChecked =
                setup.has(ModelTestFeature.CHECKED_TRANSACTIONS) && client == TransactionsModel.CHECKED_CLIENT;
        wire = new WireConnection(
                broker,
                coverage,
                id,
                login(setup, client),
                clientId,
                compression(setup),
                setup.isGateway(client),
                this::onFrame);
        for (ModelSessionId.Mode mode : ModelSessionId.Mode.values()) {
            sessions.add(new WireSession(wire, new ModelSessionId(client, mode), id + mode.ordinal(), isChecked));
        }
        wire.connect();
        sessions.forEach(WireSession::open);
    }

    private static Login login(BrokerSetup setup, int client) {
        if (client == ModelSessionId.CLIENTS) {
            return Login.OPERATOR;
        }
        return setup.has(ModelTestFeature.CHECKED_TRANSACTIONS) ? Login.CHECKING_APPLICATION : Login.APPLICATION;
    }

    private static WireConnection.Compression compression(BrokerSetup setup) {
        if (!setup.isCompressing()) {
            return WireConnection.Compression.RECEIVES;
        }
        return WireConnection.Compression.SENDS_AND_RECEIVES;
    }

    WireSession session(ModelSessionId.Mode mode) {
        return sessions.get(mode.ordinal());
    }

    private boolean onFrame(WireConnection.Frame frame) {
        switch (frame.template()) {
            case DeliveryDecoder.TEMPLATE_ID ->
                onDelivery(new DeliveryDecoder().wrapAndApplyHeader(frame.buffer(), 0, frame.header()));
            case DeliveryBatchDecoder.TEMPLATE_ID ->
                WireBatches.splitDeliveries(frame.buffer()).forEach(this::onDelivery);
            case BrowsedDecoder.TEMPLATE_ID ->
                onBrowsed(new BrowsedDecoder().wrapAndApplyHeader(frame.buffer(), 0, frame.header()));
            case HeldRefusedDecoder.TEMPLATE_ID -> {
                HeldRefusedDecoder more =
                        new HeldRefusedDecoder().wrapAndApplyHeader(frame.buffer(), 0, frame.header());
                more.refused().forEach(each -> refused.add(more.consumer() + "/" + each.deliveryId()));
            }
            case PrefetchLimitDecoder.TEMPLATE_ID -> {
                // The model decides on the credit.
            }
            case SendConfirmedDecoder.TEMPLATE_ID,
                    SendRejectedDecoder.TEMPLATE_ID,
                    ProducerCreditDecoder.TEMPLATE_ID,
                    AcknowledgeConfirmedDecoder.TEMPLATE_ID ->
                sessions.get(frame.buffer().getInt(Protocol.HEADER_LENGTH)).onFrame(frame);
            default -> {
                return false;
            }
        }
        return true;
    }

    private void onDelivery(DeliveryDecoder frame) {
        WireConsumer consumer = consumers.get((int) frame.consumer());
        if (consumer == null || frame.deliveryId() != consumer.nextDeliveryId++) {
            throw new AssertionError("unexpected delivery: consumer=" + frame.consumer() + " id=" + frame.deliveryId());
        }
        byte[] message = new byte[frame.messageLength()];
        frame.getMessage(message, 0, message.length);
        wire.checkReceived(message);
        ObservedDelivery delivery =
                WireMessages.decode(consumer.id, frame.deliveryId(), frame.deliveryCount(), message, frame.checksum());
        broker.checkNumber(frame.messageNumber(), delivery.id());
        consumer.held.put(
                delivery.tag(),
                new WireConsumer.Held(frame.messageNumber(), delivery.headers().isPersistent()));
        deliveries.add(delivery);
    }

    private void onBrowsed(BrowsedDecoder frame) {
        byte[] message = new byte[frame.messageLength()];
        frame.getMessage(message, 0, message.length);
        wire.checkReceived(message);
        browsed.add(WireMessages.decode(0, frame.messageNumber(), frame.deliveryCount(), message, frame.checksum()));
    }

    /** Forgets deliveries that are settled, and closed consumers that hold no others. */
    void forget(List<ObservedDelivery> settled) {
        settled.forEach(delivery -> consumers.get(delivery.consumer()).held.remove(delivery.tag()));
        consumers.values().removeIf(consumer -> consumer.isClosed && consumer.held.isEmpty());
    }

    /**
     * The first half of resuming: connects, and states its temporary destinations, sessions, consumers and what they
     * hold.
     *
     * @param settling deliveries whose acknowledgement is under way. The broker may refuse these, and no others
     */
    void reopen(Random random, List<ObservedDelivery> settling) {
        if (wire.connect()) {
            consumers
                    .values()
                    .forEach(consumer ->
                            consumer.held.values().removeIf(held -> consumer.isVolatile() || !held.isPersistent()));
        }
        temporaries.forEach(this::createTemporary);
        sessions.forEach(WireSession::open);
        for (WireConsumer consumer : consumers.values()) {
            if (!consumer.isClosed || !consumer.held.isEmpty()) {
                reopen(consumer, random.nextBoolean() ? Protocol.MAX_GROUP_COUNT : 1);
            }
        }
        settling.forEach(delivery -> refused.remove(delivery.consumer() + "/" + delivery.tag()));
        if (!refused.isEmpty()) {
            throw new AssertionError("held messages are refused in time: " + refused);
        }
    }

    private void reopen(WireConsumer consumer, int inFirstFrame) {
        WireConnection.Frame opened = consumer.open(wire, true, inFirstFrame).accepted();
        new ConsumerOpenedDecoder()
                .wrapAndApplyHeader(opened.buffer(), 0, opened.header())
                .refused()
                .forEach(each -> refused.add(consumer.id + "/" + each.deliveryId()));
        if (consumer.isClosed) {
            consumer.close(wire);
        }
    }

    /** The second half of resuming: replays open transactions. */
    void finishResume() {
        sessions.forEach(WireSession::replay);
        wire.write(new ResumeCompleteEncoder()
                .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                .shortLived((short) 0)
                .limit());
    }

    void createTemporary(ModelDestinationName destination) {
        wire.ask(request -> new CreateTemporaryEncoder()
                        .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                        .request(request)
                        .destinationKind(WireMessages.kind(destination))
                        .destination(destination.name())
                        .limit())
                .accepted();
    }

    /** Disconnects gracefully, with or without closing its sessions first. */
    void close(boolean closesSessions) {
        if (closesSessions) {
            sessions.forEach(WireSession::close);
        }
        wire.write(new DisconnectEncoder()
                .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                .code(0)
                .reason("")
                .limit());
    }
}
