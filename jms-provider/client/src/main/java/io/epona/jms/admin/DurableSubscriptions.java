package io.epona.jms.admin;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.link.AdminRequest;
import io.epona.jms.link.AdminRequestSender.BulkStepResult;
import io.epona.jms.request.AdminSession;
import io.epona.jms.request.ShardFanOut;
import io.epona.jms.request.SubscriptionRequests;
import io.epona.jms.shard.SlowChangeCheck;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.report.SubscriptionRow;
import io.epona.protocol.shard.ShardSets;
import io.epona.protocol.text.StartPosition;
import io.epona.protocol.wire.DestinationKind;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Enumeration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * The durable subscriptions of a broker, shared and unshared. Thread-safe, like {@link EponaAdmin}.
 *
 * <p>A subscription is identified by its client id, which is empty if it has none, and its name. A method that takes
 * these throws with code {@code EPONA-3002} if there is no such subscription.
 */
public final class DurableSubscriptions {
    private final ShardFanOut shards;
    private final MergedListings listings;
    private final BulkOperations bulk;

    DurableSubscriptions(ShardFanOut shards, MergedListings listings) {
        this.shards = shards;
        this.listings = listings;
        this.bulk = new BulkOperations(shards);
    }

    /**
     * Passes each subscription that the user may see to the consumer, in creation order. They are fetched page by page.
     *
     * @param topic the topic or wildcard pattern with which they were created; empty for all
     * @throws jakarta.jms.InvalidDestinationException if there is no such topic
     */
    public void forEach(String topic, Consumer<DurableSubscriptionInfo> consumer) throws JMSException {
        listings.forEach(
                ReportType.SUBSCRIPTIONS, topic.isEmpty() ? "" : "topic://" + topic, row -> consumer.accept(info(row)));
    }

    /** Returns the subscriptions of {@link #forEach}. */
    public List<DurableSubscriptionInfo> list(String topic) throws JMSException {
        List<DurableSubscriptionInfo> infos = new ArrayList<>();
        forEach(topic, infos::add);
        return infos;
    }

    /** Returns one subscription, or null if there is none. The permission to receive from its topic is enough. */
    public DurableSubscriptionInfo find(String clientId, String name) throws JMSException {
        List<DurableSubscriptionInfo> found = new ArrayList<>();
        listings.forEach(ReportType.SUBSCRIPTION, SubscriptionRow.about(clientId, name), row -> found.add(info(row)));
        return found.isEmpty() ? null : found.get(0);
    }

    static DurableSubscriptionInfo info(SubscriptionRow row) {
        return new DurableSubscriptionInfo(
                row.topic(),
                row.clientId(),
                row.subscription(),
                row.selector(),
                row.isShared(),
                row.isNoLocal(),
                row.consumers(),
                new DurableSubscriptionInfo.Backlog(
                        row.messages(),
                        row.bytes(),
                        row.inFlight(),
                        row.delayed(),
                        row.oldestMs(),
                        row.isCatchingUp()));
    }

    /**
     * Reads the messages that a subscription has now, without consuming them, as a {@link jakarta.jms.QueueBrowser}
     * does those of a queue. Requires the permission to receive from its topic.
     *
     * @param selector a message selector; empty for all
     * @return for one thread; it fetches the messages in batches, and throws {@link jakarta.jms.JMSRuntimeException} if
     *     that fails
     */
    public Enumeration<Message> browse(String clientId, String name, String selector) throws JMSException {
        return shards.browse(null, shard -> shard.session().browsing().subscriptionSnapshot(clientId, name, selector));
    }

