package io.epona.jms.placement;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.request.AdminSession;
import io.epona.jms.request.BrokerRequests;
import io.epona.jms.request.ShardFanOut;
import io.epona.jms.shard.ShardedConnection;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.reason.MoveBlocker;
import io.epona.protocol.report.ShardBacklogRow;
import io.epona.protocol.shard.ShardMap;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The changes that must work while the map does not lead to a shard: replacing it, and giving it another address. Each
 * checks all brokers before it changes any. For one thread; methods block.
 */
final class ShardRepair {
    private final ShardedConnection connection;
    private final ShardFanOut shards;
    private final DirectLinks links;

    /**
     * The brokers at a deployment's addresses.
     *
     * @param newest the latest map that any of them has
     * @param members by shard, without the brokers that have lost their data
     */
    private record Survey(ShardMap newest, SortedMap<Integer, AdminSession> members) {
        /**
         * Gives all surveyed shards a map. Shard 0 gets it first, and rejects it if another client has changed the map
         * meanwhile.
         */
        void publish(ShardMap map) throws JMSException {
            for (Map.Entry<Integer, AdminSession> member : members.entrySet()) {
                int shard = member.getKey();
                AdminSession broker = member.getValue();
                // A restored shard may have to skip versions.
                broker.call(
                        ShardState.read(broker).isRestored()
                                ? BrokerRequests.reconcileShard(shard, map, false)
                                : BrokerRequests.setShardMap(shard, map));
            }
        }
    }

    ShardRepair(ShardedConnection connection, ShardFanOut shards, DirectLinks links) {
        this.connection = connection;
        this.shards = shards;
        this.links = links;
    }

    /** See {@link ShardChanges#replace}. */
    void replace(int shard) throws JMSException {
        ShardMap known = knownMap();
        if (shard == 0) {
            replaceFirst(known);
            return;
        }
        ShardState first = ShardState.read(shards.on(0));
        ShardMap map = first.map();
        String address = addressOf(map, shard);
        AdminSession joiner = links.at(address);
        if (!map.blankPredecessor().equals(ShardState.read(joiner).map())) {
            ShardState.requireJoinable(joiner, address, shards.on(0));
            requireNoneInDoubt(map, shard);
            new DefinitionCopier(List.of(shards.on(0)), (name, isQueue) -> true).copyTo(List.of(joiner));
            joiner.call(BrokerRequests.setShardMap(shard, map.blankPredecessor()));
        }
        joiner.call(BrokerRequests.setShardMap(shard, map));
    }

    /**
     * Replaces shard 0. The lost broker may have announced a map version that no other shard has got. Clients that know
     * it would ignore another map with that version, so two versions are skipped. The new broker gets the map last, so
     * that an interrupted replacement can be repeated.
     */
    private void replaceFirst(ShardMap known) throws JMSException {
        Survey survey = survey(known, Map.of());
        String address = survey.newest().addresses().get(0);
        AdminSession joiner = links.at(address);
        List<AdminSession> others = new ArrayList<>(survey.members().values());
        if (others.isEmpty()) {
            throw refusal("no shard has its data, restore all shards");
        }
        ShardState.requireJoinable(joiner, address, others.get(0));
        requireNoneInDoubt(survey.newest(), 0);
        new DefinitionCopier(others, (name, isQueue) -> true).copyTo(List.of(joiner));
        ShardMap skipped = survey.newest().withAddresses(Map.of());
        ShardMap next = skipped.withAddresses(Map.of());
        for (ShardMap map : List.of(survey.newest(), skipped, next)) {
            survey.publish(map);
        }
        joiner.call(BrokerRequests.setShardMap(0, next));
    }

    /**
     * Refuses a replacement while transactions that the lost shard coordinated for two or more others are in doubt. The
     * new broker would report them as rolled back, although one shard may have committed its part and forgotten the
     * outcome, so an operator must decide. A transaction's coordinator is its lowest shard.
     */
    private void requireNoneInDoubt(ShardMap map, int lost) throws JMSException {
        SortedMap<Integer, String> participants = map.addresses().tailMap(lost + 1);
        if (participants.size() < 2) {
            return;
        }
        List<String> inDoubt = new ArrayList<>();
        for (Map.Entry<Integer, String> each : participants.entrySet()) {
            for (String transaction : coordinatedBy(lost, reach(each.getKey(), each.getValue()))) {
                inDoubt.add("shard=" + each.getKey() + " " + transaction);
            }
        }
        if (!inDoubt.isEmpty()) {
            throw refusal(
                    "transactions of the lost shard are in doubt, and another shard may have committed them; decide each"
                            + " with epona tx commit or rollback and the URI option shardRouting=0, first on its shards that are not named"
                            + " here, and then the same way on the others: " + String.join("; ", inDoubt));
        }
    }

