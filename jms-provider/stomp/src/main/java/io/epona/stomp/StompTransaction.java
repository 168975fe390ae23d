package io.epona.stomp;

import io.epona.gateway.core.Completion;
import io.epona.gateway.core.CoreConnection;
import io.epona.gateway.core.CoreConsumer;
import io.epona.gateway.core.CoreTransaction;
import io.epona.gateway.core.Settlement;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/** A transaction of the core, and the {@code NACK}s that wait for its end. */
final class StompTransaction {
    private static final int BASE_BYTES = 2_048;
    private static final int SETTLEMENT_BYTES = 32;

    private final CoreConnection core;
    private final CoreTransaction transaction;
    private final List<Nack> nacks = new ArrayList<>();
    private long settlementCount;

    private record Nack(Subscription subscription, long deliveryId, Settlement settlement) {}

    StompTransaction(CoreConnection core) {
        this.core = core;
        this.transaction = core.begin();
    }

    /** If the core rejects the message, the commit fails. */
    void send(byte[] message) {
        transaction.send(message, Completion.IGNORED);
    }

    void settle(Subscription subscription, long deliveryId, Settlement settlement) {
        settlementCount++;
        if (settlement == Settlement.ACKNOWLEDGE) {
            transaction.acknowledge(subscription.consumer(), deliveryId);
        } else {
            nacks.add(new Nack(subscription, deliveryId, settlement));
        }
    }

    void commit(Completion outcome) {
        transaction.commit(error -> {
            if (error != null || nacks.isEmpty()) {
                outcome.done(error);
            } else {
                forEachNack((consumer, nack) -> consumer.settle(nack.deliveryId(), nack.settlement()));
                core.consumers().whenSettled(() -> outcome.done(null));
            }
        });
    }

    /** One rollback redelivers all its messages, so that they keep their order. */
    void abort(Completion outcome) {
        forEachNack((consumer, nack) -> transaction.acknowledge(consumer, nack.deliveryId()));
        transaction.rollback(() -> outcome.done(null));
    }

    private void forEachNack(BiConsumer<CoreConsumer, Nack> action) {
        for (Nack nack : nacks) {
            // Closing a subscription has requeued its deliveries.
            if (!nack.subscription().isClosed()) {
                action.accept(nack.subscription().consumer(), nack);
            }
        }
    }

    long heldBytes() {
        return BASE_BYTES + SETTLEMENT_BYTES * settlementCount;
    }
}
