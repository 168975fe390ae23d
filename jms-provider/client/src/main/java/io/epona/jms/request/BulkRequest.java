package io.epona.jms.request;

import io.epona.jms.link.AdminRequest;
import io.epona.jms.link.AdminRequestSender.BulkStepResult;
import io.epona.jms.link.AdminRequestSender.QueueCursor;
import io.epona.jms.link.ShardRouting;

/** An operation on the messages of a queue or subscription, which runs in bounded steps. */
public interface BulkRequest {
    /** The request for up to {@code count} messages from a cursor on. */
    AdminRequest<BulkStepResult> step(QueueCursor cursor, int count);

    default ShardRouting routing() {
        return step(QueueCursor.START, 1).routing();
    }
}
