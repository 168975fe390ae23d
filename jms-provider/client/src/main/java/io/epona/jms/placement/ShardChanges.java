package io.epona.jms.placement;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.request.AdminSession;
import io.epona.jms.request.BrokerRequests;
import io.epona.jms.request.ShardFanOut;
import io.epona.jms.shard.ShardedConnection;
import io.epona.protocol.EponaUri;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardRule;
import io.epona.protocol.shard.ShardSets;
import jakarta.jms.JMSException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Runs one command that changes a deployment's shards. The public class {@code Shards} has the contracts. For one thread; methods block. */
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
        return editor.blockers(map);
    }

    /** Adds a broker or cluster without messages, and returns its number as a shard. */
    public int add(String address) throws JMSException {
        String canonical = canonical(address);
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
                shard = join(current, first, joiner, canonical);
            } else {
                joiner.call(BrokerRequests.setShardMap(shard, current));
            }
        }
        editor.resume();
        return shard;
    }

    private int join(ShardMap known, ShardState first, AdminSession joiner, String address)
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
        ShardMap current = editor.resume();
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
            if (shards.isReachable(shard)) {
                members.put(map.addresses().get(shard), shards.on(shard));
            }
        }
        ShardMapEditor waits = new ShardMapEditor(shards, ChangeOptions.reportingTo(progress));
        new SupervisorCheck(waits, connection.newId(), progress).run(members, joiner, address);
    }

    /** Makes the new broker at the address of a shard that has lost its data that shard. */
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

    /** The console has no TLS of its own, so the stored address must say whether the port needs it. */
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
        if (targets.isEmpty() || !map.addresses().keySet().containsAll(targets)) {
            throw JmsExceptionFactory.of(
                    ErrorCode.ILLEGAL_STATE,
                    "no such shard: wanted=" + targets + " shards="
                            + map.addresses().keySet());
        }
        ShardRule rule = ShardMapEditor.valid(() -> map.ruleOf(destinations));
        editor.finishUncancelled(editor.startMove(map, rule.moveTo(ShardSets.of(targets), isUnordered)));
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
        tasks.drain(shard);
        options.progress().accept("shard " + shard + " is removed");
    }
}
