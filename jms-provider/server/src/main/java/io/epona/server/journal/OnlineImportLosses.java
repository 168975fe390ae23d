package io.epona.server.journal;

import io.epona.broker.destination.SubscriptionKey;
import io.epona.broker.settings.Route;
import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.report.ReportType;
import io.epona.server.shell.BrokerLogin;
import io.epona.server.shell.BrokerReports;
import io.epona.tools.transfer.DestinationUri;
import io.epona.tools.transfer.ImportedMessage;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the messages that a running broker confirms but does not keep: those that no durable subscription receives, and
 * those that a destination's limit evicts. It sees only what the user may list, and says so. Confined to one thread.
 */
final class OnlineImportLosses implements AutoCloseable {
    private final DurableSubscribers subscribers = new DurableSubscribers();
    private final Set<DestinationUri> sentTo = new TreeSet<>();
    private final List<String> warnings = new ArrayList<>();
    /** Null if the broker does not tell. */
    private EponaAdmin admin;

    private Map<DestinationUri, Long> evictedBefore = Map.of();
    private boolean isMonitor;
    private boolean hasTopicRoutes;

    /** Reads the broker's state before the first message. An import needs only to send, so no failure here ends it. */
    void begin(BrokerLogin login) {
        try {
            admin = login.connectAdmin();
            admin.durableSubscriptions()
                    .forEach(
                            "",
                            each -> subscribers.add(
                                    new SubscriptionKey(each.clientId(), each.name()), each.topic(), each.selector()));
            admin.forEachDestination(
                    "",
                    each -> hasTopicRoutes |= !each.isQueue()
                            && each.properties().keySet().stream().anyMatch(Route::isKey));
            isMonitor = isMonitor(admin);
            evictedBefore = readEvicted();
        } catch (JMSException _) {
            close();
        }
    }

    /** Only a monitor can tell a destination that does not exist from one that it may not list. */
    private static boolean isMonitor(EponaAdmin admin) throws JMSException {
        try {
            admin.forEachRow(ReportType.CONNECTIONS.name(), "", _ -> {});
            return true;
        } catch (JMSSecurityException _) {
            return false;
        }
    }

    /**
     * By visible destination, how many messages its limits have evicted. A partitioned one has a row for each shard.
     */
    private Map<DestinationUri, Long> readEvicted() throws JMSException {
        Map<DestinationUri, Long> counts = new HashMap<>();
        BrokerReports.forEach(
                admin,
                ReportType.DESTINATIONS,
                "",
                row -> counts.merge(DestinationUri.parse(row.destination()), row.limited(), Long::sum));
        return counts;
    }

    /** Notes a message that is sent. Returns false if it is known that no queue or durable subscription stores it. */
    boolean onSent(ImportedMessage message) {
        DestinationUri to = DestinationUri.of(message.headers());
        sentTo.add(to);
        boolean areSubscribersKnown = (isMonitor || evictedBefore.containsKey(to)) && !hasTopicRoutes;
        return to.isQueue()
                || !areSubscribersKnown
                || !subscribers.receivers(message).isEmpty();
    }

    /**
     * Reads the broker's state after the last message.
     *
     * @return how many messages the limits of the import's destinations have evicted meanwhile, imported or not
     */
    long finish() {
        Map<DestinationUri, Long> evictedAfter = Map.of();
        try {
            evictedAfter = admin == null ? evictedAfter : readEvicted();
        } catch (JMSException _) {
            close();
        }
        long unseenCount = 0;
        long total = 0;
        for (DestinationUri destination : sentTo) {
            long count = evictedAfter.getOrDefault(destination, 0L) - evictedBefore.getOrDefault(destination, 0L);
            if (count > 0) {
                warnings.add("a limit has dropped or dead-lettered the oldest messages during the import: destination="
                        + destination + " count=" + count);
                total += count;
            }
            // A queue may be new, but the subscriptions of a topic had to be known before.
            unseenCount += isMonitor || (destination.isQueue() ? evictedAfter : evictedBefore).containsKey(destination)
                    ? 0
                    : 1;
        }
        if (unseenCount > 0) {
            warnings.add(
                    "messages are counted as sent, since the broker does not show this user whether subscriptions and limits have"
                            + " kept them: destinations=" + unseenCount);
        }
        return total;
    }

    /** The findings of {@link #finish}. */
    List<String> warnings() {
        return warnings;
    }

    @Override
    public void close() {
        if (admin != null) {
            admin.close();
        }
        admin = null;
        isMonitor = false;
        evictedBefore = Map.of();
    }
}
