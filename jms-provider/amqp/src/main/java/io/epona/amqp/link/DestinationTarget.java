package io.epona.amqp.link;

import io.epona.amqp.frame.AmqpErrors;
import io.epona.amqp.message.AmqpAddresses;
import io.epona.gateway.core.Completion;
import io.epona.gateway.core.CoreError;
import io.epona.gateway.core.CoreSession;
import io.epona.gateway.core.Result;
import io.epona.gateway.message.Address;
import io.epona.gateway.message.InvalidMessageException;
import io.epona.protocol.ErrorCode;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.Outcome;
import org.apache.qpid.protonj2.types.messaging.Rejected;
import org.apache.qpid.protonj2.types.messaging.Target;
import org.apache.qpid.protonj2.types.messaging.Terminus;
import org.apache.qpid.protonj2.types.transport.SenderSettleMode;

/** Sends a link's messages to its queue or topic or, on the anonymous relay, to the one that each message names. */
final class DestinationTarget implements LinkTarget {
    private final LinkContext context;
    private final Target requested;
    private final CoreSession.Mode mode;
    /** Null on the anonymous relay. */
    private Address address;

    private CoreSession session;

    DestinationTarget(LinkEndpoint endpoint) {
        this.context = endpoint.context();
        this.requested = endpoint.request().getTarget() instanceof Target target ? target : new Target();
        // A presettled message that fails ends its link.
        this.mode = endpoint.request().getSenderSettleMode() == SenderSettleMode.SETTLED
                ? CoreSession.Mode.STOP_AT_FIRST_ERROR
                : CoreSession.Mode.INDEPENDENT;
    }

    @Override
    public void open(Result<Terminus> result) {
        Result<Address> onResolved = (resolved, error) -> {
            if (error == null) {
                address = resolved;
                session = context.core().openSession(mode);
                // So that its messages do not fall behind later ones of other links.
                session.whenIdle(() -> result.done(describe(), session.failure()));
            } else {
                result.done(null, error);
            }
        };
        String name = requested.getAddress();
        if (requested.isDynamic()) {
            Termini.createTemporary(context.core(), requested.getCapabilities(), onResolved);
        } else if (name == null || name.isEmpty()) {
            onResolved.done(null, null);
        } else {
            Address given = AmqpAddresses.parse(name, Termini.kind(requested.getCapabilities()));
            // The kind of a bare name can change while the link is attached, so the messages carry the name alone.
            context.core()
                    .destinations()
                    .checkTarget(
                            given, (resolved, error) -> onResolved.done(given.isTemporary() ? resolved : given, error));
        }
    }

    private Target describe() {
        return requested.isDynamic() ? requested.copy().setAddress(address.name()) : requested;
    }

    @Override
    public void onMessage(ByteBuffer payload, AmqpTransaction transaction, Consumer<Outcome> outcome) {
        Completion completion =
                error -> outcome.accept(error == null ? Accepted.getInstance() : new Rejected(AmqpErrors.of(error)));
        byte[] message;
        try {
            message = context.converter().toEpona(payload, address);
        } catch (InvalidMessageException e) {
            CoreError error = new CoreError(ErrorCode.INVALID_MESSAGE, e.getMessage());
            if (transaction != null) {
                transaction.fail(error);
            }
            completion.done(error);
            return;
        }
        if (transaction == null) {
            session.send(message, completion);
        } else {
            transaction.send(message, completion);
        }
    }

    @Override
    public void close(Runnable onClosed) {
        if (session != null) {
            session.close();
        }
        if (address != null && requested.isDynamic()) {
            Termini.deleteTemporary(context.core(), address, onClosed);
        } else {
            onClosed.run();
        }
    }
}
