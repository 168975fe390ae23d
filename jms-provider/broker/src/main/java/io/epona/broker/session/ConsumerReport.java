package io.epona.broker.session;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.TemporaryDestinations;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.runtime.report.Report;
import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.broker.transaction.xa.XaBranchStore;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.report.ConsumerRow;
import java.util.Comparator;
import java.util.List;

/** Reports all consumers or only the slow ones, optionally for one destination. */
public final class ConsumerReport implements Report<ConsumerRow> {
    /** The maximum number of consumers and connections examined for one page. */
    private static final int SCAN_LIMIT = 1_000;

    /** A cursor is a connection number followed by a consumer number of this many bits. */
    private static final int CONSUMER_BITS = 32;

    private static final long LAST_CONSUMER = (1L << CONSUMER_BITS) - 1;

    private final DestinationRegistry destinations;
    private final XaBranchStore branches;
    private final ConnectionRegistry connections;
    private final boolean isOfSlow;

    /** @param isOfSlow whether to report only slow consumers */
    public ConsumerReport(
            DestinationRegistry destinations,
            XaBranchStore branches,
            ConnectionRegistry connections,
            boolean isOfSlow) {
        this.destinations = destinations;
        this.branches = branches;
        this.connections = connections;
        this.isOfSlow = isOfSlow;
    }

    @Override
    public boolean isByDestination() {
        return true;
    }

    @Override
    public void fill(ReportPageBuilder<ConsumerRow> page, String about, long after) throws RequestRejectedException {
        boolean isForMove = about.equals(ConsumerRow.WITHOUT_ROUTING) || about.equals(ConsumerRow.NOT_ACKNOWLEDGING);
        if (isForMove) {
            page.authorizer().require(Permission.ADMINISTER, PermissionScope.BROKER);
        } else {
            checkDestination(about);
        }
        long nowMs = branches.nowMs();
        int first = (int) (after >>> CONSUMER_BITS);
        long cursor = after;
        int looked = 0;
        for (BrokerConnection connection : connections.from(first)) {
            long behind = connection.number() == first ? after & LAST_CONSUMER : -1;
            for (BrokerConsumer consumer : consumersAfter(connection, behind)) {
                if (page.isFull() || looked++ > SCAN_LIMIT) {
                    page.continueAfter(cursor);
                    return;
                }
                cursor = (long) connection.number() << CONSUMER_BITS | Integer.toUnsignedLong(consumer.number());
                boolean isWanted = isForMove
                        ? concernsMove(connection, consumer, about, nowMs)
                        : matches(consumer, about, nowMs) && page.shows(ConnectionAuthorizer.scopeOf(consumer.queue()));
                if (isWanted) {
                    add(page, connection, consumer, nowMs);
                }
            }
            cursor = (long) connection.number() << CONSUMER_BITS | LAST_CONSUMER;
            if (looked++ > SCAN_LIMIT) {
                page.continueAfter(cursor);
                return;
            }
        }
    }

    /** Rejects an unknown destination, which would otherwise look like one without consumers. */
    private void checkDestination(String about) throws RequestRejectedException {
        if (about.isEmpty()) {
            return;
        }
        PermissionScope scope;
        try {
            scope = PermissionScope.parse(about);
        } catch (IllegalArgumentException e) {
            throw new RequestRejectedException(ErrorCode.INVALID_DESTINATION, e.getMessage());
        }
        boolean isThere = TemporaryDestinations.isTemporary(scope.name())
                || scope.kind() == PermissionScope.Kind.QUEUE && destinations.findQueue(scope.name()) != null
                || scope.kind() == PermissionScope.Kind.TOPIC && destinations.findTopic(scope.name()) != null;
        if (!isThere) {
            throw new RequestRejectedException(ErrorCode.NO_SUCH_DESTINATION, "no such destination: name=" + about);
        }
    }

    private static boolean concernsMove(BrokerConnection client, BrokerConsumer consumer, String about, long nowMs) {
        return about.equals(ConsumerRow.WITHOUT_ROUTING)
                ? !client.authorizer().shards().isRouting()
                : consumer.hasStoppedAcknowledging(nowMs);
    }

    private boolean matches(BrokerConsumer consumer, String about, long nowMs) {
        return (about.isEmpty() || consumer.queue().fullName().uri().equals(about))
                && (!isOfSlow || consumer.isSlow(nowMs));
    }

    private static void add(
            ReportPageBuilder<ConsumerRow> page, BrokerConnection connection, BrokerConsumer consumer, long nowMs) {
        QueueName name = consumer.queue().fullName();
        page.add(new ConsumerRow(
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
                connection.displayName(),
                connection.protocol()));
    }

    /** Returns the consumers numbered above the given one, in ascending order; all of them for -1. */
    private static List<BrokerConsumer> consumersAfter(BrokerConnection connection, long consumer) {
        return connection.consumers().all().stream()
                .filter(each -> Integer.toUnsignedLong(each.number()) > consumer)
                .sorted(Comparator.comparingLong(each -> Integer.toUnsignedLong(each.number())))
                .toList();
    }
}
