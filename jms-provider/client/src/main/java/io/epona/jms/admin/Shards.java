package io.epona.jms.admin;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.shard.ShardedConnection;
import io.epona.jms.shard.ShardedSession;
import io.epona.protocol.EponaUri;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.shard.MovePhase;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardRule;
import io.epona.protocol.shard.ShardSets;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Enumeration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Adds and drains the shards of a deployment, and places destinations on them. A change needs all shards and the permission to administer
 * the broker. It blocks until it is complete, and first finishes a move that was interrupted. If it fails, nothing is lost, and repeating
 * it continues where it stopped. Thread-safe, like {@link EponaAdmin}.
 */
public final class Shards {
    private final ShardedConnection connection;
    private final ShardedSession session;
    private final ShardFanOut shards;

    /**
     * A definition on which the shards differ.
     *
     * @param missesMessages whether it is a durable subscription that a shard with slots of its topic lacks
     */
    public record DefinitionDifference(String description, boolean missesMessages) {}

    Shards(ShardedConnection connection, ShardedSession session, ShardFanOut shards) {
        this.connection = connection;
        this.session = session;
        this.shards = shards;
    }

    /** The URI of each shard, by number; empty for a broker without shards. Does not block. */
    public SortedMap<Integer, String> addresses() {
        return shards.map() == null
                ? Collections.emptySortedMap()
                : shards.map().addresses();
    }

    /** Whether this connection's link to a shard is established. Does not block. */
    public boolean isReachable(int shard) {
        return shards.isReachable(shard);
    }

    /** Like {@link EponaAdmin#forEachRow}, for one shard's own report. */
    public void forEachRow(int shard, String report, String about, Consumer<Map<String, Object>> consumer)
            throws JMSException {
        shards.on(shard).report(report, about, consumer);
    }

    /**
     * Lists the messages of a queue, one shard after the other. Unlike a {@link jakarta.jms.QueueBrowser}, it treats an unreachable shard
     * as other listings do: see {@link EponaAdmin#allowPartialResults}.
     *
     * @param selector a message selector; empty for all
     */
    public Enumeration<Message> browse(String queue, String selector) throws JMSException {
        return shards.browse(queue, shard -> shard.session().browsing().snapshot(queue, selector));
    }

    /** Reads the status of the reachable shards. */
    public ShardStatus status() throws JMSException {
        ShardMap map = shards.map();
        List<ShardStatus.Shard> rows = new ArrayList<>();
        for (Map.Entry<Integer, String> each : (map == null ? Map.of(0, "") : map.addresses()).entrySet()) {
            ShardState state = isReachable(each.getKey()) ? ShardState.read(shards.on(each.getKey())) : null;
            rows.add(
                    state == null
                            ? new ShardStatus.Shard(each.getKey(), each.getValue(), false, 0, 0, 0)
                            : new ShardStatus.Shard(
                                    each.getKey(),
                                    each.getValue(),
                                    true,
                                    state.map() == null ? 0 : state.map().version(),
                                    state.messages(),
                                    state.inDoubt()));
        }
        if (map == null) {
            return new ShardStatus(0, rows, List.of(), List.of());
        }
        List<ShardStatus.Rule> rules = map.rules().stream()
                .map(rule -> new ShardStatus.Rule(
                        rule.destinations(),
                        ShardSets.list(rule.finalShards()),
                        rule.isUnordered(),
                        rule.phase() == MovePhase.NONE
                                ? ""
                                : rule.phase().name().toLowerCase(Locale.ROOT)))
                .toList();
        return new ShardStatus(
                map.version(),
                rows,
                rules,
                new ShardMapEditor(connection, shards, session.link(), MoveOptions.DEFAULT).blockers(map));
    }

