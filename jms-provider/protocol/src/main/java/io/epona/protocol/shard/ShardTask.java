package io.epona.protocol.shard;

/**
 * A drain or cancellation, which takes several moves or versions of the map. Shard 0 journals it, so that any client or
 * the supervisor can finish it. It is kept outside the map. Frames and the journal carry it as the text of
 * {@code toString()}.
 */
public sealed interface ShardTask {
    /** Whether a change of the map completes this task, or contradicts it. */
    boolean isEndedBy(ShardMap next);

    /** Describes it for an operator. */
    String describe();

    /**
     * Parses the text of {@code toString()}.
     *
     * @return null for an empty text
     * @throws IllegalArgumentException if it is malformed
     */
    static ShardTask parse(String text) {
        String[] fields = text.split(" ", Cancel.FIELD_COUNT);
        if (text.isEmpty()) {
            return null;
        } else if (text.matches("drain ([1-9]|1[0-5])")) {
            return new Drain(Integer.parseInt(fields[1]));
        } else if (text.matches("(?s)cancel [1-9]\\d{0,4} [1-9]\\d{0,4} (un)?ordered .+")) {
            return new Cancel(
                    ShardRule.onFirstShard(fields[4]).destinations(),
                    Integer.parseInt(fields[1]),
                    Integer.parseInt(fields[2]),
                    fields[3].equals("unordered"));
        }
        throw new IllegalArgumentException("shard task is malformed: length=" + text.length());
    }

    /** The text of a task; empty for null. */
    static String textOf(ShardTask task) {
        return task == null ? "" : task.toString();
    }

    /** Moves all slots off a shard, empties it, and removes it. */
    record Drain(int shard) implements ShardTask {
        /** A drain ends when its shard is removed, or when a move gives that shard slots. */
        @Override
        public boolean isEndedBy(ShardMap next) {
            return !next.addresses().containsKey(shard)
                    || next.moving() != null && ShardSets.contains(next.moving().targets(), shard);
        }

        @Override
        public String describe() {
            return "drain of shard " + shard;
        }

        @Override
        public String toString() {
            return "drain " + shard;
        }
    }

    /**
     * Returns the destinations of a move to the shards that had them.
     *
     * @param finalShards the {@linkplain ShardSets set} to which the cancelled move leads
     * @param initialShards the set from which it started
     */
    record Cancel(String destinations, int finalShards, int initialShards, boolean isUnordered) implements ShardTask {
        private static final int FIELD_COUNT = 5;

        /** The cancel of this rule's move. */
        public static Cancel of(ShardRule move) {
            return new Cancel(move.destinations(), move.finalShards(), move.initialShards(), move.isUnordered());
        }

        /** Whether a rule is in the cancelled move, or is its result. */
        public boolean undoes(ShardRule rule) {
            return rule.destinations().equals(destinations) && rule.finalShards() == finalShards;
        }

        @Override
        public boolean isEndedBy(ShardMap next) {
            ShardRule rule = next.ruleOf(destinations);
            boolean isMovingBack = rule.phase() != MovePhase.NONE && rule.finalShards() == initialShards;
            return !undoes(rule) && !isMovingBack;
        }

        @Override
        public String describe() {
            return "cancel of the move of " + destinations + " to shards " + ShardSets.list(finalShards);
        }

        @Override
        public String toString() {
            return "cancel " + finalShards + " " + initialShards + (isUnordered ? " unordered " : " ordered ")
                    + destinations;
        }
    }
}
