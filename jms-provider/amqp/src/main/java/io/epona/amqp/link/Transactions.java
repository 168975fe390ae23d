package io.epona.amqp.link;

import io.epona.amqp.frame.AmqpErrors;
import io.epona.gateway.core.CoreConnection;
import io.epona.gateway.core.CoreError;
import io.epona.protocol.ErrorCode;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.messaging.Outcome;
import org.apache.qpid.protonj2.types.messaging.Rejected;
import org.apache.qpid.protonj2.types.transactions.Declared;
import org.apache.qpid.protonj2.types.transactions.TransactionErrors;
import org.apache.qpid.protonj2.types.transactions.TransactionalState;
import org.apache.qpid.protonj2.types.transport.DeliveryState;

/** The open transactions of a connection, by id. */
final class Transactions {
    private static final int MAX_OPEN = 8_192;
    private static final int ESTIMATED_BYTES = 1024;

    private final CoreConnection core;
    private final Map<Binary, AmqpTransaction> byId = new LinkedHashMap<>();
    private long lastId;

    /** @param firstId random, so that an id of an earlier connection names no transaction */
    Transactions(CoreConnection core, long firstId) {
        this.core = core;
        this.lastId = firstId - 1;
    }

    static Rejected unknown() {
        return new Rejected(AmqpErrors.of(
                TransactionErrors.UNKNOWN_ID, new CoreError(ErrorCode.ILLEGAL_STATE, "no such transaction")));
    }

    Outcome declare(LinkTarget coordinator) {
        if (byId.size() == MAX_OPEN) {
            return new Rejected(AmqpErrors.of(
                    new CoreError(ErrorCode.RESOURCES_EXHAUSTED, "too many open transactions: limit=" + MAX_OPEN)));
        }
        Binary id = new Binary(ByteBuffer.allocate(Long.BYTES).putLong(++lastId).array());
        byId.put(id, new AmqpTransaction(id, coordinator, core.begin()));
        return new Declared().setTxnId(id);
    }

    /** Returns the open transaction that a delivery state names; otherwise null. */
    AmqpTransaction find(DeliveryState state) {
        return state instanceof TransactionalState transactional ? byId.get(transactional.getTxnId()) : null;
    }

    AmqpTransaction remove(Binary id) {
        return byId.remove(id);
    }

    long heldBytes() {
        return (long) byId.size() * ESTIMATED_BYTES;
    }

    void rollbackAll(LinkTarget coordinator) {
        for (AmqpTransaction transaction : List.copyOf(byId.values())) {
            if (transaction.coordinator() == coordinator) {
                byId.remove(transaction.id());
                transaction.rollback(() -> {});
            }
        }
    }
}