    /**
     * Adds a broker or cluster without messages as a shard, and copies the definitions to it. It must have the users, roles and permissions
     * of shard 0, and has no slots until a {@link #move}. If there are no shards yet, the broker that this connection's URI names becomes
     * shard 0, under that address. It changes nothing if a shard's {@linkplain ShardSupervisor supervisor} has settings with which it cannot
     * log in to the new one, or the other way round.
     *
     * @param address the URI under which all clients reach it, without options
     * @return its number; that of an existing shard if it has this address
     */
    public int add(String address, MoveOptions options) throws JMSException {
        String canonical = canonical(address);
        ShardMapEditor editor = new ShardMapEditor(connection, shards, session.link(), options);
        ShardState first = ShardState.read(shards.on(0));
        ShardMap current = first.map() == null ? ShardMap.first(connection.newId(), connection.address()) : first.map();
        int shard = current.addresses().entrySet().stream()
                .filter(each -> connection.effectiveAddress(each.getValue()).equals(canonical))
                .mapToInt(Map.Entry::getKey)
                .findFirst()
                .orElse(-1);
        if (shard == 0) {
            throw JmsExceptionFactory.of(
                    ErrorCode.ILLEGAL_STATE, "this is the address of shard 0: address=" + canonical);
        }
        try (DirectLinks links = new DirectLinks(connection)) {
            AdminSession joiner = links.at(canonical);
            if (shard < 0) {
                first.requireFit(current.addresses().get(0));
                shard = join(options, current, first, joiner, canonical);
            } else {
                joiner.call(BrokerRequests.setShardMap(shard, current));
            }
        }
        editor.resume();
        return shard;
    }

    private int join(MoveOptions options, ShardMap known, ShardState first, AdminSession joiner, String address)
            throws JMSException {
        ShardMapEditor.valid(() -> known.withShard(address));
        ShardState.requireJoinable(joiner, address, shards.on(0));
        checkSupervisors(known, joiner, address, options.progress());
        if (first.map() == null) {
            shards.on(0).call(BrokerRequests.setShardMap(0, known));
            // One broker under two addresses would be shard 0 and lack shard 1 for good.
            if (ShardState.read(joiner).map() != null) {
                throw JmsExceptionFactory.of(
                        ErrorCode.ILLEGAL_STATE, "this is another address of shard 0: address=" + address);
            }
        }
        ShardMap current = new ShardMapEditor(connection, shards, session.link(), options).resume();
        new DefinitionCopier(shards.all(), (name, isQueue) -> true).copyTo(List.of(joiner));
        ShardMap next = ShardMapEditor.valid(() -> current.withShard(address));
        shards.on(0).call(BrokerRequests.setShardMap(0, next));
        joiner.call(BrokerRequests.setShardMap(current.nextShard(), next));
        return current.nextShard();
    }

    private void checkSupervisors(ShardMap map, AdminSession joiner, String address, Consumer<String> progress)
            throws JMSException {
        Map<String, AdminSession> members = new LinkedHashMap<>();
        for (int shard : map.addresses().keySet()) {
            // The caller's next step deals with a shard that is down.
            if (isReachable(shard)) {
                members.put(map.addresses().get(shard), shards.on(shard));
            }
        }
        ShardMapEditor waits =
                new ShardMapEditor(connection, shards, session.link(), new MoveOptions(Duration.ZERO, false, progress));
        new SupervisorCheck(waits, connection.newId(), progress).run(members, joiner, address);
    }

    /**
     * Accepts that a shard has lost its data, and makes the new broker or cluster at its address that shard. This loses the shard's
     * messages, and its part of every unfinished transaction. It does not finish an interrupted move. To replace shard 0, this
     * connection must have reached another shard, and a broker must respond at every address. It changes nothing, and names them, while
     * transactions that the shard has coordinated for two or more others are in doubt.
     */
    public void replace(int shard, MoveOptions options) throws JMSException {
        try (DirectLinks links = new DirectLinks(connection)) {
            new ShardRepair(connection, shards, links).replace(shard);
        }
        new ShardMapEditor(connection, shards, session.link(), options)
                .await(
                        "shard " + shard + " is not reachable yet",
                        () -> isReachable(shard)
                                ? List.of()
                                : List.of(addresses().get(shard)));
    }

    /**
     * Gives shards that keep their data new addresses, at which they are already running. Connected clients follow. Every other shard
     * must respond at its address in the map. It does not finish an interrupted move.
     *
     * @param addresses by shard, the URI under which all clients reach it, without options
     * @throws JMSException with code {@code EPONA-1019} if the broker at an address is not that shard; nothing has changed then
     */
    public void readdress(Map<Integer, String> addresses) throws JMSException {
        SortedMap<Integer, String> changed = new TreeMap<>();
        for (Map.Entry<Integer, String> each : addresses.entrySet()) {
            changed.put(each.getKey(), canonical(each.getValue()));
        }
        try (DirectLinks links = new DirectLinks(connection)) {
            new ShardRepair(connection, shards, links).readdress(changed);
        }
    }

