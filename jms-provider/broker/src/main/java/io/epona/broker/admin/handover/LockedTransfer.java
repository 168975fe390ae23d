package io.epona.broker.admin.handover;

import io.epona.broker.message.queue.QueueName;

/** The content of a source's open transfer, which stays locked until the target has stored or refused it. */
interface LockedTransfer {
    /** The queue of the messages, or the destination of the schedule or duplicate ids. */
    QueueName queue();

    /** Whether the content has been deleted meanwhile, so that the target's decision no longer matters. */
    boolean isGone();

    /** A copy of the content. */
    BacklogTransfer read();

    /** Removes the content if the target has stored it, and otherwise unlocks it, within the caller's record group. */
    void settle(boolean isStored);
}
