package io.epona.jms.shard;

import io.epona.jms.link.ClientSession;
import io.epona.jms.link.TransactionParticipant;
import io.epona.jms.receive.ClientConsumer;
import io.epona.jms.receive.InboundDelivery;
import io.epona.jms.receive.SessionReceiver;
import jakarta.jms.JMSException;

/** A consumer on one shard, through which its deliveries are settled. Lock held, unless a method says otherwise. */
public record ShardConsumer(ClientSession session, ClientConsumer consumer) {
    /** See {@link SessionReceiver#next}. */
    public InboundDelivery next(boolean mayFetch) throws JMSException {
        return session.receiving().next(consumer, mayFetch);
    }

    /** See {@link ClientSession#peekDelivery}. */
    public InboundDelivery peek() throws JMSException {
        return session.peekDelivery(consumer);
    }

    /** Acknowledges without waiting, at once or in a batch. */
    public void acknowledge(InboundDelivery delivery, boolean isLazy) {
        if (isLazy) {
            session.receiving().acknowledgeLazily(consumer, delivery);
        } else {
            session.receiving().acknowledge(consumer, delivery);
        }
        session.transactions().onSettledAlone();
    }

    /** See {@link TransactionParticipant#acknowledgeOnly}. Takes the lock, and blocks. */
    public void acknowledgeOnly(InboundDelivery delivery) throws JMSException {
        session.transactions().acknowledgeOnly(consumer, delivery);
    }

    /** See {@link SessionReceiver#expire}. */
    public void expire(InboundDelivery delivery) {
        session.receiving().expire(consumer, delivery);
    }

    /** See {@link SessionReceiver#setClaimed}. Takes the lock. */
    public void setClaimed(boolean isClaimed) {
        session.receiving().setClaimed(consumer, isClaimed);
    }
}
