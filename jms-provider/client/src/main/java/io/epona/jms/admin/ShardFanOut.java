package io.epona.jms.admin;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.link.ClientSession;
import io.epona.jms.message.JmsMessageDecoder;
import io.epona.jms.receive.BrowserEnumeration;
import io.epona.jms.receive.BrowserSnapshot;
import io.epona.jms.receive.InboundDelivery;
import io.epona.jms.shard.ShardedBrowser;
import io.epona.jms.shard.ShardedConnection;
import io.epona.jms.shard.ShardedSession;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardSets;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** Runs an administrative operation on all shards, of which a broker without shards is the only one. Thread-safe; methods block. */
final class ShardFanOut {
    /** A destination or subscription need not exist on every shard. */
    private static final Set<String> MISSING =
            Set.of(ErrorCode.NO_SUCH_DESTINATION.label(), ErrorCode.NO_SUCH_SUBSCRIPTION.label());

    private final ShardedConnection connection;
    private final ShardedSession session;
    /** Null unless a listing may leave out unreachable shards. */
    private volatile Consumer<List<Integer>> onPartial;

    /** An operation on one shard. */
    interface Operation<T> {
        T run(AdminRequests shard) throws JMSException;
    }

    /** An operation on one shard that has no result. */
    interface Action {
        void run(AdminRequests shard) throws JMSException;
    }

    /** A bulk operation on one shard. */
    interface BulkOperation {
        MessagesHandled run(AdminRequests shard, long limit, LongConsumer progress) throws JMSException;
    }

    ShardFanOut(ShardedConnection connection, ShardedSession session) {
        this.connection = connection;
        this.session = session;
    }

    void allowPartialResults(Consumer<List<Integer>> listener) {
        onPartial = listener;
    }

    /** Null for a broker without shards. */
    ShardMap map() {
        return connection.map();
    }

    boolean isSingle() {
        return session.shards().count() == 1;
    }

    boolean isReachable(int shard) {
        return connection.isConnected(shard);
    }

    /** The shard that the URI has led to, or shard 0 if that has been removed. */
    AdminRequests entry() throws JMSException {
        ClientSession entry = session.shards().on(connection.entryShard());
        return new AdminRequests(entry == null ? session.shards().first() : entry);
    }

    AdminRequests on(int shard) throws JMSException {
        ClientSession found = session.shards().on(shard);
        if (found == null) {
            throw JmsExceptionFactory.of(ErrorCode.ILLEGAL_STATE, "no such shard: shard=" + shard);
        }
        return new AdminRequests(found);
    }

    /** The set of shards with slots of a destination. */
    int shardsOf(String name, boolean isQueue) {
        return isSingle() ? ShardSets.of(0) : map().shardsOf(name, isQueue);
    }

    /** The only shard of a destination, for a feature that a partitioned one lacks. */
    AdminRequests whole(String name, boolean isQueue, String feature) throws JMSException {
        int shards = shardsOf(name, isQueue);
        if (Integer.bitCount(shards) > 1) {
            throw JmsExceptionFactory.of(
                    ErrorCode.NOT_SUPPORTED,
                    "not supported on a partitioned destination: feature=\"" + feature + "\" destination=" + name);
        }
        return on(ShardSets.lowest(shards));
    }

    /** All shards, for a change. It must not begin unless all are reachable. */
    List<AdminRequests> all() throws JMSException {
        return reachable(null);
    }

    /** The shards for a listing. */
    List<AdminRequests> readable() throws JMSException {
        return reachable(onPartial);
    }

    private List<AdminRequests> reachable(Consumer<List<Integer>> onUnreachable) throws JMSException {
        connection.awaitFirstAttempts();
        List<ClientSession> sessions = session.shards().all();
        List<Integer> unreachable = sessions.stream()
                .map(ClientSession::shard)
                .filter(shard -> sessions.size() > 1 && !isReachable(shard))
                .toList();
        if (!unreachable.isEmpty() && (onUnreachable == null || unreachable.size() == sessions.size())) {
            throw JmsExceptionFactory.of(
                    ErrorCode.SHARD_UNAVAILABLE,
                    "this needs all shards, and one is unreachable: " + map().describe(ShardSets.of(unreachable)));
        } else if (!unreachable.isEmpty()) {
            onUnreachable.accept(unreachable);
        }
        return sessions.stream()
                .filter(each -> !unreachable.contains(each.shard()))
                .map(AdminRequests::new)
                .toList();
    }

    /** Runs a change on all shards. */
    void change(Action action) throws JMSException {
        for (AdminRequests shard : all()) {
            action.run(shard);
        }
    }

    /** Runs an operation on those of some shards that have its subject, and fails like the last if none has. */
    static <T> List<T> wherePresent(List<AdminRequests> shards, Operation<T> operation) throws JMSException {
        return wherePresent(shards, MISSING, operation);
    }

    /** @param missing the error codes of a shard that lacks the subject */
    static <T> List<T> wherePresent(List<AdminRequests> shards, Set<String> missing, Operation<T> operation)
            throws JMSException {
        List<T> results = new ArrayList<>();
        JMSException last = null;
        for (AdminRequests shard : shards) {
            try {
                results.add(operation.run(shard));
            } catch (JMSException e) {
                if (!missing.contains(e.getErrorCode())) {
                    throw e;
                }
                last = e;
            }
        }
        if (results.isEmpty() && last != null) {
            throw last;
        }
        return results;
    }

    /** Runs an action on the shard that has its subject. */
    void onOwner(ErrorCode missing, Action action) throws JMSException {
        wherePresent(readable(), Set.of(missing.label()), shard -> {
            action.run(shard);
            return shard;
        });
    }

    /** Lists the messages of one shard after the other. */
    Enumeration<Message> browse(Operation<BrowserSnapshot> snapshot) throws JMSException {
        ShardedBrowser browser = new ShardedBrowser();
        wherePresent(readable(), shard -> {
            browser.add(shard.session(), snapshot.run(shard));
            return shard;
        });
        JmsMessageDecoder decoder = new JmsMessageDecoder();
        return new BrowserEnumeration(() -> {
            InboundDelivery delivery = browser.next();
            if (delivery == null) {
                return null;
            }
            byte[] encoded = delivery.takeMessage();
            return decoder.decode(encoded, 0, encoded.length, delivery.deliveryCount());
        });
    }

    /** Adds up the results of a change on all shards that have its subject. */
    long sum(Operation<Long> operation) throws JMSException {
        return wherePresent(all(), operation).stream()
                .mapToLong(Long::longValue)
                .sum();
    }

    /** Runs a bulk operation on one shard after the other, within one limit. */
    static MessagesHandled bulk(List<AdminRequests> shards, long limit, LongConsumer progress, BulkOperation operation)
            throws JMSException {
        long[] count = {0};
        List<MessagesHandled> results = wherePresent(shards, shard -> {
            long before = count[0];
            if (before > 0 && before == limit) {
                return new MessagesHandled(0, 0);
            }
            MessagesHandled handled = operation.run(
                    shard, limit == Long.MAX_VALUE ? limit : limit - before, done -> progress.accept(before + done));
            count[0] += handled.count();
            return handled;
        });
        return new MessagesHandled(
                count[0],
                results.stream().mapToLong(MessagesHandled::leftInFlight).sum());
    }
}
