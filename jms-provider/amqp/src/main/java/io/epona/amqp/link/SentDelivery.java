package io.epona.amqp.link;

import io.epona.gateway.core.CoreConsumer;
import io.epona.gateway.core.CoreDelivery;
import io.epona.gateway.core.CoreTransaction;
import io.epona.gateway.core.Settlement;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.Modified;
import org.apache.qpid.protonj2.types.messaging.Outcome;
import org.apache.qpid.protonj2.types.messaging.Rejected;
import org.apache.qpid.protonj2.types.transactions.TransactionalState;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.apache.qpid.protonj2.types.transport.Role;

/** A message that the client has been sent, until its outcome has taken effect. */
final class SentDelivery implements AmqpTransaction.Delivery {
    private static final int ESTIMATED_BYTES = 192;
    private static final Modified FAILED = new Modified(true, false);

    private final ConsumerLink link;
    private final int id;
    private final long coreId;
    private final long expirationMs;
    private boolean isSettledByClient;

    // Set while the outcome waits for a transaction.
    private AmqpTransaction transaction;
    private Outcome outcome;

    /** @param id the session's delivery id */
    SentDelivery(ConsumerLink link, int id, CoreDelivery delivery) {
        this.link = link;
        this.id = id;
        this.coreId = delivery.id();
        this.expirationMs = delivery.expirationMs();
        link.unsettled().add(this);
        link.context().hold(ESTIMATED_BYTES);
    }

    int id() {
        return id;
    }

    void onDisposition(DeliveryState state, boolean isSettled) {
        isSettledByClient |= isSettled;
        if (transaction != null) {
            // The transaction decides, even if the client settles with a plain outcome meanwhile.
            return;
        } else if (state instanceof TransactionalState transactional && transactional.getOutcome() != null) {
            join(transactional);
        } else if (state instanceof Outcome given) {
            outcome = given;
            if (isSettledByClient) {
                link.onSettled(coreId, settlement());
            } else {
                link.settle(coreId, settlement());
            }
            conclude(state);
        } else if (isSettled) {
            link.onSettled(coreId, link.releasesByDefault() ? Settlement.RELEASE : Settlement.REDELIVER);
            forget();
        }
    }

    private void join(TransactionalState state) {
        transaction = link.context().transactions().find(state);
        if (transaction == null) {
            // Its rollback has overtaken this disposition.
            link.source().settle(coreId, Settlement.REDELIVER);
            conclude(FAILED);
        } else {
            outcome = state.getOutcome();
            transaction.add(this);
        }
    }

    /** Translates the client's outcome into a settlement for the core. */
    private Settlement settlement() {
        return switch (outcome) {
            case Accepted _ -> Settlement.ACKNOWLEDGE;
            case Modified modified
            when modified.isUndeliverableHere() -> {
                // Qpid JMS reports a message that has expired in its prefetch buffer like this.
                long nowMs = link.context().core().nowMs();
                yield expirationMs != 0 && expirationMs <= nowMs ? Settlement.EXPIRE : Settlement.DEAD_LETTER;
            }
            case Modified modified when modified.isDeliveryFailed() -> Settlement.REDELIVER;
            case Rejected _ -> Settlement.DEAD_LETTER;
            case null, default -> Settlement.RELEASE;
        };
    }

    /** Does nothing unless the outcome is {@code accepted}. */
    @Override
    public void acknowledgeIn(CoreTransaction core) {
        if (outcome instanceof Accepted && link.source() instanceof CoreConsumer consumer) {
            core.acknowledge(consumer, coreId);
        }
    }

    @Override
    public void onDischarged(boolean isCommitted) {
        if (settlement() != Settlement.ACKNOWLEDGE) {
            link.source().settle(coreId, isCommitted ? settlement() : Settlement.REDELIVER);
        }
        forget();
        report(isCommitted ? (DeliveryState) outcome : FAILED);
    }

    @Override
    public void onRolledBack() {
        transaction = null;
        if (isSettledByClient) {
            link.source().settle(coreId, Settlement.REDELIVER);
            forget();
        }
    }

    /** An open transaction keeps an acceptance. Any other delivery is requeued with its link. */
    void onLinkEnded() {
        if (transaction != null && !transaction.isDischarged()) {
            transaction.takeOver(this);
        }
        forget();
    }

    /** A client that has not settled waits for the broker to do so, once the outcome is durable. */
    private void conclude(DeliveryState state) {
        forget();
        if (!isSettledByClient) {
            link.context().core().consumers().whenSettled(() -> report(state));
        }
    }

    private void report(DeliveryState state) {
        if (!isSettledByClient && !link.endpoint().isDetached()) {
            link.context().writer().disposition(link.endpoint().channel(), Role.SENDER, id, state, true);
        }
    }

    private void forget() {
        if (link.unsettled().remove(this)) {
            link.outgoing().remove(this);
            link.context().hold(-ESTIMATED_BYTES);
        }
    }
}