    /**
     * Removes the messages that a subscription has now, as {@link EponaAdmin#purge} does those of a queue. Without a
     * selector and a limit, it also ends a catch-up: the rest of the history is skipped, and not counted.
     *
     * @param selector a message selector; empty for all
     * @param limit the maximum number of messages, or {@link EponaAdmin#NO_LIMIT}
     * @param progress periodically receives the number removed so far
     * @return the number removed, and the number skipped because they are in flight
     * @throws JMSException with code {@code EPONA-5003} if there is a selector or a limit, and the subscription is
     *     catching up
     */
    public MessagesHandled purge(String clientId, String name, String selector, long limit, LongConsumer progress)
            throws JMSException {
        boolean isAll = selector.isEmpty() && limit == EponaAdmin.NO_LIMIT;
        return bulk.run(SubscriptionRequests.purge(clientId, name, selector, isAll), limit, progress);
    }

    /**
     * Counts the messages that {@link #purge} would remove now, as {@link EponaAdmin#count} does those of a queue.
     *
     * @param selector a message selector; empty for all
     */
    public MessageCount count(String clientId, String name, String selector) throws JMSException {
        return bulk.count(SubscriptionRequests.purge(clientId, name, selector, false));
    }

    /**
     * Like {@link #purge}, but keeps the messages that have arrived since a count, and never ends a catch-up.
     *
     * @param lastMessage from the result of {@link #count}
     */
    public MessagesHandled purgeUpTo(String clientId, String name, String selector, long limit, long lastMessage)
            throws JMSException {
        return bulk.purgeUpTo(SubscriptionRequests.purge(clientId, name, selector, false), limit, lastMessage);
    }

    /**
     * Deletes a subscription, or changes nothing.
     *
     * @param isForced whether to delete it even if it has messages
     * @return the number of messages dropped
     * @throws JMSException with code {@code EPONA-3001} if it has consumers or messages in flight, even if forced; or
     *     if it has messages and is not forced
     */
    public long delete(String clientId, String name, boolean isForced) throws JMSException {
        // One shard would delete its part before another rejects that.
        DurableSubscriptionInfo info = shards.isSingle() ? null : find(clientId, name);
        if (info != null
                && (info.consumers() + info.backlog().inFlight() > 0
                        || !isForced && info.backlog().messages() > 0)) {
            throw JmsExceptionFactory.of(
                    ErrorCode.SUBSCRIPTION_IN_USE,
                    "subscription has consumers or messages: subscription=" + name + " consumers=" + info.consumers()
                            + " messages=" + info.backlog().messages());
        }
        AdminRequest<BulkStepResult> request = SubscriptionRequests.delete(clientId, name, isForced);
        List<AdminSession> order = new ArrayList<>(shards.select(request.routing()));
        if (info != null && !isForced) {
            // Only a shard with slots may have got messages since. If it rejects the deletion, no other should
            // have a tombstone, which a reconciliation would carry out.
            int owners = shards.shardsOf(info.topic(), false);
            order.sort(Comparator.comparing(shard -> !ShardSets.contains(owners, shard.shard())));
        }
        SlowChangeCheck check = shards.beginDeletion();
        List<BulkStepResult> results = ShardFanOut.wherePresent(order, request.routing(), shard -> shard.call(request));
        check.verifyDeleted("subscription=" + name, () -> find(clientId, name) != null);
        return results.stream().mapToLong(BulkStepResult::count).sum();
    }

    /** Moves a subscription to a position, on the shards where the topic has slots. */
    void seek(String clientId, String name, String point) throws JMSException {
        String topic = shards.isSingle()
                ? null
                : list("").stream()
                        .filter(info -> info.name().equals(name)
                                && (clientId.isEmpty() || info.clientId().equals(clientId)))
                        .map(DurableSubscriptionInfo::topic)
                        .findFirst()
                        .orElse(null);
        StartPosition start = StartPosition.parse(point);
        AdminRequest<Void> unresolved = SubscriptionRequests.seek(clientId, name, topic, start);
        shards.run(unresolved.routing(), shard -> {
            long position = shard.session().administration().position(DestinationKind.TOPIC, "", start);
            return shard.call(SubscriptionRequests.seek(clientId, name, topic, new StartPosition(position, null)));
        });
    }
}
