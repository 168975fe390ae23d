package io.epona.protocol.shard;

import io.epona.protocol.EponaUri;
import io.epona.protocol.Protocol;
import io.epona.protocol.Wildcards;
import io.epona.protocol.text.Utf8;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/**
 * One version of a deployment's shards and placement rules. Shard 0 accepts each next version by compare-and-set, and
 * all shards have it before another follows. Frames and the journal carry it as the text of {@link #toString}.
 * Immutable and thread-safe.
 */
public final class ShardMap {
    /** The maximum number of shards, which are numbered from 0. */
    public static final int MAX_SHARDS = 16;

    /** See {@link #handoverRank}. */
    public static final int HIGHEST_RANK = 2;

    private static final int CACHE_LIMIT = 10_000;
    private static final String SHARD = "shard ";
    private static final String RULE = "rule ";

    private final long id;
    private final long version;
    private final SortedMap<Integer, String> addresses;
    private final List<ShardRule> rules;
    private final ShardRule moving;
    private final String text;
    private final Map<String, ShardRule> queueRules = new ConcurrentHashMap<>();
    private final Map<String, ShardRule> topicRules = new ConcurrentHashMap<>();

    private ShardMap(long id, long version, SortedMap<Integer, String> addresses, List<ShardRule> rules) {
        this.id = id;
        this.version = version;
        this.addresses = Collections.unmodifiableSortedMap(addresses);
        this.rules = List.copyOf(rules);
        this.moving = rules.stream()
                .filter(rule -> rule.phase() != MovePhase.NONE)
                .findFirst()
                .orElse(null);
        StringBuilder lines = new StringBuilder(id + " " + version);
        addresses.forEach((shard, address) ->
                lines.append('\n').append(SHARD).append(shard).append(' ').append(address));
        rules.forEach(rule -> lines.append('\n').append(RULE).append(rule));
        this.text = lines.toString();
        require(
                Utf8.encode(text).length <= Protocol.MAX_TEXT_LENGTH,
                "shard map is too long, use fewer rules with wildcards: rules=" + rules.size() + " limit="
                        + Protocol.MAX_TEXT_LENGTH);
        require(id != 0 && version > 0 && addresses.containsKey(0), "shard map lacks its id, its version or shard 0");
        checkAddresses();
        checkRules();
    }

    private static void require(boolean isValid, String problem) {
        if (!isValid) {
            throw new IllegalArgumentException(problem);
        }
    }

    private void checkAddresses() {
        require(addresses.firstKey() == 0 && addresses.lastKey() < MAX_SHARDS, "too many shards: limit=" + MAX_SHARDS);
        Set<EponaUri.Host> hosts = new HashSet<>();
        for (String address : addresses.values()) {
            EponaUri uri = EponaUri.parse(address);
            require(
                    uri.vmName() == null && address.matches("[^?\\s]+"),
                    "address of a shard must be a TCP URI without options: address=" + address);
            require(
                    uri.hosts().stream().distinct().allMatch(hosts::add),
                    "two shards have the same address: address=" + address);
        }
    }

    private void checkRules() {
        for (int i = 0; i < rules.size(); i++) {
            ShardRule rule = rules.get(i);
            require(
                    (rule.shards() & ~shards()) == 0,
                    "no such shard: wanted=" + ShardSets.list(rule.shards() & ~shards()) + " shards="
                            + addresses.keySet());
            require(rule == moving || rule.phase() == MovePhase.NONE, "only one rule can move at a time");
            for (ShardRule other : rules.subList(0, i)) {
                require(
                        !rule.overlaps(other),
                        "rules overlap: rule=" + rule.destinations() + " existing=" + other.destinations());
            }
        }
    }

    /**
     * The first version, with only shard 0. Like all methods that return a map, it throws
     * {@link IllegalArgumentException} if that would be invalid.
     *
     * @param id random and not 0; it tells deployments apart
     */
    public static ShardMap first(long id, String address) {
        return new ShardMap(id, 1, new TreeMap<>(Map.of(0, address)), List.of());
    }

    /** Parses the text of {@link #toString}. */
    public static ShardMap parse(String text) {
        String[] lines = text.split("\n");
        String[] head = lines.length == 0 ? lines : lines[0].split(" ");
        require(head.length == 2, "shard map is malformed: line=1");
        SortedMap<Integer, String> addresses = new TreeMap<>();
        List<ShardRule> rules = new ArrayList<>();
        for (int i = 1; i < lines.length; i++) {
            String[] fields = lines[i].split(" ");
            if (lines[i].startsWith(RULE)) {
                rules.add(ShardRule.parse(lines[i].substring(RULE.length())));
            } else {
                require(lines[i].startsWith(SHARD) && fields.length == 3, "shard map is malformed: line=" + (i + 1));
                addresses.put(Integer.valueOf(fields[1]), fields[2]);
            }
        }
        return new ShardMap(Long.parseLong(head[0]), Long.parseLong(head[1]), addresses, rules);
    }

    /** Identifies the deployment. */
    public long id() {
        return id;
    }

    /** Starts at 1, and grows by 1 with each change. */
    public long version() {
        return version;
    }

    /** The URI of each shard, by number. */
    public SortedMap<Integer, String> addresses() {
        return addresses;
    }

    /** The {@linkplain ShardSets set} of all shards. */
    public int shards() {
        return ShardSets.of(addresses.keySet());
    }

    /** The rules, no two of which match the same name. */
    public List<ShardRule> rules() {
        return rules;
    }

