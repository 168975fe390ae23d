package io.epona.broker.admin.handover;

import io.epona.broker.message.queue.QueueName;

/** What a source has set aside for its open batch. */
interface Parcel {
    /** The queue, or the destination of anything but messages. */
    QueueName queue();

    /** Whether it has been deleted meanwhile, so that the target's decision no longer matters. */
    boolean isGone();

    /** A copy of the content. */
    BacklogBatch read();

    /** Gives it up, or takes it back, within the caller's record group. */
    void settle(boolean isStored);
}
