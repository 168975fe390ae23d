package io.epona.jms.placement;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.request.ShardFanOut;
import io.epona.jms.shard.ShardedConnection;
import io.epona.protocol.EponaUri;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardRule;
import io.epona.protocol.shard.ShardSets;
import jakarta.jms.JMSException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Runs one command that changes a deployment's shards. The public class {@code Shards} has the contracts. For one
 * thread; methods block.
 */
public final class ShardChanges {
    private final ShardedConnection connection;
    private final ShardFanOut shards;
    private final ChangeOptions options;
    private final ShardMapEditor editor;
    private final ShardTaskRunner tasks;

    public ShardChanges(ShardFanOut shards, ChangeOptions options) {
        this.connection = shards.connection();
        this.shards = shards;
        this.options = options;
        this.editor = new ShardMapEditor(shards, options);
        this.tasks = new ShardTaskRunner(editor, options.progress());
    }

    /** Lists the conditions for which the move or drain in progress waits. */
    public List<String> blockers(ShardMap map) throws JMSException {
        return editor.blockers().of(map);
    }

    /** Adds a broker or cluster without messages, and returns its number as a shard. */
    public int add(String address) throws JMSException {
        try (ShardAddition addition = new ShardAddition(shards, options, canonical(address))) {
            return addition.run(editor);
        }
    }

    /** Runs only the checks of {@link #add}. */
    public Findings checkAdd(String address) throws JMSException {
        try (ShardAddition addition = new ShardAddition(shards, options, canonical(address))) {
            return addition.check();
        }
    }

    /** Replaces a shard that has lost its data by the new broker at its address. */
    public void replace(int shard) throws JMSException {
        try (DirectLinks links = new DirectLinks(connection)) {
            new ShardRepair(connection, shards, links).replace(shard);
        }
        editor.await(
                "shard " + shard + " is not reachable yet",
                () -> shards.isReachable(shard)
                        ? List.of()
                        : List.of(shards.map().addresses().get(shard)));
    }

    /** Gives shards the new addresses at which they are already running. */
    public void readdress(Map<Integer, String> addresses) throws JMSException {
        SortedMap<Integer, String> changed = new TreeMap<>();
        for (Map.Entry<Integer, String> each : addresses.entrySet()) {
            changed.put(each.getKey(), canonical(each.getValue()));
        }
        try (DirectLinks links = new DirectLinks(connection)) {
            new ShardRepair(connection, shards, links).readdress(changed);
        }
    }

    /**
     * Validates an address, and returns it as the map stores it. The scheme must say whether the port needs TLS,
     * because the console's connections cannot tell otherwise.
     */
    private String canonical(String address) throws JMSException {
        boolean isTcp = ShardMapEditor.valid(() -> EponaUri.parse(address).address()) != null;
        if (!isTcp || address.contains("?") || shards.map() == null && connection.address() == null) {
            throw JmsExceptionFactory.of(ErrorCode.INVALID_URI, "a shard's address must be a TCP URI without options");
        }
        return connection.effectiveAddress(address);
    }

    /** Places destinations on one shard, or partitions them over several. */
    public void move(String destinations, Collection<Integer> targets, boolean isUnordered) throws JMSException {
        ShardMap map = tasks.prepareMove(destinations, targets);
        ShardRule rule = ruleOf(map, destinations, targets, isUnordered);
        new MoveCheck(shards, editor, map).ofMove(rule).under(options).enforce(options.progress());
        editor.finishUncancelled(editor.startMove(map, rule));
    }

    /** Runs only the checks of {@link #move}. */
    public Findings checkMove(String destinations, Collection<Integer> targets, boolean isUnordered)
            throws JMSException {
        ShardMap map = editor.current();
        ShardRule rule = ruleOf(map, destinations, targets, isUnordered);
        return new MoveCheck(shards, editor, map).ofMove(rule).under(options);
    }

    private static ShardRule ruleOf(ShardMap map, String destinations, Collection<Integer> targets, boolean isUnordered)
            throws JMSException {
        if (targets.isEmpty() || !map.addresses().keySet().containsAll(targets)) {
            throw JmsExceptionFactory.of(
                    ErrorCode.ILLEGAL_STATE,
                    "no such shard: wanted=" + targets + " shards="
                            + map.addresses().keySet());
        }
        return ShardMapEditor.valid(() -> map.ruleOf(destinations)).moveTo(ShardSets.of(targets), isUnordered);
    }

    /** Cancels the move or drain in progress. The result has no destinations if it was a drain between two moves. */
    public Placement cancel() throws JMSException {
        return tasks.cancel();
    }

    /** Reconciles the shards that were restored alone, and finishes an interrupted change. */
    public void resume() throws JMSException {
        new ShardReconciler(connection, options.isForced(), options.progress()).runForCommand(shards, editor);
        ShardMap map = editor.resume();
        // Forcing ends one hold at once. It must neither skip a task's later holds, nor wait for a shard to be empty.
        if (!options.isForced()) {
            tasks.runTasks(map);
        }
    }

    /** Moves everything off a shard, and removes it. */
    public void drain(int shard) throws JMSException {
        requireRemovable(editor.current(), shard);
        tasks.drain(shard, map -> {
            checkDrain(map, shard).enforce(options.progress());
            return map;
        });
        options.progress().accept("shard " + shard + " is removed");
    }

    /** Runs only the checks of {@link #drain}. */
    public Findings checkDrain(int shard) throws JMSException {
        ShardMap map = editor.current();
        requireRemovable(map, shard);
        return checkDrain(map, shard);
    }

    private Findings checkDrain(ShardMap map, int shard) throws JMSException {
        return new MoveCheck(shards, editor, map).ofDrain(shard).under(options);
    }

    private static void requireRemovable(ShardMap map, int shard) throws JMSException {
        if (shard == 0 || !map.addresses().containsKey(shard)) {
            throw JmsExceptionFactory.of(
                    ErrorCode.ILLEGAL_STATE,
                    (shard == 0 ? "shard 0 cannot be removed" : "no such shard") + ": shard=" + shard + " shards="
                            + map.addresses().keySet());
        }
    }
}