    private static List<String> coordinatedBy(int lost, AdminSession broker) throws JMSException {
        return ShardState.backlog(broker, ShardBacklogRow.COORDINATOR + lost).stream()
                .map(MoveBlocker::text)
                .toList();
    }

    /** See {@link ShardChanges#readdress}. */
    void readdress(Map<Integer, String> changed) throws JMSException {
        ShardMap known = knownMap();
        for (int shard : changed.keySet()) {
            addressOf(known, shard);
        }
        Survey survey = survey(known, changed);
        ShardMap current = survey.newest();
        ShardMap next = ShardMapEditor.valid(() -> current.withAddresses(changed));
        for (int shard : changed.keySet()) {
            requireNoTwin(current, shard, changed.get(shard));
        }
        survey.publish(current);
        if (!next.addresses().equals(current.addresses())) {
            survey.publish(next);
        }
    }

    /**
     * Refuses a new address if another process still serves the shard at its old address. Connected clients would go on
     * using that one beside the copy.
     */
    private void requireNoTwin(ShardMap map, int shard, String address) throws JMSException {
        String former = map.addresses().get(shard);
        ShardState found;
        try {
            found = ShardState.read(links.at(former));
        } catch (JMSException e) {
            if (Thread.currentThread().isInterrupted()) {
                throw e;
            }
            // The usual case: the shard has left that address.
            return;
        }
        if (found.isOf(map) && found.shard() == shard && links.incarnationAt(former) != links.incarnationAt(address)) {
            throw wrongBroker("broker is a copy of a shard that still runs at " + former, shard, address);
        }
    }

    /** Reaches every shard, at its changed address if it has one, and checks that it is that shard. */
    private Survey survey(ShardMap known, Map<Integer, String> changed) throws JMSException {
        SortedMap<Integer, AdminSession> members = new TreeMap<>();
        for (int shard : known.addresses().keySet()) {
            String address = changed.getOrDefault(shard, known.addresses().get(shard));
            AdminSession broker = reach(shard, address);
            ShardState state = ShardState.read(broker);
            if (state.map() == null && !changed.containsKey(shard)) {
                continue;
            }
            requireShard(known, shard, address, state);
            if (state.map().version() > known.version()) {
                return survey(state.map(), changed);
            }
            members.put(shard, broker);
        }
        return new Survey(known, members);
    }

    private AdminSession reach(int shard, String address) throws JMSException {
        try {
            return links.at(address);
        } catch (JMSException e) {
            if (!ErrorCode.CONNECT_FAILED.label().equals(e.getErrorCode())) {
                throw e;
            }
            throw JmsExceptionFactory.of(
                    ErrorCode.SHARD_UNAVAILABLE,
                    "this needs all shards, and one is unreachable: shard=" + shard + " address=" + address + " ("
                            + e.getMessage() + ")",
                    e);
        }
    }

    private static void requireShard(ShardMap map, int shard, String address, ShardState found) throws JMSException {
        if (found.map() == null) {
            throw wrongBroker("broker is not a shard, it lacks the shard's data directory", shard, address);
        } else if (!found.isOf(map)) {
            throw wrongBroker("broker is a shard of another deployment", shard, address);
        } else if (found.shard() != shard) {
            throw wrongBroker("broker is shard " + found.shard(), shard, address);
        } else if (!found.map().addresses().containsKey(shard)) {
            throw wrongBroker("broker was drained and removed", shard, address);
        } else if (!found.isRestored() && found.map().version() + 1 < map.version()) {
            throw wrongBroker(
                    "broker has an old copy of the shard's data, and has missed changes of the map", shard, address);
        }
    }

    private ShardMap knownMap() throws JMSException {
        connection.awaitFirstAttempts();
        if (shards.map() == null) {
            throw refusal("broker has no shards, connect to a shard that has its data");
        }
        return shards.map();
    }

    private static String addressOf(ShardMap map, int shard) throws JMSException {
        if (!map.addresses().containsKey(shard)) {
            throw refusal("no such shard: shard=" + shard);
        }
        return map.addresses().get(shard);
    }

    private static JMSException refusal(String text) {
        return JmsExceptionFactory.of(ErrorCode.ILLEGAL_STATE, text);
    }

    private static JMSException wrongBroker(String problem, int shard, String address) {
        return JmsExceptionFactory.of(ErrorCode.WRONG_SHARD, problem + ": shard=" + shard + " address=" + address);
    }
}
