package io.epona.protocol.shard;

import io.epona.protocol.Protocol;
import io.epona.protocol.Wildcards;
import io.epona.protocol.text.JmsNameValidator;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Places the queues or topics that match a pattern. Each message has one of {@value #SLOTS} slots, and each slot
 * belongs to one shard. If that is the same for all slots, the destinations are <em>whole</em>, otherwise
 * <em>partitioned</em>. Immutable.
 */
public final class ShardRule {
    /** The number of slots. */
    public static final int SLOTS = 256;

    /** The result of {@link #route} for a slot whose senders must wait. */
    public static final int PAUSED = -1;

    private static final String QUEUE = "queue://";
    private static final String TOPIC = "topic://";
    private static final int RADIX = 16;
    private static final int FIELD_COUNT = 5;
    private static final long PRODUCER_FACTOR = 0x9E3779B97F4A7C15L;

    /** By shard; see {@link #unmatchedOn}. */
    private static final List<ShardRule> UNMATCHED = IntStream.range(0, RADIX)
            .mapToObj(shard -> Integer.toString(shard, RADIX).repeat(SLOTS))
            .map(slots -> new ShardRule(QUEUE + Wildcards.ANY_WORDS, false, MovePhase.NONE, slots, slots))
            .toList();

    private final String destinations;
    private final String[] words;
    private final boolean isUnordered;
    private final MovePhase phase;
    /** One hexadecimal digit for each slot: its shard before the move. */
    private final String sourceSlots;
    /**
     * One hexadecimal digit for each slot: its shard after the move. Equal to {@link #sourceSlots} if there is no move.
     */
    private final String targetSlots;

    private final int shards;
    private final int initialShards;
    private final int finalShards;
    private final int sources;
    private final int targets;

    private ShardRule(
            String destinations, boolean isUnordered, MovePhase phase, String sourceSlots, String targetSlots) {
        this.destinations = destinations;
        this.words = Wildcards.words(pattern());
        this.isUnordered = isUnordered;
        this.phase = phase;
        this.sourceSlots = sourceSlots;
        this.targetSlots = targetSlots;
        int initialSet = 0;
        int finalSet = 0;
        int sourceSet = 0;
        int targetSet = 0;
        for (int slot = 0; slot < SLOTS; slot++) {
            int target = ShardSets.of(shardOf(targetSlots, slot));
            initialSet |= ShardSets.of(shardOf(sourceSlots, slot));
            finalSet |= target;
            if (sourceSlots.charAt(slot) != targetSlots.charAt(slot)) {
                sourceSet |= ShardSets.of(shardOf(sourceSlots, slot));
                targetSet |= target;
            }
        }
        this.initialShards = initialSet;
        this.finalShards = finalSet;
        this.sources = sourceSet;
        this.targets = targetSet;
        this.shards = finalShards | sources;
    }

    /** Places a destination that no rule matches. */
    static ShardRule unmatchedOn(int shard) {
        return UNMATCHED.get(shard);
    }

    private static int shardOf(String slots, int slot) {
        return Character.digit(slots.charAt(slot), RADIX);
    }

    /**
     * Creates a rule that places its destinations on shard 0, where they are without a rule too.
     *
     * @param destinations {@code queue://pattern} or {@code topic://pattern}
     * @throws IllegalArgumentException if that is invalid
     */
    public static ShardRule onFirstShard(String destinations) {
        String slots = "0".repeat(SLOTS);
        return new ShardRule(check(destinations), false, MovePhase.NONE, slots, slots);
    }

    private static String check(String destinations) {
        if (!destinations.startsWith(QUEUE) && !destinations.startsWith(TOPIC)) {
            throw new IllegalArgumentException(
                    "destinations must be queue://pattern or topic://pattern: found=" + destinations);
        }
        String pattern = destinations.substring(QUEUE.length());
        String problem = JmsNameValidator.findProblem(pattern);
        if (problem != null) {
            throw new IllegalArgumentException("pattern " + problem);
        } else if (pattern.startsWith(Protocol.TEMPORARY_PREFIX)) {
            throw new IllegalArgumentException("temporary destinations cannot be moved: pattern=" + pattern);
        }
        return destinations;
    }

    /** The slot of a message with a group, from its {@link io.epona.protocol.GroupHash}. */
    public static int slotOfGroup(long hash) {
        return (int) (hash >>> Long.SIZE - Byte.SIZE);
    }

    /** The slot of a message without a group, from the producer id of its session. */
    public static int slotOfProducer(long producerId) {
        return slotOfGroup(producerId * PRODUCER_FACTOR);
    }

    /** {@code queue://pattern} or {@code topic://pattern}. */
    public String destinations() {
        return destinations;
    }

    /** The name pattern. */
    public String pattern() {
        return destinations.substring(QUEUE.length());
    }

    /** Whether the rule is for queues, and not for topics. */
    public boolean isForQueues() {
        return destinations.startsWith(QUEUE);
    }

    /** Whether messages without a group may go to any shard of the rule, which gives up their order. */
    public boolean isUnordered() {
        return isUnordered;
    }

    /** The phase of the rule's move. */
    public MovePhase phase() {
        return phase;
    }

    /** The {@linkplain ShardSets set} of shards that have slots, before or after the move. */
    public int shards() {
        return shards;
    }

    /** The set of shards that had slots before the move. */
    public int initialShards() {
        return initialShards;
    }

    /**
     * The set of shards to which senders may still, or already, send in this phase; those of both sides while it is
     * closed.
     */
    public int acceptingShards() {
        return switch (phase) {
            case FENCED -> initialShards;
            case CLOSED -> shards;
            case ASSIGNED, NONE -> finalShards;
        };
    }

    /** The set of shards that have slots once the move has ended. */
    public int finalShards() {
        return finalShards;
    }

    /** The set of shards that give up slots. None of them is a target. */
    public int sources() {
        return sources;
    }

    /** The set of shards that gain slots. */
    public int targets() {
        return targets;
    }

    /** The shard of a slot before the move. */
    public int sourceOf(int slot) {
        return shardOf(sourceSlots, slot);
    }

    /** The shard of a slot after the move. */
    public int targetOf(int slot) {
        return shardOf(targetSlots, slot);
    }

    /** Whether another rule is this one's move in any of its phases. */
    public boolean isSameMove(ShardRule other) {
        return destinations.equals(other.destinations)
                && sourceSlots.equals(other.sourceSlots)
                && targetSlots.equals(other.targetSlots);
    }

    /** Whether the slots are on several shards once the move has ended. */
    public boolean isPartitioned() {
        return Integer.bitCount(finalShards) > 1;
    }

    /** Whether the slots are on several shards before or after the move. Otherwise all keys are on the same shard. */
    public boolean hasPartitions() {
        return isPartitioned() || Integer.bitCount(initialShards) > 1;
    }

    /** The shard that decides whether a destination exists. */
    public int home() {
        return ShardSets.lowest(finalShards);
    }

    /** The shard to which clients send a slot's messages, or {@link #PAUSED}. */
    public int route(int slot) {
        boolean isMoving = sourceSlots.charAt(slot) != targetSlots.charAt(slot);
        return isMoving && phase != MovePhase.ASSIGNED ? PAUSED : shardOf(targetSlots, slot);
    }

    /** The only shard that accepts a slot's messages. */
    public int owner(int slot) {
        return shardOf(phase == MovePhase.FENCED ? sourceSlots : targetSlots, slot);
    }

    /** Whether a shard accepts the messages of any slot. */
    public boolean hasSlotsOn(int shard) {
        return phase == MovePhase.FENCED
                ? sourceSlots.indexOf(Character.forDigit(shard, RADIX)) >= 0
                : ShardSets.contains(finalShards, shard);
    }

    /**
     * Whether a shard must not deliver the keys that it gains, because other shards may have earlier messages of them.
     */
    public boolean holdsDeliveryOn(int shard) {
        return phase != MovePhase.FENCED && ShardSets.contains(targets, shard);
    }

    /** Whether the rule places a destination or, for a wildcard topic, any topic that it matches. */
    public boolean concerns(String name, boolean isQueue) {
        if (isQueue != isForQueues() || name.startsWith(Protocol.TEMPORARY_PREFIX)) {
            return false;
        }
        return isQueue
                ? Wildcards.matches(words, Wildcards.words(name))
                : Wildcards.overlaps(words, Wildcards.words(name));
    }

    boolean covers(String topic) {
        return !isForQueues() && Wildcards.covers(words, Wildcards.words(topic));
    }

    boolean overlaps(ShardRule other) {
        return isForQueues() == other.isForQueues() && Wildcards.overlaps(words, other.words);
    }

    /**
     * Starts a move that spreads the slots evenly over a set of shards. It moves as few as possible, so no shard is
     * both source and target.
     *
     * @return a rule in the phase {@link MovePhase#NONE} if no slot has to move
     */
    public ShardRule moveTo(int newShards, boolean isNowUnordered) {
        int[] counts = new int[RADIX];
        IntStream.range(0, SLOTS).forEach(slot -> counts[shardOf(targetSlots, slot)]++);
        List<Integer> fullestFirst = new ArrayList<>(ShardSets.list(newShards));
        fullestFirst.sort(Comparator.comparingInt(shard -> -counts[shard]));
        int[] room = new int[RADIX];
        for (int i = 0; i < fullestFirst.size(); i++) {
            room[fullestFirst.get(i)] = SLOTS / fullestFirst.size() + (i < SLOTS % fullestFirst.size() ? 1 : 0);
        }
        List<Integer> moving = new ArrayList<>();
        for (int slot = 0; slot < SLOTS; slot++) {
            if (room[shardOf(targetSlots, slot)]-- <= 0) {
                moving.add(slot);
            }
        }
        char[] slots = targetSlots.toCharArray();
        Iterator<Integer> next = moving.iterator();
        for (int shard : fullestFirst) {
            for (; room[shard] > 0; room[shard]--) {
                slots[next.next()] = Character.forDigit(shard, RADIX);
            }
        }
        return new ShardRule(
                destinations,
                isNowUnordered,
                moving.isEmpty() ? MovePhase.NONE : MovePhase.FENCED,
                targetSlots,
                new String(slots));
    }

    /** Starts the move that gives a shard's slots to the rule's other shards, or to shard 0 if it has none. */
    public ShardRule moveOff(int shard) {
        int others = shards & ~ShardSets.of(shard);
        return moveTo(others == 0 ? ShardSets.of(0) : others, isUnordered);
    }

    /** Returns the rule in the next phase of its move. */
    public ShardRule advance() {
        return switch (phase) {
            case FENCED -> new ShardRule(destinations, isUnordered, MovePhase.CLOSED, sourceSlots, targetSlots);
            case CLOSED -> new ShardRule(destinations, isUnordered, MovePhase.ASSIGNED, sourceSlots, targetSlots);
            case ASSIGNED, NONE -> new ShardRule(destinations, isUnordered, MovePhase.NONE, targetSlots, targetSlots);
        };
    }

    /** Returns the rule in the previous phase of a move that is not assigned yet. */
    public ShardRule retreat() {
        return switch (phase) {
            case FENCED -> new ShardRule(destinations, isUnordered, MovePhase.NONE, sourceSlots, sourceSlots);
            case CLOSED -> new ShardRule(destinations, isUnordered, MovePhase.FENCED, sourceSlots, targetSlots);
            case ASSIGNED, NONE -> throw new IllegalStateException("move cannot retreat: phase=" + phase);
        };
    }

    static ShardRule parse(String line) {
        String[] fields = line.split(" ", FIELD_COUNT);
        if (fields.length < FIELD_COUNT || !isSlots(fields[2]) || !isSlots(fields[3])) {
            throw new IllegalArgumentException("shard rule is malformed: length=" + line.length());
        }
        return new ShardRule(
                check(fields[4]), fields[0].equals("unordered"), MovePhase.valueOf(fields[1]), fields[2], fields[3]);
    }

    private static boolean isSlots(String text) {
        for (char digit : text.toCharArray()) {
            if ((digit < '0' || digit > '9') && (digit < 'a' || digit > 'f')) {
                return false;
            }
        }
        return text.length() == SLOTS;
    }

    /** The rule's line in the map. */
    @Override
    public String toString() {
        return String.join(
                " ", isUnordered ? "unordered" : "ordered", phase.name(), sourceSlots, targetSlots, destinations);
    }
}
