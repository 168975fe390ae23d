package io.epona.jms.request;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.link.AdminRequest;
import io.epona.jms.link.AdminRequestSender.BulkStepResult;
import io.epona.jms.link.BrokerUriAndCredentials;
import io.epona.jms.link.ClientSession;
import io.epona.jms.link.Credentials;
import io.epona.jms.link.ShardRouting;
import io.epona.jms.link.SharedClientResources;
import io.epona.jms.message.JmsMessageDecoder;
import io.epona.jms.receive.BrowserEnumeration;
import io.epona.jms.receive.BrowserSnapshot;
import io.epona.jms.receive.InboundDelivery;
import io.epona.jms.session.SessionLink;
import io.epona.jms.shard.ShardedBrowser;
import io.epona.jms.shard.ShardedConnection;
import io.epona.jms.shard.ShardedSession;
import io.epona.jms.shard.SlowChangeCheck;
import io.epona.protocol.EponaUri;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.UriOption;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardSets;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.List;
import java.util.function.Consumer;

/**
 * An administrator's connection, which sends each request to the shards that its {@link ShardRouting} names. A broker
 * without shards is the only one. Thread-safe; methods block.
 */
public final class ShardFanOut implements AutoCloseable {
    private final ShardedConnection connection;
    private final ShardedSession session;
    /** Receives the unreachable shards that a listing has left out; null if listings need all shards. */
    private volatile Consumer<List<Integer>> onPartial;

    /** An operation on one shard. */
    public interface Operation<T> {
        T run(AdminSession shard) throws JMSException;
    }

    private ShardFanOut(ShardedConnection connection, ShardedSession session) {
        this.connection = connection;
        this.session = session;
    }

    /** @throws IllegalArgumentException with code {@code EPONA-1014} if the URI is invalid */
    public static ShardFanOut connect(String uri, Credentials credentials) throws JMSException {
        return connect(BrokerUriAndCredentials.withoutFactory(parse(uri), credentials), SharedClientResources.SHARED);
    }

    public static ShardFanOut connect(BrokerUriAndCredentials target, SharedClientResources resources)
            throws JMSException {
        ShardedConnection connection = ShardedConnection.openAdministrative(target, resources);
        boolean isOpen = false;
        try {
            ShardFanOut shards = new ShardFanOut(connection, connection.openSession(false));
            isOpen = true;
            return shards;
        } finally {
            if (!isOpen) {
                connection.close();
            }
        }
    }

    private static EponaUri parse(String uri) {
        try {
            return EponaUri.parse(UriOption.forTool(uri));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(ErrorCode.INVALID_URI.label() + " " + e.getMessage(), e);
        }
    }

    public ShardedConnection connection() {
        return connection;
    }

    public SessionLink link() {
        return session.link();
    }

    public void allowPartialResults(Consumer<List<Integer>> listener) {
        onPartial = listener;
    }

    /** The shard map; null for a broker without shards. */
    public ShardMap map() {
        return connection.map();
    }

    public SlowChangeCheck beginDeletion() {
        return new SlowChangeCheck(session.shards());
    }

    public boolean isSingle() {
        return session.shards().count() == 1;
    }

    public boolean isReachable(int shard) {
        return connection.isConnected(shard);
    }

    /** The shard that the URI has led to, or shard 0 if that has been removed. */
    public AdminSession entry() throws JMSException {
        ClientSession entry = session.shards().on(connection.entryShard());
        return new AdminSession(entry == null ? session.shards().first() : entry);
    }

    public AdminSession on(int shard) throws JMSException {
        ClientSession found = session.shards().on(shard);
        if (found == null) {
            throw JmsExceptionFactory.of(ErrorCode.ILLEGAL_STATE, "no such shard: shard=" + shard);
        }
        return new AdminSession(found);
    }

    /** The set of shards with slots of a destination. */
    public int shardsOf(String name, boolean isQueue) {
        return isSingle() ? ShardSets.of(0) : map().shardsOf(name, isQueue);
    }

