package io.epona.broker.destination.delivery;

import io.epona.broker.destination.policy.DestinationPolicyResolver;
import io.epona.broker.message.MessageGroupKey;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.message.selector.MessagePropertyReader;
import io.epona.broker.settings.DuplicateDetection;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.protocol.GroupHash;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.shard.DuplicateIdSlot;
import io.epona.protocol.shard.ShardRule;
import io.epona.protocol.shard.ShardSets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Tells which messages of a queue that a moving rule concerns have keys that change shards. A message does not record
 * its slot. That follows from its group, from a duplicate id, or else from its message id, which starts with the
 * producer id of its session. Event loop only.
 */
public final class MovingKeys {
    /** The result of {@link #targetOf} for a message that stays. */
    public static final int STAYS = -1;

    /**
     * The result of {@link #targetOf} for a message that may have any key, since it has neither a group nor an id, or
     * is corrupt.
     */
    public static final int UNKNOWN = -2;

    /** Stands for all keys of a queue. */
    public static final long ANY_KEY = Long.MAX_VALUE;

    /** The result of {@link #keyOf} for a message without a group that may be from any session. */
    static final long ANY_SENDER = keyOfSlot(UNKNOWN);

    /** The result of {@link #keyOf} for a message whose order the move need not keep. */
    public static final long NO_KEY = MessageGroupKey.NONE;

    /** Stands for the slot of a wildcard subscription's message whose topic the rule does not place. */
    private static final int OTHER_RULE = -3;

    /** Stands for the slot of a message without a group under an unordered rule. */
    private static final int UNORDERED = -4;

    /** Stands for the slot of a message whose sender does not route, such as a gateway or a schedule. */
    private static final int FOREIGN = -5;

    /** The id of a schedule's message ends with a time instead of a count, and that has more digits. */
    private static final Pattern SESSION_ID = Pattern.compile("ID:([0-9a-f]{1,16})-\\d{1,12}");

    private static final int HEXADECIMAL = 16;

    private final ShardRule rule;
    private final int shard;
    private final DestinationPolicyResolver policies;
    private final DuplicateIdSlot idSlot = new DuplicateIdSlot();
    private final QueuedMessageReader reader;
    /** The targets of this shard's slots if it gives up all of them; otherwise empty. */
    private final List<Integer> heirs;

    public MovingKeys(ShardRule rule, DestinationPolicyResolver policies, QueuedMessageReader reader) {
        this.rule = rule;
        this.policies = policies;
        this.shard = policies.shards().shard();
        this.reader = reader;
        this.heirs = IntStream.range(0, ShardSets.contains(rule.finalShards(), shard) ? 0 : ShardRule.SLOTS)
                .filter(slot -> rule.sourceOf(slot) == shard)
                .map(rule::targetOf)
                .distinct()
                .sorted()
                .boxed()
                .toList();
    }

    /** Whether a message's keys can be found without waiting for the disk. If not, the caller may park. */
    public boolean fetch(QueueEntryChunk chunk, int index) {
        boolean isRead = isReadForSlot(chunk, index)
                || !lastValueKey(MessageQueue.of(chunk)).isEmpty();
        return !isRead || reader.fetch(chunk, index);
    }

    /** Whether {@link #targetOf} reads the message. */
    public boolean isReadForSlot(QueueEntryChunk chunk, int index) {
        return MessageQueue.of(chunk).fullName().isWildcard()
                || chunk.group(index) == MessageGroupKey.NONE && !rule.isUnordered();
    }

    /**
     * On a source: the shard to which a message goes, {@link #STAYS} or {@link #UNKNOWN}. A shard that leaves the rule
     * keeps nothing.
     */
    public int targetOf(QueueEntryChunk chunk, int index) {
        int slot = slotOf(chunk, index);
        if (slot == OTHER_RULE) {
            return STAYS;
        } else if (heirs.size() == 1) {
            return heirs.getFirst();
        } else if (slot == UNKNOWN) {
            return UNKNOWN;
        } else if (slot >= 0 && rule.sourceOf(slot) == shard) {
            return rule.targetOf(slot) == shard ? STAYS : rule.targetOf(slot);
        } else if (heirs.isEmpty()) {
            return STAYS;
        }
        return heirs.get(slot == UNORDERED ? (int) (chunk.number(index) % heirs.size()) : 0);
    }

