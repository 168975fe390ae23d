package io.epona.jms.facade;

import io.epona.jms.destination.EponaDestination;
import io.epona.jms.destination.EponaTemporaryQueue;
import io.epona.jms.destination.EponaTemporaryTopic;
import io.epona.jms.destination.TemporaryOwner;
import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.shard.ShardedConnection;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.wire.DestinationKind;
import jakarta.jms.JMSException;

/** Creates and deletes the temporary queues and topics of a connection. Any thread. */
final class TemporaryDestinationFactory implements TemporaryOwner {
    private final ShardedConnection connection;

    TemporaryDestinationFactory(ShardedConnection connection) {
        this.connection = connection;
    }

    EponaTemporaryQueue createQueue() throws JMSException {
        return new EponaTemporaryQueue(connection.temporaryNames().create(DestinationKind.QUEUE), this);
    }

    EponaTemporaryTopic createTopic() throws JMSException {
        return new EponaTemporaryTopic(connection.temporaryNames().create(DestinationKind.TOPIC), this);
    }

    @Override
    public void delete(EponaDestination temporary) throws JMSException {
        connection.temporaryNamesOf(temporary.name()).delete(kind(temporary), temporary.name());
    }

    @Override
    public boolean isAlive(EponaDestination temporary) {
        return connection.temporaryNamesOf(temporary.name()).contains(kind(temporary), temporary.name());
    }

    /**
     * The owner of the temporary destinations in received headers. It deletes this connection's own. It never reports
     * one as deleted: the broker decides about a late reply, also if requester and service share a connection.
     */
    TemporaryOwner forReceived() {
        return new TemporaryOwner() {
            @Override
            public void delete(EponaDestination temporary) throws JMSException {
                if (!connection.temporaryNamesOf(temporary.name()).isOwn(temporary.name())) {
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
