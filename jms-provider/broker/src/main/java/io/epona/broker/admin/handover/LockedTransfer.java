package io.epona.broker.admin.handover;

import io.epona.broker.message.queue.QueueName;

/** The content of a source's open transfer, which stays locked until the target has stored or refused it. */
interface LockedTransfer {
    /** The queue of the messages, or the destination of the schedule or duplicate ids. */
    QueueName queue();

    /** Whether the content has been deleted meanwhile, so that the target's decision no longer matters. */
    boolean isGone();

    /** Loads more of the content, and returns whether all is in memory. If not, the caller may park. */
    default boolean fetch() {
        return true;
    }

    /** A copy of the content, once it is fetched. */
    BacklogTransfer read();

    /** Removes the content if the target has stored it, and otherwise unlocks it, within the caller's record group. */
    void settle(boolean isStored);
}