    /** On a source: whether the messages that a transaction sends with this key may go to a target. */
    public boolean mayLeave(long key) {
        if (key == ANY_KEY || !heirs.isEmpty()) {
            return true;
        }
        int slot = isOfSender(key) ? (int) (key / 2) : ShardRule.slotOfGroup(key);
        return rule.sourceOf(slot) == shard && rule.targetOf(slot) != shard;
    }

    /** On a target: whether a source may have earlier messages of a message's key. */
    boolean mayBeArriving(QueueEntryChunk chunk, int index) {
        int slot = slotOf(chunk, index);
        return slot >= 0 ? rule.sourceOf(slot) != shard : slot == UNKNOWN || slot == FOREIGN;
    }

    /** A message's group, or else its {@linkplain #keyOfSender sender}; or {@link #NO_KEY}. */
    public long keyOf(QueueEntryChunk chunk, int index) {
        int slot = slotOf(chunk, index);
        if (slot == OTHER_RULE || slot == UNORDERED) {
            return NO_KEY;
        }
        return chunk.group(index) == MessageGroupKey.NONE ? keyOfSlot(slot) : MessageGroupKey.key(chunk.group(index));
    }

    /** The second key of a message that may replace a last value, or be replaced; otherwise {@link #NO_KEY}. */
    public long valueKeyOf(QueueEntryChunk chunk, int index) {
        String property = lastValueKey(MessageQueue.of(chunk));
        StoredMessage stored = property.isEmpty() ? null : reader.intact(chunk, index);
        String value = stored == null ? null : new MessagePropertyReader(property).valueOf(stored.decode());
        return value == null ? NO_KEY : MessageGroupKey.of(GroupHash.of(property + "=" + value), false);
    }

    /** Empty unless the queue keeps only last values. */
    public String lastValueKey(MessageQueue queue) {
        QueueName name = queue.fullName();
        return policies.properties(name.destination(), name.isTopic()).lastValueKey();
    }

    /** The key of a session's messages without a group. Its producer id may differ between shards, but not its slot. */
    public static long keyOfSender(long producerId) {
        return keyOfSlot(ShardRule.slotOfProducer(producerId));
    }

    /**
     * Adds the key of duplicate ids to those of a transaction, if any of its messages has no group and so may have that
     * key.
     */
    public static Set<Long> withIdKey(ShardRule rule, Set<Long> keys) {
        Set<Long> all = new HashSet<>(keys);
        if (rule.hasPartitions() && keys.stream().anyMatch(MovingKeys::isOfSender)) {
            all.add(keyOfSlot(DuplicateIdSlot.SLOT));
        }
        return all;
    }

    static boolean isOfSender(long key) {
        return key % 2 != 0;
    }

    /** The keys of groups are even. */
    private static long keyOfSlot(int slot) {
        return 2L * slot + 1;
    }

    private int slotOf(QueueEntryChunk chunk, int index) {
        long group = chunk.group(index);
        boolean isWildcard = MessageQueue.of(chunk).fullName().isWildcard();
        StoredMessage stored = null;
        EncodedMessage message = null;
        if (isReadForSlot(chunk, index)) {
            stored = reader.intact(chunk, index);
            if (stored == null) {
                return UNKNOWN;
            }
            message = stored.decode();
        }
        if (isWildcard && !rule.concerns(message.text(MessagePart.DESTINATION), false)) {
            return OTHER_RULE;
        } else if (group != MessageGroupKey.NONE) {
            return ShardRule.slotOfGroup(group);
        }
        int slot = rule.isUnordered() ? UNORDERED : slotOfSender(message);
        boolean isOfSession = slot != UNORDERED && slot != FOREIGN;
        return isOfSession && rule.hasPartitions() && takesIdSlot(stored, message) ? DuplicateIdSlot.SLOT : slot;
    }

    private boolean takesIdSlot(StoredMessage stored, EncodedMessage message) {
        DuplicateDetection detection =
                policies.duplicateDetection(message.text(MessagePart.DESTINATION), !rule.isForQueues());
        return detection.isOn()
                && idSlot.appliesTo(stored.buffer(), stored.offset(), stored.length(), detection.idKey());
    }

    private static int slotOfSender(EncodedMessage message) {
        if (!message.has(MessagePart.MESSAGE_ID)) {
            return UNKNOWN;
        }
        Matcher id = SESSION_ID.matcher(message.text(MessagePart.MESSAGE_ID));
        return id.matches() ? ShardRule.slotOfProducer(Long.parseUnsignedLong(id.group(1), HEXADECIMAL)) : FOREIGN;
    }
}