    /**
     * The rule for exactly this pattern; if there is none, one with shard 0 alone.
     *
     * @throws IllegalArgumentException if the pattern is invalid
     */
    public ShardRule ruleOf(String destinations) {
        return rules.stream()
                .filter(rule -> rule.destinations().equals(destinations))
                .findFirst()
                .orElseGet(() -> ShardRule.onFirstShard(destinations));
    }

    /** The rule whose slots are moving; null if there is none. */
    public ShardRule moving() {
        return moving;
    }

    /** The set of shards that have slots. */
    public int shardsWithSlots() {
        return rules.stream().mapToInt(ShardRule::shards).reduce(ShardSets.of(0), (set, other) -> set | other);
    }

    /**
     * A shard's rank in handovers, in which messages go only to a higher rank. It is 0 for a shard without slots, 1 for
     * a move's source, and {@link #HIGHEST_RANK} for the others, which hand over nothing.
     */
    public int handoverRank(int shard) {
        if (!ShardSets.contains(shardsWithSlots(), shard)) {
            return 0;
        }
        return moving() != null && ShardSets.contains(moving().sources(), shard) ? 1 : HIGHEST_RANK;
    }

    /**
     * The rule that places a destination. If none matches, the result places it on shard 0 or, for a temporary
     * destination, on the shard in its name. For a wildcard topic, see {@link #shardsOf}.
     */
    public ShardRule ruleFor(String name, boolean isQueue) {
        Map<String, ShardRule> cache = isQueue ? queueRules : topicRules;
        ShardRule found = cache.get(name);
        if (found == null) {
            found = rules.stream()
                    .filter(rule -> rule.concerns(name, isQueue))
                    .findFirst()
                    .orElseGet(() -> ShardRule.unmatchedOn(TemporaryNames.shardOf(name, shards())));
            if (cache.size() >= CACHE_LIMIT) {
                cache.clear();
            }
            if (name.length() <= Protocol.MAX_NAME_LENGTH) {
                cache.put(name, found);
            }
        }
        return found;
    }

    /**
     * The set of shards that the rules give to a destination or, for a wildcard topic, to any topic that it matches.
     */
    public int shardsOf(String name, boolean isQueue) {
        return shardsOf(name, isQueue, ShardRule::shards);
    }

    /** Whether {@link #shardsOf} has more than one. */
    public boolean isOnSeveralShards(String name, boolean isQueue) {
        return Integer.bitCount(shardsOf(name, isQueue)) > 1;
    }

    /** Like {@link #shardsOf}, as it was before the current move. */
    public int initialShardsOf(String name, boolean isQueue) {
        return shardsOf(name, isQueue, ShardRule::initialShards);
    }

    private int shardsOf(String name, boolean isQueue, ToIntFunction<ShardRule> shardsOfRule) {
        if (isQueue || !Wildcards.isPattern(name)) {
            return shardsOfRule.applyAsInt(ruleFor(name, isQueue));
        }
        int unmatched = rules.stream().anyMatch(rule -> rule.covers(name)) ? 0 : ShardSets.of(0);
        return rules.stream()
                .filter(rule -> rule.concerns(name, false))
                .mapToInt(shardsOfRule)
                .reduce(unmatched, (set, other) -> set | other);
    }

    /** Names a set of shards with their addresses, for errors. */
    public String describe(int shards) {
        return ShardSets.list(shards).stream()
                .map(shard -> "shard=" + shard + " address=" + addresses.get(shard))
                .collect(Collectors.joining(" "));
    }

    /** The lowest number that no shard has. */
    public int nextShard() {
        return ShardSets.lowest(~shards());
    }

    /** Returns a copy with another deployment id, and the same version. */
    public ShardMap withId(long newId) {
        return new ShardMap(newId, version, addresses, rules);
    }

    /** The same shards and rules under another version. */
    public ShardMap withVersion(long newVersion) {
        return new ShardMap(id, newVersion, addresses, rules);
    }

    /** The previous version without any rule, which a broker accepts although it lacks the data of a shard. */
    public ShardMap blankPredecessor() {
        return new ShardMap(id, version - 1, addresses, List.of());
    }

    /** The next version, with another shard under the number {@link #nextShard}. */
    public ShardMap withShard(String address) {
        SortedMap<Integer, String> changed = new TreeMap<>(addresses);
        changed.put(nextShard(), address);
        return new ShardMap(id, version + 1, changed, rules);
    }

    /** The next version, in which these shards have these addresses. */
    public ShardMap withAddresses(Map<Integer, String> replacements) {
        require(addresses.keySet().containsAll(replacements.keySet()), "no such shard: shards=" + addresses.keySet());
        SortedMap<Integer, String> changed = new TreeMap<>(addresses);
        changed.putAll(replacements);
        return new ShardMap(id, version + 1, changed, rules);
    }

    /** The next version, without a shard that has no slots. */
    public ShardMap withoutShard(int shard) {
        SortedMap<Integer, String> changed = new TreeMap<>(addresses);
        changed.remove(shard);
        return new ShardMap(id, version + 1, changed, rules);
    }

    /** The next version, in which a rule replaces that for the same pattern. A rule with shard 0 alone is left out. */
    public ShardMap with(ShardRule rule) {
        List<ShardRule> changed = new ArrayList<>(rules);
        changed.removeIf(other -> other.destinations().equals(rule.destinations()));
        changed.add(rule);
        ShardMap checked = new ShardMap(id, version + 1, addresses, changed);
        return rule.shards() == ShardSets.of(0)
                ? new ShardMap(id, version + 1, addresses, changed.subList(0, changed.size() - 1))
                : checked;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ShardMap map && text.equals(map.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    @Override
    public String toString() {
        return text;
    }
}
