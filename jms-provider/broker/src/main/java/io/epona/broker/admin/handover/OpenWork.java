package io.epona.broker.admin.handover;

import io.epona.broker.admin.report.ShardBacklogReport;
import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.delivery.ArrivingKeyHold;
import io.epona.broker.destination.delivery.MovingKeys;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.session.BrokerConnection;
import io.epona.broker.session.ShardConnections;
import io.epona.broker.session.ShardConnections.Receiver;
import io.epona.broker.transaction.SendKeyReader;
import io.epona.broker.transaction.SendKeys;
import io.epona.broker.transaction.TransactionSendBuffer;
import io.epona.broker.transaction.UndecidedIds;
import io.epona.broker.transaction.xa.XaBranch;
import io.epona.broker.transaction.xa.XaBranchStore;
import io.epona.protocol.GroupHash;
import io.epona.protocol.report.ShardBacklogRow;
import io.epona.protocol.shard.ShardRule;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** Finds the transactions and consumers that are at work on the destinations of a rule. Event loop only. */
public final class OpenWork {
    private final DestinationRegistry destinations;
    private final ShardConnections connections;
    private final XaBranchStore branches;
    private final SendKeyReader keys;
    private final UndecidedIds ids;

    /**
     * The {@linkplain MovingKeys#keyOf keys} that a transaction will add to a queue if it commits.
     *
     * @param buffer null if a branch has the sends
     * @param branch null if their session still has them
     */
    record Sends(
            String transaction, TransactionSendBuffer buffer, XaBranch branch, MessageQueue queue, Set<Long> keys) {
        /** See {@link TransactionSendBuffer#sendingAfter}. */
        long sendingAfter() {
            return buffer == null ? branch.work().sendingAfter() : buffer.sendingAfter();
        }
    }

    public OpenWork(
            DestinationRegistry destinations,
            ShardConnections connections,
            XaBranchStore branches,
            SendKeyReader keys,
            UndecidedIds ids) {
        this.destinations = destinations;
        this.connections = connections;
        this.branches = branches;
        this.keys = keys;
        this.ids = ids;
    }

    /** All queues and subscriptions of a rule, with their consumers. */
    Map<MessageQueue, List<Receiver>> queuesOf(ShardRule rule) {
        Map<MessageQueue, List<Receiver>> queues = new LinkedHashMap<>();
        destinations
                .queuesAndSubscriptions()
                .filter(queue -> ArrivingKeyHold.concerns(rule, queue))
                .forEach(queue -> queues.put(queue, List.of()));
        queues.putAll(connections.receivers(queues::containsKey));
        return queues;
    }

    /**
     * Identifies a queue on all shards. A subscription without a name is told from others by its subscriber's session.
     */
    static long idOf(MessageQueue queue, List<Receiver> receivers) {
        QueueName name = queue.fullName();
        long id = GroupHash.of(String.join("\n", name.uri(), name.clientId(), name.subscription()));
        for (Receiver receiver : receivers) {
            if (receiver.isOpen() && name.isTopic() && name.subscription().isEmpty()) {
                return id + MovingKeys.keyOfSender(receiver.producerId());
            }
        }
        return id;
    }

    /** See {@link HoldResolution#sessions}. */
    static long sessionsOf(List<Receiver> receivers) {
        return receivers.stream()
                .filter(Receiver::isActive)
                .mapToLong(receiver -> GroupHash.of(Long.toString(MovingKeys.keyOfSender(receiver.producerId()))))
                .sum();
    }

    /**
     * A client's active consumers by the producer id of their session, which other shards know too. Those of one
     * session cannot be told apart, and are left out.
     */
    static Map<Long, Receiver> bySession(List<Receiver> receivers, BrokerConnection client) {
        Map<Long, Receiver> byKey = new HashMap<>();
        Set<Long> shared = new HashSet<>();
        for (Receiver receiver : receivers) {
            long key = receiver.producerId();
            if (receiver.isActive() && receiver.client() == client && byKey.put(key, receiver) != null) {
                shared.add(key);
            }
        }
        byKey.keySet().removeAll(shared);
        return byKey;
    }

    List<Sends> sendsTo(ShardRule rule) {
        List<Sends> found = new ArrayList<>();
        connections.forEachSending((session, connection) -> {
            TransactionSendBuffer sends = session.transaction();
            String transaction = connection + " afterMessage=" + sends.sendingAfter();
            SendKeys sent = keys.keysOf(sends, MovingKeys.keyOfSender(session.producerId()));
            forEachQueue(rule, sent, (queue, all) -> found.add(new Sends(transaction, sends, null, queue, all)));
        });
        for (XaBranch branch : branches.all()) {
            LongArrayList senders = new LongArrayList();
            branch.producers().forEachLong(id -> senders.addLong(MovingKeys.keyOfSender(id)));
            String transaction = "xid=" + branch.xid();
            SendKeys sent = keys.keysOf(branch.work(), senders);
            forEachQueue(rule, sent, (queue, all) -> found.add(new Sends(transaction, null, branch, queue, all)));
        }
        return found;
    }

    private void forEachQueue(ShardRule rule, SendKeys sent, BiConsumer<MessageQueue, Set<Long>> visitor) {
        sent.forEach(rule.isForQueues(), (name, sentKeys) -> {
            if (rule.concerns(name, rule.isForQueues())) {
                Set<Long> all = MovingKeys.withIdKey(rule, sentKeys);
                destinations.queuesOf(name, rule.isForQueues()).forEach(queue -> visitor.accept(queue, all));
            }
        });
    }

    /** The duplicate ids that all open transactions send to the destinations of the moving rule. */
    List<UndecidedIds.Id> undecidedIds() {
        return ids.sentBy(localTransactions(), branches.all().stream().map(XaBranch::work));
    }

    /** Must succeed just before {@link #undecidedIds}. If it does not, the caller may park. */
    boolean fetchUndecidedIds() {
        return localTransactions().allMatch(ids::fetch)
                && branches.all().stream().map(XaBranch::work).allMatch(ids::fetch);
    }

    private Stream<TransactionSendBuffer> localTransactions() {
        List<TransactionSendBuffer> local = new ArrayList<>();
        connections.forEachSending((session, _) -> local.add(session.transaction()));
        return local.stream();
    }

    /** The XA branches that await their transaction manager's decision. */
    List<XaBranch> prepared() {
        return branches.all().stream().filter(XaBranch::isPrepared).toList();
    }

    /** The rows for {@link ShardBacklogRow#STALLS}. Each stays the same until its work has ended. */
    List<ShardBacklogRow> stalls(ShardRule rule) {
        List<ShardBacklogRow> rows = new ArrayList<>();
        for (Sends sends : sendsTo(rule)) {
            if (sends.queue().consumerCount() > 0) {
                rows.add(new ShardBacklogRow(
                        "transaction", sends.transaction() + " " + ShardBacklogReport.name(sends.queue())));
            }
        }
        return rows;
    }
}
