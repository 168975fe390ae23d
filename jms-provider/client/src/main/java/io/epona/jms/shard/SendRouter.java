package io.epona.jms.shard;

import io.epona.buffer.NioBuffer;
import io.epona.jms.destination.EponaDestination;
import io.epona.jms.link.ClientSession;
import io.epona.jms.session.EncodedMessageSlice;
import io.epona.jms.session.LinkCall;
import io.epona.jms.session.SessionLink;
import io.epona.protocol.GroupHash;
import io.epona.protocol.Protocol;
import io.epona.protocol.shard.DuplicateIdSlot;
import io.epona.protocol.shard.ShardRule;
import jakarta.jms.JMSException;

/** Chooses the shard for each message of a session. Guarded by the session lock. */
final class SendRouter {
    /** How many unordered messages in a row go to one shard, so that they form batches. */
    private static final int RUN_LENGTH = 64;

    private final SessionShards shards;
    private final DuplicateIdKeys idKeys;
    private final int timeoutMs;
    private final int producerSlot;
    /** The slot of unordered messages, and how many more get it. */
    private int unorderedSlot;

    private int remainingCount = RUN_LENGTH;

    SendRouter(SessionShards shards, DuplicateIdKeys idKeys, int timeoutMs) {
        this.idKeys = idKeys;
        this.shards = shards;
        this.timeoutMs = timeoutMs;
        this.producerSlot = ShardRule.slotOfProducer(shards.first().producerId());
        this.unorderedSlot = producerSlot;
    }

    /**
     * Returns the session on a message's shard. If a move pauses the senders of its slot, blocks until that ends,
     * and returns null.
     *
     * @param group the message's {@code JMSXGroupID}; null for none
     */
    ClientSession route(EponaDestination destination, String group, EncodedMessageSlice message) throws JMSException {
        if (shards.map() == null) {
            return shards.first();
        }
        boolean hasId = (group == null || group.isEmpty()) && takesIdSlot(destination, message);
        int shard = shardOf(destination, group, hasId);
        if (shard == ShardRule.PAUSED) {
            shards.link()
                    .await(
                            () -> shardOf(destination, group, hasId) != ShardRule.PAUSED,
                            SessionLink.Wait.ofSend(
                                    LinkCall.LOCAL_WAIT,
                                    timeoutMs,
                                    () -> "key is moving to another shard, see epona shards status: destination="
                                            + destination.name()));
            return null;
        }
        return shards.on(shard);
    }

    private boolean takesIdSlot(EponaDestination destination, EncodedMessageSlice message) throws JMSException {
        ShardRule rule = shards.map().ruleFor(destination.name(), destination.isQueue());
        if (!rule.hasPartitions()) {
            return false;
        }
        // A field would keep the last message, which may be large, from being collected.
        DuplicateIdSlot idSlot = new DuplicateIdSlot();
        NioBuffer buffer = new NioBuffer();
        buffer.wrap(message.array());
        if (!idSlot.mayApplyTo(buffer, message.offset(), message.length())) {
            return false;
        }
        String key = idKeys.of(destination, shards, rule.owner(producerSlot));
        return idSlot.appliesTo(buffer, message.offset(), message.length(), key)
                && (!idSlot.isForeignId() || checksForeignIds(rule.owner(DuplicateIdSlot.SLOT)));
    }

    /** An older shard would reject the message as misrouted. */
    private boolean checksForeignIds(int shard) throws JMSException {
        return !shards.isConnected(shard) || shards.on(shard).protocolVersion() >= Protocol.DUPLICATE_TRAIL_VERSION;
    }

    private int shardOf(EponaDestination destination, String group, boolean hasId) {
        ShardRule rule = shards.map().ruleFor(destination.name(), destination.isQueue());
        if (Integer.bitCount(rule.shards()) == 1) {
            return rule.home();
        } else if (group != null && !group.isEmpty()) {
            return rule.route(ShardRule.slotOfGroup(GroupHash.of(group)));
        } else if (hasId) {
            return rule.route(DuplicateIdSlot.SLOT);
        }
        return rule.route(rule.isUnordered() ? unorderedSlot(rule) : producerSlot);
    }

    /**
     * Chooses the slot for an unordered message, and changes it after each run. A transaction stays on one shard if it
     * can, since its commit is then cheaper.
     */
    private int unorderedSlot(ShardRule rule) {
        int shard = rule.route(unorderedSlot);
        if (isUsable(shard) && (remainingCount-- > 0 || shards.isTransacted() && hasWork(shard))) {
            return unorderedSlot;
        }
        remainingCount = RUN_LENGTH;
        for (int i = 0; i < ShardRule.SLOTS; i++) {
            // An odd step reaches all slots, and this one spreads consecutive runs over them.
            unorderedSlot = (unorderedSlot + ShardRule.SLOTS * 5 / 8 - 1) % ShardRule.SLOTS;
            if (isUsable(rule.route(unorderedSlot))) {
                break;
            }
        }
        return unorderedSlot;
    }

    private boolean isUsable(int shard) {
        return shard != ShardRule.PAUSED && shards.isConnected(shard);
    }

    private boolean hasWork(int shard) {
        ClientSession session = shards.find(shard);
        return session != null && session.transactions().hasWork();
    }
}
