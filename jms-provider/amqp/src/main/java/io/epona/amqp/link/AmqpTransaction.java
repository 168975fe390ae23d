package io.epona.amqp.link;

import io.epona.gateway.core.Completion;
import io.epona.gateway.core.CoreError;
import io.epona.gateway.core.CoreTransaction;
import io.epona.protocol.ErrorCode;
import java.util.LinkedHashSet;
import java.util.Set;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.Outcome;
import org.apache.qpid.protonj2.types.transactions.TransactionalState;
import org.apache.qpid.protonj2.types.transport.DeliveryState;

/**
 * A local transaction. Its sends and acceptances are atomic; other outcomes follow the commit. A rollback redelivers
 * what the client has settled, and leaves with the client what it has not (AMQP 4.4.4.2).
 */
final class AmqpTransaction {
    private final Binary id;
    private final LinkTarget coordinator;
    private final CoreTransaction core;
    private final TransactionalState accepted;
    private final Set<Delivery> deliveries = new LinkedHashSet<>();
    private int incompleteMessages;
    private boolean isDischarged;

    /** A delivery to which the client has given an outcome in a transaction. */
    interface Delivery {
        /** Adds its acceptance to the core's transaction. Does nothing for another outcome. */
        void acknowledgeIn(CoreTransaction core);

        /** A commit has succeeded or failed. In both cases the core has dealt with the acceptances. */
        void onDischarged(boolean isCommitted);

        void onRolledBack();
    }

    AmqpTransaction(Binary id, LinkTarget coordinator, CoreTransaction core) {
        this.id = id;
        this.coordinator = coordinator;
        this.core = core;
        this.accepted = new TransactionalState().setTxnId(id).setOutcome(Accepted.getInstance());
    }

    Binary id() {
        return id;
    }

    LinkTarget coordinator() {
        return coordinator;
    }

    boolean isDischarged() {
        return isDischarged;
    }

    /** The state that reports an outcome within this transaction. */
    DeliveryState state(Outcome outcome) {
        return outcome instanceof Accepted
                ? accepted
                : new TransactionalState().setTxnId(id).setOutcome(outcome);
    }

    void send(byte[] message, Completion completion) {
        core.send(message, completion);
    }

    void fail(CoreError error) {
        core.fail(error);
    }

    /** Counts the messages of which only the first frames have arrived. */
    void addIncomplete(int count) {
        incompleteMessages += count;
    }

    void add(Delivery delivery) {
        deliveries.add(delivery);
    }

    /** Passes a delivery whose link is about to close to the core, if it is accepted. */
    void takeOver(Delivery delivery) {
        deliveries.remove(delivery);
        delivery.acknowledgeIn(core);
    }

    void commit(Completion completion) {
        isDischarged = true;
        if (incompleteMessages > 0) {
            core.fail(new CoreError(ErrorCode.TRANSACTION_ROLLED_BACK, "a message of the transaction is incomplete"));
        }
        deliveries.forEach(delivery -> delivery.acknowledgeIn(core));
        core.commit(error -> {
            deliveries.forEach(delivery -> delivery.onDischarged(error == null));
            completion.done(error);
        });
    }

    void rollback(Runnable onDone) {
        isDischarged = true;
        deliveries.forEach(Delivery::onRolledBack);
        core.rollback(onDone);
    }
}
