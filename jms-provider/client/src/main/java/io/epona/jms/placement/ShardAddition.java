package io.epona.jms.placement;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.request.AdminSession;
import io.epona.jms.request.BrokerRequests;
import io.epona.jms.request.ShardFanOut;
import io.epona.jms.shard.ShardedConnection;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardSets;
import jakarta.jms.JMSException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Checks and adds one new shard. For one thread; methods block. */
final class ShardAddition implements AutoCloseable {
    private final ShardFanOut shards;
    private final ChangeOptions options;
    private final DirectLinks links;
    private final String address;
    private final ShardState first;
    private final ShardMap known;

    /** An editor without the command's timeout, for the waits that end by themselves. */
    private final ShardMapEditor waits;

    /** The shard that has the address already, as after an interrupted add; -1 for none. */
    private final int existing;

    /** @param address as the map stores it */
    ShardAddition(ShardFanOut shards, ChangeOptions options, String address) throws JMSException {
        ShardedConnection connection = shards.connection();
        this.shards = shards;
        this.options = options;
        this.address = address;
        this.links = new DirectLinks(connection);
        this.waits = new ShardMapEditor(shards, ChangeOptions.reportingTo(options.progress()));
        this.first = ShardState.read(shards.on(0));
        this.known = first.map() == null ? ShardMap.first(connection.newId(), connection.address()) : first.map();
        this.existing = known.addresses().entrySet().stream()
                .filter(each -> connection.effectiveAddress(each.getValue()).equals(address))
                .mapToInt(Map.Entry::getKey)
                .findFirst()
                .orElse(-1);
    }

    /** Throws the error with which the broker would be rejected. It changes nothing. */
    Findings check() throws JMSException {
        Findings findings = new Findings();
        if (existing == 0) {
            throw JmsExceptionFactory.of(ErrorCode.ILLEGAL_STATE, "this is the address of shard 0: address=" + address);
        }
        AdminSession joiner = links.at(address);
        if (existing > 0) {
            return findings;
        }
        first.requireFit(known.addresses().get(0));
        ShardMap next = ShardMapEditor.valid(() -> known.withShard(address));
        ShardState.requireJoinable(joiner, address, shards.on(0));
        Map<String, AdminSession> brokers = new LinkedHashMap<>();
        for (int shard : known.addresses().keySet()) {
            // A later step deals with a shard that is down.
            if (shards.isReachable(shard)) {
                brokers.put(known.addresses().get(shard), shards.on(shard));
            } else {
                findings.warn("a shard is unreachable, and the change needs all", known.describe(ShardSets.of(shard)));
            }
        }
        new SupervisorCheck(waits, shards.connection().newId(), findings).run(brokers, joiner, address);
        new DefinitionCopier(List.copyOf(brokers.values()), (name, isQueue) -> true).check(List.of(joiner));
        StorageCheck.checkRoom(joiner, "address=" + address, 0, findings);
        if (known.addresses().size() == 1) {
            new ConsumerCheck(shards, next, findings).checkOnlyShard(shards.on(0));
        }
        return findings.under(options);
    }

    /** Checks and adds the shard, or finishes an interrupted addition, and returns the shard's number. */
    int run(ShardMapEditor editor) throws JMSException {
        check().enforce(options.progress());
        int shard = existing < 0 ? join(editor) : existing;
        if (existing > 0) {
            links.at(address).call(BrokerRequests.setShardMap(shard, known));
        }
        ShardMap map = editor.resume();
        // Until a client has the map, its changes miss the definitions that were copied to the new shard.
        waits.awaitBriefly("connections have not reached all shards", waits.blockers()::behind);
        new StaleDefinitions(shards, map, (name, isQueue) -> true, options.progress()).correct();
        return shard;
    }

    private int join(ShardMapEditor editor) throws JMSException {
        AdminSession joiner = links.at(address);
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

    @Override
    public void close() {
        links.close();
    }
}
