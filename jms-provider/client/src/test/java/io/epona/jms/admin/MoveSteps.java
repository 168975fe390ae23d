package io.epona.jms.admin;

import io.epona.jms.link.AdminRequestSender.QueueCursor;
import jakarta.jms.JMSException;

/** Gives tests of other packages the requests of a move. */
public final class MoveSteps {
    private MoveSteps() {}

    /** Sends only the first request of a move to a durable subscription. */
    public static void toSubscription(EponaAdmin admin) throws JMSException {
        admin.fanOut()
                .entry()
                .call(MessageRequests.move("dead", new MoveTarget("prices", "", "all"), "")
                        .step(QueueCursor.START, 1));
    }
}
