package io.epona.jms.admin;

import io.epona.protocol.shard.BacklogReceipt;
import io.epona.protocol.shard.BacklogSelection;
import io.epona.protocol.shard.BatchFragment;
import io.epona.protocol.shard.ShardSets;
import io.epona.protocol.wire.HandoverScope;
import jakarta.jms.JMSException;

/** Sends single requests of a handover, as a client does that stops or stalls between them. */
public final class HandoverSteps {
    private HandoverSteps() {}

    /** Opens a batch for shard 0 on a shard without slots. */
    public static BatchFragment take(EponaAdmin admin, int source) throws JMSException {
        BacklogSelection selection = new BacklogSelection(
                HandoverScope.ALL, ShardSets.of(0), admin.shards().status().version(), Long.MAX_VALUE);
        return admin.fanOut()
                .on(source)
                .call(HandoverRequests.take(selection, BacklogReceipt.NONE))
                .fragment();
    }

    /** Gives a fragment to a shard, as if it had been taken for that one. */
    public static BacklogReceipt put(EponaAdmin admin, int target, BatchFragment fragment) throws JMSException {
        BatchFragment addressed = new BatchFragment(
                fragment.batch(),
                fragment.mapVersion(),
                fragment.source(),
                target,
                fragment.headLength(),
                fragment.headChecksum(),
                fragment.start(),
                fragment.content());
        return admin.fanOut().on(target).call(HandoverRequests.put(addressed, 0));
    }
}
