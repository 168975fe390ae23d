package io.epona.broker.transaction.xa;

import io.epona.broker.destination.SendingConnectionIdentity;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.transaction.DeliveryIdRange;
import io.epona.broker.transaction.TransactionSendBuffer;
import io.epona.broker.transaction.XaBranchWork;
import java.util.stream.Stream;

/** A session, as seen by the XA branches that it is associated with. */
public interface XaParticipantSession {
    long producerId();

    /** The sender of the session's messages. */
    SendingConnectionIdentity sender();

    /** The session's sends since it was associated with the branch. */
    TransactionSendBuffer transaction();

    /** The queues of its unacknowledged deliveries. */
    Stream<MessageQueue> queuesInFlight();

    /** The current association, or null. */
    XaAssociation association();

    /** Replaces the association; null for none. */
    void associate(XaAssociation association);

    /** Whether the session has started a branch in this incarnation of the broker, other than by a replay. */
    boolean hasStartedBranch();

    void onBranchStarted();

    /** Transfers in-flight messages to a branch. */
    void transferTo(DeliveryIdRange range, XaBranchWork work);

    /**
     * Requeues messages that were delivered to the application.
     *
     * @param isUncounted whether backpressure or an outage has caused the rollback
     */
    void requeue(DeliveryIdRange range, boolean isUncounted);
}
