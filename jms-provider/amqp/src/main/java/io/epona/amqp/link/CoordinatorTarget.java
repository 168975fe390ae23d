package io.epona.amqp.link;

import io.epona.amqp.frame.AmqpErrors;
import io.epona.amqp.frame.FrameReader;
import io.epona.gateway.core.CoreError;
import io.epona.gateway.core.Result;
import io.epona.protocol.ErrorCode;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.Outcome;
import org.apache.qpid.protonj2.types.messaging.Rejected;
import org.apache.qpid.protonj2.types.messaging.Terminus;
import org.apache.qpid.protonj2.types.transactions.Coordinator;
import org.apache.qpid.protonj2.types.transactions.Declare;
import org.apache.qpid.protonj2.types.transactions.Discharge;
import org.apache.qpid.protonj2.types.transactions.TransactionErrors;
import org.apache.qpid.protonj2.types.transactions.TxnCapability;

/**
 * The target that declares and discharges local transactions. Those that are open when its link ends are rolled back.
 */
final class CoordinatorTarget implements LinkTarget {
    private final LinkContext context;

    CoordinatorTarget(LinkEndpoint endpoint) {
        this.context = endpoint.context();
    }

    @Override
    public void open(Result<Terminus> result) {
        result.done(
                new Coordinator()
                        .setCapabilities(
                                TxnCapability.LOCAL_TXN,
                                TxnCapability.MULTI_TXNS_PER_SSN,
                                TxnCapability.MULTI_SSNS_PER_TXN),
                null);
    }

    @Override
    public void onMessage(ByteBuffer payload, AmqpTransaction enclosing, Consumer<Outcome> outcome) {
        Object request = request(payload);
        if (request instanceof Declare declare && declare.getGlobalId() == null) {
            outcome.accept(context.transactions().declare(this));
        } else if (request instanceof Discharge discharge) {
            discharge(discharge, outcome);
        } else {
            outcome.accept(new Rejected(AmqpErrors.of(new CoreError(
                    ErrorCode.NOT_SUPPORTED, "a coordinator takes only declare and discharge of local transactions"))));
        }
    }

    /** Returns the message's value; null if it has none. */
    private Object request(ByteBuffer sections) {
        if (sections.remaining() > FrameReader.MAX_FRAME_LENGTH) {
            return null;
        }
        while (sections.hasRemaining()) {
            if (context.codec().decode(sections, false) instanceof AmqpValue<?> value) {
                return value.getValue();
            }
        }
        return null;
    }

    private void discharge(Discharge discharge, Consumer<Outcome> outcome) {
        AmqpTransaction transaction = context.transactions().remove(discharge.getTxnId());
        if (transaction == null) {
            outcome.accept(Transactions.unknown());
        } else if (discharge.getFail()) {
            transaction.rollback(() -> outcome.accept(Accepted.getInstance()));
        } else {
            transaction.commit(error -> outcome.accept(
                    error == null
                            ? Accepted.getInstance()
                            : new Rejected(AmqpErrors.of(TransactionErrors.TRANSACTION_ROLLBACK, error))));
        }
    }

    @Override
    public void close(Runnable onClosed) {
        context.transactions().rollbackAll(this);
        onClosed.run();
    }
}
