package io.epona.protocol.shard;

import io.epona.protocol.BranchXid;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One mark in the log of each shard, chosen so that together they are a consistent state: nothing before a shard's mark
 * depends on anything after another shard's mark. Immutable.
 *
 * @param shards the {@linkplain ShardSets set} that the shards' maps have at their marks; 0 if they disagree
 * @param prepared hashes of transaction managers' XA branches that a shard has prepared
 * @param unprepared likewise of those that a shard has open, and has not prepared
 */
public record ShardCut(int shards, List<Part> parts, Set<Long> prepared, Set<Long> unprepared) {
    /** The empty cut, which has no mark of any shard. */
    public static final ShardCut NONE = new ShardCut(0, List.of(), Set.of(), Set.of());

    /** The maximum number of partly prepared XA branches in a cut of all shards. */
    private static final int MAX_BRANCHES = 1_000;

    private static final int SECTIONS = 4;
    private static final int PART_FIELDS = 4;

    /**
     * One shard's mark.
     *
     * @param deploymentId that of the shard's two sites
     * @param forcedMs the shard's last forced promotion before the mark; 0 if there was none
     */
    public record Part(int shard, long deploymentId, long sequence, long forcedMs) {
        private static Part parse(String text) {
            String[] fields = split(text, ":", PART_FIELDS);
            return new Part(
                    Integer.parseInt(fields[0]),
                    Long.parseLong(fields[1]),
                    Long.parseLong(fields[2]),
                    Long.parseLong(fields[3]));
        }

        @Override
        public String toString() {
            return shard + ":" + deploymentId + ":" + sequence + ":" + forcedMs;
        }
    }

    /** One shard's mark, without branches. */
    public static ShardCut of(int shards, Part part) {
        return new ShardCut(shards, List.of(part), Set.of(), Set.of());
    }

    /**
     * Joins the shards' contributions into one cut, which lists only the partly prepared branches. Returns
     * {@link #NONE} if the result is not {@linkplain #isWhole whole}.
     */
    public static ShardCut join(List<ShardCut> contributions) {
        List<Part> parts = new ArrayList<>();
        Set<Long> partial = new HashSet<>();
        Set<Long> unprepared = new HashSet<>();
        int shards = contributions.get(0).shards;
        for (ShardCut contribution : contributions) {
            shards = contribution.shards == shards ? shards : 0;
            parts.addAll(contribution.parts);
            partial.addAll(contribution.prepared);
            unprepared.addAll(contribution.unprepared);
        }
        partial.retainAll(unprepared);
        ShardCut joined = new ShardCut(shards, List.copyOf(parts), Set.copyOf(partial), Set.copyOf(partial));
        return joined.isWhole() ? joined : NONE;
    }

    /** Whether it has a mark of every shard. */
    public boolean isWhole() {
        return shards != 0
                && parts.size() == Integer.bitCount(shards)
                && ShardSets.of(parts.stream().map(Part::shard).toList()) == shards
                && isShort();
    }

    /** Whether this cut is small enough for a short text field, which it must be to be released. */
    public boolean isShort() {
        return parts.size() <= ShardMap.MAX_SHARDS && Math.max(prepared.size(), unprepared.size()) <= MAX_BRANCHES;
    }

    /** The sequence of the mark of the shard whose sites have this id; 0 if it has none. */
    public long sequenceOf(long deploymentId) {
        for (Part part : parts) {
            if (part.deploymentId == deploymentId) {
                return part.sequence;
            }
        }
        return 0;
    }

    /**
     * Whether only some shards of a branch had prepared it. Its transaction manager cannot have decided to commit by
     * then.
     */
    public boolean isPartlyPrepared(BranchXid xid) {
        long hash = hashOf(xid);
        return prepared.contains(hash) && unprepared.contains(hash);
    }

    /** The first 8 bytes of the SHA-256 of a branch id's text. */
    public static long hashOf(BranchXid xid) {
        try {
            byte[] text = xid.toString().getBytes(StandardCharsets.UTF_8);
            return ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(text))
                    .getLong();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    /**
     * Parses the text of {@link #toString}.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    public static ShardCut parse(String text) {
        String[] sections = split(text, ";", SECTIONS);
        return new ShardCut(
                Integer.parseInt(sections[0]),
                parseList(sections[1], Part::parse),
                Set.copyOf(parseList(sections[2], Long::valueOf)),
                Set.copyOf(parseList(sections[3], Long::valueOf)));
    }

    private static String[] split(String text, String separator, int count) {
        String[] fields = text.split(separator, -1);
        if (fields.length != count) {
            throw new IllegalArgumentException("malformed cut: fields=" + fields.length + " expected=" + count);
        }
        return fields;
    }

    private static <T> List<T> parseList(String text, Function<String, T> parser) {
        return text.isEmpty()
                ? List.of()
                : Stream.of(text.split(",")).map(parser).toList();
    }

    @Override
    public String toString() {
        return shards + ";" + format(parts) + ";" + format(new TreeSet<>(prepared)) + ";"
                + format(new TreeSet<>(unprepared));
    }

    private static String format(Collection<?> items) {
        return items.stream().map(Object::toString).collect(Collectors.joining(","));
    }
}