    /** The shards that get a request. */
    public List<AdminSession> select(ShardRouting routing) throws JMSException {
        return switch (routing.targets()) {
            case ADDRESSED -> throw new IllegalArgumentException("the caller must choose the shard of this request");
            case ENTRY -> List.of(entry());
            case ALL -> all();
            case READABLE -> reachable(onPartial);
            case SLOTS -> withSlots(routing.destination(), routing.isQueue());
            case HOME -> List.of(home(routing.destination(), routing.isQueue()));
            case UNPARTITIONED -> List.of(unpartitioned(routing.destination(), routing.isQueue(), routing.feature()));
        };
    }

    private List<AdminSession> withSlots(String name, boolean isQueue) throws JMSException {
        return all().stream()
                .filter(shard -> ShardSets.contains(shardsOf(name, isQueue), shard.shard()))
                .toList();
    }

    private AdminSession home(String name, boolean isQueue) throws JMSException {
        return isSingle() ? entry() : on(map().ruleFor(name, isQueue).home());
    }

    private AdminSession unpartitioned(String name, boolean isQueue, String feature) throws JMSException {
        int shards = shardsOf(name, isQueue);
        if (Integer.bitCount(shards) > 1) {
            throw JmsExceptionFactory.of(
                    ErrorCode.NOT_SUPPORTED,
                    "not supported on a partitioned destination: feature=\"" + feature + "\" destination=" + name);
        }
        return on(ShardSets.lowest(shards));
    }

    /** Returns all shards, or throws if one is unreachable, since a change must not begin then. */
    public List<AdminSession> all() throws JMSException {
        return reachable(null);
    }

    private List<AdminSession> reachable(Consumer<List<Integer>> onUnreachable) throws JMSException {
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
                .map(AdminSession::new)
                .toList();
    }

    /** Sends a request, and returns the responses of the shards that have its subject. */
    public <R> List<R> call(AdminRequest<R> request) throws JMSException {
        return run(request.routing(), shard -> shard.call(request));
    }

    /**
     * Runs an operation on the shards of a routing, and skips those that lack its subject. If all lack it, it throws
     * the last shard's error.
     */
    public <T> List<T> run(ShardRouting routing, Operation<T> operation) throws JMSException {
        return wherePresent(select(routing), routing, operation);
    }

    /** Like {@link #run}, on shards that are already selected. */
    public static <T> List<T> wherePresent(List<AdminSession> shards, ShardRouting routing, Operation<T> operation)
            throws JMSException {
        List<T> results = new ArrayList<>();
        JMSException last = null;
        for (AdminSession shard : shards) {
            try {
                results.add(operation.run(shard));
            } catch (JMSException e) {
                if (!routing.isMissing(e)) {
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

    /**
     * Lists the messages of one shard after the other. If no shard has the queue or subscription, it throws the last
     * shard's error.
     *
     * @param queue null for a subscription
     */
    public Enumeration<Message> browse(String queue, Operation<BrowserSnapshot> snapshot) throws JMSException {
        BrowsedSubject subject = new BrowsedSubject(snapshot);
        ShardedBrowser browser = new ShardedBrowser(session.shards(), queue, subject);
        if (!subject.isFound && subject.missing != null) {
            throw subject.missing;
        }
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

    private final class BrowsedSubject implements ShardedBrowser.Subject {
        private final Operation<BrowserSnapshot> operation;
        private boolean isFound;
        private JMSException missing;

        BrowsedSubject(Operation<BrowserSnapshot> operation) {
            this.operation = operation;
        }

        @Override
        public List<ClientSession> shards() throws JMSException {
            return select(ShardRouting.LISTING).stream()
                    .map(AdminSession::session)
                    .toList();
        }

        @Override
        public BrowserSnapshot snapshot(ClientSession shard) throws JMSException {
            try {
                BrowserSnapshot snapshot = operation.run(new AdminSession(shard));
                isFound = true;
                return snapshot;
            } catch (JMSException e) {
                if (!ShardRouting.LISTING.isMissing(e)) {
                    throw e;
                }
                missing = e;
                return null;
            }
        }
    }

    /** Sends a request, and adds up the messages that the shards have counted. */
    public long sum(AdminRequest<BulkStepResult> request) throws JMSException {
        return call(request).stream().mapToLong(BulkStepResult::count).sum();
    }

    @Override
    public void close() {
        connection.close();
    }
}
