package io.epona.system.simulation;

import io.epona.protocol.message.SenderProperties;
import io.epona.system.simulation.gateway.ProtocolClient.AckMode;
import io.epona.system.simulation.gateway.ProtocolClient.Delivery;
import io.epona.system.simulation.history.History;
import io.epona.system.simulation.history.Outcome;
import io.epona.system.simulation.history.Reader;
import io.epona.system.simulation.history.Work;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;

/** A STOMP subscription or an AMQP receiver that records in the history what it receives and settles. */
final class GatewaySubscription {
    private final Workload workload;
    private final History history;
    private final GatewayConnection connection;
    private final Source source;
    private final AckMode mode;
    private final boolean isTransacted;
    private final Reader reader;
    private final List<Received> unsettled = new ArrayList<>();
    /** The messages that the client has read and the application has not taken. */
    private Queue<Delivery> prefetched;

    /** @param work that would consume the message */
    record Received(int id, Delivery delivery, Work work) {}

    /** @param isExclusive whether the source has never had another consumer */
    GatewaySubscription(
            Workload workload,
            GatewayConnection connection,
            Source source,
            AckMode mode,
            boolean isTransacted,
            boolean isExclusive) {
        this.workload = workload;
        this.history = workload.history;
        this.connection = connection;
        this.source = source;
        this.mode = mode;
        this.isTransacted = isTransacted;
        reader = history.newGatewayReader(source.origin(), connection.session(), isExclusive);
    }

    void open(int prefetch) throws IOException {
        connection.count("subscribe " + mode, source);
        prefetched = connection.wire().newDeliveryQueue();
        if (source == Source.JOBS) {
            workload.jobs.onSubscribed(connection.gateway(), prefetched);
        }
        workload.beforeCall();
        connection.client().subscribe(source.address(), source.durableName(), mode, prefetch);
    }

    boolean isAutomatic() {
        return mode == AckMode.AUTO;
    }

    int unsettledCount() {
        return unsettled.size();
    }

    /** Returns null after the timeout. */
    Received receive(long timeoutNs) throws IOException {
        if (!connection.wire().await(() -> !prefetched.isEmpty(), timeoutNs)) {
            return null;
        }
        Work work = isTransacted ? connection.transaction() : history.begin(connection.session(), true);
        Received received = record(prefetched.remove(), work);
        if (isTransacted) {
            connection.settle(received.delivery(), received.delivery(), List.of(work), true);
        }
        if (isAutomatic() || isTransacted) {
            connection.client().replenish();
        }
        return received;
    }

    /** Takes the messages that the gateway has acknowledged up to its response to an orderly close. */
    void receiveRest() {
        while (!prefetched.isEmpty()) {
            record(prefetched.remove(), history.begin(connection.session(), true));
        }
    }

    private Received record(Delivery delivery, Work work) {
        int id = MessageBodies.verifiedId(delivery.properties(), delivery.body());
        workload.senders.onReceived(id, delivery.properties().get(SenderProperties.USER_ID));
        connection.count(delivery.isRedelivered() ? "redelivery" : "delivery", "m" + id + " " + work);
        history.receive(work, reader, id, delivery.isRedelivered());
        workload.jobs.onReceived(id);
        Received received = new Received(id, delivery, work);
        if (isAutomatic()) {
            history.setOutcome(work, Outcome.CONFIRMED);
        } else {
            unsettled.add(received);
        }
        return received;
    }

    /** Accepts or fails all that has been received. */
    void settle(boolean isAccepted) {
        if (unsettled.isEmpty()) {
            return;
        }
        workload.beforeCall();
        if (isTransacted) {
            connection.endTransaction(isAccepted);
        } else if (mode == AckMode.CUMULATIVE) {
            connection.settle(
                    unsettled.getFirst().delivery(),
                    unsettled.getLast().delivery(),
                    unsettled.stream().map(Received::work).toList(),
                    isAccepted);
        } else {
            Collections.shuffle(unsettled, workload.random);
            unsettled.forEach(
                    each -> connection.settle(each.delivery(), each.delivery(), List.of(each.work()), isAccepted));
        }
        if (!isTransacted) {
            unsettled.forEach(_ -> connection.client().replenish());
        }
        unsettled.clear();
    }

    /** Acknowledges what an earlier subscription has left unsettled, and returns whether there was any. */
    boolean acknowledgeLate(GatewaySubscription earlier) {
        // The ledger of the jobs has to know which delivery is the oldest unsettled one.
        if (isTransacted || isAutomatic() || source == Source.JOBS) {
            return false;
        }
        for (Received late : earlier.unsettled) {
            String kind = earlier.connection == connection ? "subscription" : "connection";
            connection.count("acknowledgement of an earlier " + kind, "m" + late.id());
            connection.acknowledgeLate(late.delivery(), late.work());
        }
        return !earlier.unsettled.isEmpty();
    }

    /** Waits for the gateway, and rolls back an open transaction. */
    void close() throws IOException {
        connection.count("unsubscribe", source);
        connection.endTransaction(false);
        connection.client().unsubscribe();
    }
}
