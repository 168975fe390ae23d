package io.epona.broker.admin.handover;

import io.epona.broker.message.queue.QueueName;

/** The content of a source's open batch, which stays locked until the target has stored or refused it. */
interface LockedBatch {
    /** The queue, or the destination of anything but messages. */
    QueueName queue();

    /** Whether it has been deleted meanwhile, so that the target's decision no longer matters. */
    boolean isGone();

    /** A copy of the content. */
    BacklogBatch read();

    /** Removes the content if it is stored, and otherwise unlocks it, within the caller's record group. */
    void settle(boolean isStored);
}
