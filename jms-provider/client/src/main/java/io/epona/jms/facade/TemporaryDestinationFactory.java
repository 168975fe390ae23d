package io.epona.jms.facade;

import io.epona.jms.destination.EponaDestination;
import io.epona.jms.destination.EponaTemporaryQueue;
import io.epona.jms.destination.EponaTemporaryTopic;
import io.epona.jms.destination.TemporaryOwner;
import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.link.TemporaryDestinationRegistry;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.wire.DestinationKind;
import jakarta.jms.JMSException;
import java.util.function.Supplier;

/** Creates and deletes the temporary queues and topics of a connection. Any thread. */
final class TemporaryDestinationFactory implements TemporaryOwner {
    private final Supplier<TemporaryDestinationRegistry> temporaryDestinations;

    TemporaryDestinationFactory(Supplier<TemporaryDestinationRegistry> temporaryDestinations) {
        this.temporaryDestinations = temporaryDestinations;
    }

    EponaTemporaryQueue createQueue() throws JMSException {
        return new EponaTemporaryQueue(temporaryDestinations.get().create(DestinationKind.QUEUE), this);
    }

    EponaTemporaryTopic createTopic() throws JMSException {
        return new EponaTemporaryTopic(temporaryDestinations.get().create(DestinationKind.TOPIC), this);
    }

    @Override
    public void delete(EponaDestination temporary) throws JMSException {
        temporaryDestinations.get().delete(kind(temporary), temporary.name());
    }

    @Override
    public boolean isAlive(EponaDestination temporary) {
        return temporaryDestinations.get().contains(kind(temporary), temporary.name());
    }

    /**
     * The owner of the temporary destinations in received headers. It deletes this connection's own. It never reports
     * one as deleted: the broker decides about a late reply, also if requester and service share a connection.
     */
    TemporaryOwner forReceived() {
        return new TemporaryOwner() {
            @Override
            public void delete(EponaDestination temporary) throws JMSException {
                if (!temporaryDestinations.get().isOwn(temporary.name())) {
                    throw JmsExceptionFactory.of(
                            ErrorCode.INVALID_DESTINATION,
                            "temporary destination belongs to another connection: name=" + temporary.name());
                }
                TemporaryDestinationFactory.this.delete(temporary);
            }

            @Override
            public boolean isAlive(EponaDestination temporary) {
                return true;
            }
        };
    }

    private static DestinationKind kind(EponaDestination destination) {
        return destination.isQueue() ? DestinationKind.QUEUE : DestinationKind.TOPIC;
    }
}
