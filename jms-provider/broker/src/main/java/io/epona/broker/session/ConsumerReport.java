package io.epona.broker.session;

import io.epona.broker.agent.RefusedException;
import io.epona.broker.destination.Destinations;
import io.epona.broker.destination.TemporaryDestinations;
import io.epona.broker.queue.QueueName;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.report.Report;
import io.epona.broker.report.Sheet;
import io.epona.broker.users.Scope;
import io.epona.protocol.ErrorCode;
import java.util.Comparator;
import java.util.List;

/** Reports all consumers or only the slow ones, optionally for one destination. */
public final class ConsumerReport implements Report {
    private static final List<String> COLUMNS = List.of(
            "destination",
            "subscription",
            "connection",
            "clientId",
            "user",
            "address",
            "sinceMs",
            "selector",
            "prefetched",
            "unacknowledged",
            "acknowledgedMs",
            "closed",
            "slow",
            "name");

    /** The maximum number of consumers and connections examined for one page. */
    private static final int LOOK_LIMIT = 1_000;

    /** A cursor is a connection number followed by a consumer number of this many bits. */
    private static final int CONSUMER_BITS = 32;

    private static final long LAST_CONSUMER = (1L << CONSUMER_BITS) - 1;

    private final BrokerState state;
    private final Connections connections;
    private final boolean isOfSlow;

    /** @param isOfSlow whether to report only slow consumers */
    public ConsumerReport(BrokerState state, Connections connections, boolean isOfSlow) {
        this.state = state;
        this.connections = connections;
        this.isOfSlow = isOfSlow;
    }

    @Override
    public List<String> columns() {
        return COLUMNS;
    }

    @Override
    public boolean isByDestination() {
        return true;
    }

    @Override
    public void fill(Sheet sheet, String about, long after) throws RefusedException {
        checkDestination(about);
        long nowMs = state.branches().nowMs();
        int first = (int) (after >>> CONSUMER_BITS);
        long place = after;
        int looked = 0;
        for (Connection connection : connections.from(first)) {
            long behind = connection.number() == first ? after & LAST_CONSUMER : -1;
            for (ClientConsumer consumer : consumersBehind(connection, behind)) {
                if (sheet.isFull() || looked++ > LOOK_LIMIT) {
                    sheet.goOnBehind(place);
                    return;
                }
                place = (long) connection.number() << CONSUMER_BITS | Integer.toUnsignedLong(consumer.number());
                if (isMeant(consumer, about, nowMs) && sheet.shows(Permissions.scopeOf(consumer.queue()))) {
                    add(sheet, connection, consumer, nowMs);
                }
            }
            place = (long) connection.number() << CONSUMER_BITS | LAST_CONSUMER;
            if (looked++ > LOOK_LIMIT) {
                sheet.goOnBehind(place);
                return;
            }
        }
    }

    /** Rejects an unknown destination, which would otherwise look like one without consumers. */
    private void checkDestination(String about) throws RefusedException {
        if (about.isEmpty()) {
            return;
        }
        Scope scope;
        try {
            scope = Scope.parse(about);
        } catch (IllegalArgumentException e) {
            throw new RefusedException(ErrorCode.INVALID_DESTINATION, e.getMessage());
        }
        Destinations destinations = state.destinations();
        boolean isThere = TemporaryDestinations.isTemporary(scope.name())
                || scope.kind() == Scope.Kind.QUEUE && destinations.findQueue(scope.name()) != null
                || scope.kind() == Scope.Kind.TOPIC && destinations.findTopic(scope.name()) != null;
        if (!isThere) {
            throw new RefusedException(ErrorCode.NO_SUCH_DESTINATION, "no such destination: name=" + about);
        }
    }

    private boolean isMeant(ClientConsumer consumer, String about, long nowMs) {
        return (about.isEmpty() || consumer.queue().fullName().uri().equals(about))
                && (!isOfSlow || consumer.isSlow(nowMs));
    }

    private static void add(Sheet sheet, Connection connection, ClientConsumer consumer, long nowMs) {
        QueueName name = consumer.queue().fullName();
        sheet.add(
                name.uri(),
                name.subscription(),
                connection.id().toString(),
                connection.clientId(),
                connection.userName(),
                connection.address(),
                consumer.sinceMs(),
                consumer.selector(),
                consumer.prefetchedCount(),
                consumer.unacknowledgedCount(),
                consumer.acknowledgedMs(nowMs),
                consumer.isClosed(),
                consumer.isSlow(nowMs),
                connection.ownName());
    }

    /** Returns the consumers numbered above the given one, in ascending order; all of them for -1. */
    private static List<ClientConsumer> consumersBehind(Connection connection, long consumer) {
        return connection.consumers().all().stream()
                .filter(each -> Integer.toUnsignedLong(each.number()) > consumer)
                .sorted(Comparator.comparingLong(each -> Integer.toUnsignedLong(each.number())))
                .toList();
    }
}