    /** The console has no TLS of its own, so the stored address must say whether the port needs it. */
    private String canonical(String address) throws JMSException {
        boolean isTcp = ShardMapEditor.valid(() -> EponaUri.parse(address).address()) != null;
        if (!isTcp || address.contains("?") || shards.map() == null && connection.address() == null) {
            throw JmsExceptionFactory.of(ErrorCode.INVALID_URI, "a shard's address must be a TCP URI without options");
        }
        return connection.effectiveAddress(address);
    }

    /**
     * Places destinations on one shard, or partitions them evenly over several. New messages go there at once, and stored ones
     * follow. The new shards deliver the keys that they gain once the old ones have none of their messages left, which keeps each in order.
     *
     * @param destinations {@code queue://pattern} or {@code topic://pattern}; it must equal that of a rule, or overlap with none
     * @param isUnordered whether a session's messages without a group are spread over the shards, which gives up their order
     */
    public void move(String destinations, Collection<Integer> targets, boolean isUnordered, MoveOptions options)
            throws JMSException {
        ShardMapEditor editor = new ShardMapEditor(connection, shards, session.link(), options);
        ShardMap map = new ShardTaskRunner(editor, options.progress()).prepareMove(destinations, targets);
        if (targets.isEmpty() || !map.addresses().keySet().containsAll(targets)) {
            throw JmsExceptionFactory.of(
                    ErrorCode.ILLEGAL_STATE,
                    "no such shard: wanted=" + targets + " shards="
                            + map.addresses().keySet());
        }
        ShardRule rule = ShardMapEditor.valid(() -> map.ruleOf(destinations));
        editor.finishUncancelled(editor.startMove(map, rule.moveTo(ShardSets.of(targets), isUnordered)));
    }

    /**
     * Cancels the move in progress, so that its destinations are on the shards that had them. A move that is already assigned is first
     * finished and then reversed, which keeps each group in order. It also ends a {@link #drain}. If this call fails, the supervisor of
     * shard 0 goes on, and so does a second call. Only a shard 0 of an older release needs {@link #resume} instead, as the error says.
     *
     * @return the rule of the move's destinations, with the shards that have them now; for a drain without a move in progress, one with
     *     empty destinations and the shard that stays
     * @throws jakarta.jms.IllegalStateException if neither a move nor a drain is in progress
     */
    public ShardStatus.Rule cancel(MoveOptions options) throws JMSException {
        ShardMapEditor editor = new ShardMapEditor(connection, shards, session.link(), options);
        return new ShardTaskRunner(editor, options.progress()).cancel();
    }

    /**
     * Finishes a change that was interrupted, if there is one. Before that, it gives each shard that was restored alone the map and the
     * definitions of the others; if forced, without those that are down, provided that one with the current map responds.
     */
    public void resume(MoveOptions options) throws JMSException {
        ShardMapEditor editor = new ShardMapEditor(connection, shards, session.link(), options);
        new ShardReconciler(connection, options.isForced(), options.progress()).runForCommand(shards, editor);
        ShardMap map = editor.resume();
        // Forcing ends one hold at once. It must neither skip a task's later holds, nor wait for a shard to be empty.
        if (!options.isForced()) {
            new ShardTaskRunner(editor, options.progress()).runTasks(map);
        }
    }

    /**
     * Compares the durable subscriptions and the destinations' properties of the reachable shards.
     *
     * @return each one that a shard needs and lacks, or has in another form
     */
    public List<DefinitionDifference> definitionDifferences() throws JMSException {
        List<AdminSession> reachable = new ArrayList<>();
        for (int shard : addresses().keySet()) {
            if (isReachable(shard)) {
                reachable.add(shards.on(shard));
            }
        }
        return reachable.size() < 2 ? List.of() : DefinitionComparison.differences(shards.map(), reachable);
    }

    /**
     * Moves a shard's slots to the other shards of each rule, or to shard 0, hands over its dead letters, and removes it once it is
     * empty. It can then be stopped. Not even a forced drain removes a shard that has messages. If this call fails, the
     * drain goes on, unless one of its moves was rejected, until it is {@linkplain #cancel cancelled} or slots are moved to the shard.
     */
    public void drain(int shard, MoveOptions options) throws JMSException {
        ShardMapEditor editor = new ShardMapEditor(connection, shards, session.link(), options);
        new ShardTaskRunner(editor, options.progress()).drain(shard);
        options.progress().accept("shard " + shard + " is removed");
    }
}
