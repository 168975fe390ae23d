package io.epona.jms.shard;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.link.ClientSession;
import io.epona.jms.receive.BrowserSnapshot;
import io.epona.jms.receive.ConsumerDestinationSpec;
import io.epona.jms.receive.ConsumerLifecycle;
import io.epona.jms.receive.SubscriptionOptions;
import io.epona.jms.session.SessionLock;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.report.SubscriptionRow;
import io.epona.protocol.shard.ShardRule;
import io.epona.protocol.shard.ShardSets;
import io.epona.protocol.text.StartPosition;
import io.epona.protocol.wire.DestinationKind;
import jakarta.jms.JMSException;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * Opens and closes a session's consumers, browsers and durable subscriptions on all shards. Any thread; methods block,
 * and take the session lock themselves.
 *
 * <p>A durable subscription is created on shard 0 last and deleted there first, so that copy proves that the other
 * shards have it.
 */
public final class ShardedConsumers {
    private final SessionShards shards;
    private final SessionLock lock;
    private final Set<ShardedConsumer> open = new LinkedHashSet<>();
    /** Chooses the shard that each consumer reads first. Guarded by the lock. */
    private final RandomGenerator random;

    ShardedConsumers(SessionShards shards) {
        this.shards = shards;
        this.lock = shards.lock();
        this.random = new SplittableRandom(shards.first().producerId());
    }

    /** Attaches the open consumers to new shards, and detaches them from removed ones. Lock held. */
    void follow() {
        try {
            for (ShardedConsumer consumer : open) {
                consumer.follow(shards);
                consumer.attached().forEach(each -> noteIfNeeded(each.session(), consumer.spec()));
            }
        } catch (JMSException closed) {
            // A closed session follows nothing.
            return;
        }
    }

    /**
     * Opens a consumer. It attaches to an unreachable shard later, unless that might lack the durable subscription or
     * the history.
     *
     * @param clientId the connection's; empty for none
     */
    public ShardedConsumer open(ConsumerDestinationSpec spec, String clientId) throws JMSException {
        ShardedConsumer consumer = new ShardedConsumer(spec);
        boolean isOpen = false;
        int slots = shardsWithSlots(spec);
        // A subscription would miss messages on a shard that it skips. A partitioned queue keeps them, and has other
        // shards.
        if (spec.kind() != DestinationKind.QUEUE || Integer.bitCount(slots) == 1) {
            shards.awaitFirstAttempts(slots);
        }
        try {
            boolean isDeferrable = spec.options().isDurable() ? checkDurable(spec, clientId) : shards.isAnyConnected();
            SlowChangeCheck check = new SlowChangeCheck(shards);
            for (ClientSession session = nextOrRegister(consumer, spec);
                    session != null;
                    session = nextOrRegister(consumer, spec)) {
                attach(consumer, session, on(session, spec), isDeferrable);
            }
            boolean mayBeNew = spec.options().isDurable() && !isDeferrable;
            if (mayBeNew
                    && Integer.bitCount(slots) > 1
                    && !spec.options().startPosition().equals(StartPosition.AT_END)) {
                check.verifyStartPosition(spec.subscription());
            }
            isOpen = true;
            return consumer;
        } finally {
            if (!isOpen) {
                close(consumer);
            }
        }
    }

    /**
     * Returns whether the topic's shards already have a durable subscription. If not, it throws any error that one
     * shard would, before another shard creates or replaces the subscription.
     */
    private boolean checkDurable(ConsumerDestinationSpec spec, String clientId) throws JMSException {
        if (shards.of(spec.destination()).size() == 1) {
            return false;
        }
        if (isOnItsShards(spec, clientId)) {
            return true;
        }
        SubscriptionRow known =
                find(shards.first(), clientId, spec.subscription()).orElse(null);
        if (known != null && matches(known, spec)) {
            return true;
        }
        if (known == null) {
            // Do not require the subscription to be idle on the other shards: another consumer may be creating it right
            // now.
            awaitAllLinked("create subscription=" + spec.subscription());
        } else if (known.isShared() == spec.options().isShared()) {
            checkIdle(clientId, spec.subscription());
        }
        ConsumerLifecycle home = shards.homeOf(spec.destination(), false).consumers();
        home.close(home.open(new ConsumerDestinationSpec(
                spec.kind(), spec.destination(), "", spec.selector(), SubscriptionOptions.PLAIN)));
        return false;
    }

    /**
     * Whether all shards of a topic that is not on shard 0 are reachable, and have the subscription. The other shards
     * do not matter, because a move copies subscriptions to a shard that lacks them.
     */
    private boolean isOnItsShards(ConsumerDestinationSpec spec, String clientId) throws JMSException {
        List<Integer> holders = ShardSets.list(shardsWithSlots(spec));
        if (holders.contains(0) || !holders.stream().allMatch(shards::isConnected)) {
            return false;
        }
        for (int shard : holders) {
            ClientSession session = shards.on(shard);
            if (session == null
                    || find(session, clientId, spec.subscription())
                            .filter(row -> matches(row, spec))
                            .isEmpty()) {
                return false;
            }
        }
        return true;
    }

    private static boolean matches(SubscriptionRow known, ConsumerDestinationSpec spec) {
        return known.topic().equals(spec.destination())
                && known.selector().equals(spec.selector())
                && known.isShared() == spec.options().isShared()
                && known.isNoLocal() == spec.options().isNoLocal();
    }

    private static Optional<SubscriptionRow> find(ClientSession session, String clientId, String subscription)
            throws JMSException {
        return session.administration()
                .firstRow(ReportType.SUBSCRIPTION, SubscriptionRow.about(clientId, subscription));
    }

    /**
     * Rejects a subscription that is in use on any shard; all must be reachable. Without this check, a shard on which
     * it is idle would delete its messages before another shard rejects the request.
     */
    private void checkIdle(String clientId, String subscription) throws JMSException {
        for (ClientSession session : shards.all()) {
            if (find(session, clientId, subscription)
                    .filter(row -> row.consumers() + row.inFlight() > 0)
                    .isPresent()) {
                throw JmsExceptionFactory.of(
                        ErrorCode.SUBSCRIPTION_IN_USE,
                        "subscription has a consumer or messages in flight: subscription=" + subscription + " shard="
                                + session.shard());
            }
        }
    }

    /**
     * The next shard to attach to, counting any that was added meanwhile; null once there is none and the consumer is
     * registered. The destination's home comes first, since it may reject a destination that the others would create.
     */
    private ClientSession nextOrRegister(ShardedConsumer consumer, ConsumerDestinationSpec spec) throws JMSException {
        lock.lock();
        try {
            int home = shards.map() == null ? 0 : ruleOf(spec).home();
            boolean isFirstLast = spec.options().isDurable();
            ClientSession next = shards.of(spec.destination()).stream()
                    .filter(session -> !consumer.isAttachedTo(session))
                    .min(Comparator.comparingInt(
                            session -> isFirstLast && session.shard() == 0 ? 1 : session.shard() == home ? -1 : 0))
                    .orElse(null);
            if (next == null) {
                consumer.follow(shards);
                consumer.chooseFirstTurn(shardsWithSlots(spec), random);
                open.add(consumer);
            }
            return next;
        } finally {
            lock.unlock();
        }
    }

    private int shardsWithSlots(ConsumerDestinationSpec spec) {
        return shardsWithSlots(spec.destination(), spec.kind() == DestinationKind.QUEUE);
    }

    private int shardsWithSlots(String destination, boolean isQueue) {
        return shards.map() == null ? ShardSets.of(0) : shards.map().shardsOf(destination, isQueue);
    }

    /**
     * Flags a shard's link as needed by the session if the shard has slots of the consumer's destination. The session
     * lock must be held.
     */
    private void noteIfNeeded(ClientSession session, ConsumerDestinationSpec spec) {
        if (ShardSets.contains(shardsWithSlots(spec), session.shard())) {
            session.link().setNeeded();
        }
    }

    private ShardRule ruleOf(ConsumerDestinationSpec spec) {
        return shards.map().ruleFor(spec.destination(), spec.kind() == DestinationKind.QUEUE);
    }

    /** The consumer's definition on one shard: a start position applies where the topic has slots. */
    private ConsumerDestinationSpec on(ClientSession session, ConsumerDestinationSpec spec) throws JMSException {
        if (shards.map() != null && !ShardSets.contains(ruleOf(spec).shards(), session.shard())) {
            return spec.from(StartPosition.AT_END);
        } else if (shards.map() != null
                && spec.options().startPosition().messageId() != null
                && Integer.bitCount(ruleOf(spec).shards()) > 1) {
            throw JmsExceptionFactory.of(
                    ErrorCode.NOT_SUPPORTED,
                    "a partitioned topic has no position of a message, use a time: topic=" + spec.destination());
        }
        return session.administration().resolveStartPosition(spec);
    }

    private void attach(
            ShardedConsumer consumer, ClientSession session, ConsumerDestinationSpec spec, boolean isDeferrable)
            throws JMSException {
        lock.lock();
        try {
            noteIfNeeded(session, spec);
            session.awaitOpenUnlessSilent(() -> !shards.isConnected(session.shard()));
            consumer.attach(session, session.consumers().open(spec, isDeferrable));
        } catch (JMSException e) {
            if (!shards.isRemoved(session)) {
                throw e;
            }
        } finally {
            lock.unlock();
        }
    }

    /** See {@link ConsumerLifecycle#close}. */
    public void close(ShardedConsumer consumer) {
        lock.lock();
        try {
            open.remove(consumer);
        } finally {
            lock.unlock();
        }
        consumer.attached().forEach(each -> each.session().consumers().close(each.consumer()));
    }

    /** Deletes a durable subscription from every shard that has it. All must be reachable. */
    public void unsubscribe(String clientId, String subscription) throws JMSException {
        if (shards.count() > 1) {
            checkIdle(clientId, subscription);
        }
        SlowChangeCheck check = new SlowChangeCheck(shards);
        JMSException missing = null;
        boolean isDeleted = false;
        for (ClientSession session : shards.all()) {
            try {
                session.unsubscribe(subscription);
                isDeleted = true;
            } catch (JMSException e) {
                if (!ErrorCode.NO_SUCH_SUBSCRIPTION.label().equals(e.getErrorCode())) {
                    throw e;
                }
                missing = e;
            }
        }
        if (!isDeleted) {
            throw missing;
        }
        check.verifyDeleted("subscription=" + subscription, () -> isOnAnyShard(clientId, subscription));
    }

    private boolean isOnAnyShard(String clientId, String subscription) throws JMSException {
        for (ClientSession session : shards.all()) {
            if (find(session, clientId, subscription).isPresent()) {
                return true;
            }
        }
        return false;
    }

    private void awaitAllLinked(String what) throws JMSException {
        lock.lock();
        try {
            for (ClientSession session : shards.all()) {
                session.link().awaitUp(what);
            }
        } finally {
            lock.unlock();
        }
    }

    /** Asks the queue's home shard to validate a browser's queue and selector. */
    public void checkBrowser(String queue, String selector) throws JMSException {
        shards.homeOf(queue, true).browsing().check(queue, selector);
    }

    /**
     * Takes a snapshot of a queue on each shard. It needs those with slots, and all for a dead-letter queue. The others
     * are asked if they are reachable, since a forced move may have left messages there.
     */
    public ShardedBrowser browse(String queue, String selector) throws JMSException {
        boolean isConfined =
                shards.count() > 1 && shards.homeOf(queue, true).browsing().check(queue, selector);
        return new ShardedBrowser(shards, queue, new ShardedBrowser.Subject() {
            @Override
            public List<ClientSession> shards() throws JMSException {
                return shards.of(queue);
            }

            @Override
            public BrowserSnapshot snapshot(ClientSession session) throws JMSException {
                boolean isNeeded = !isConfined
                        || session == shards.homeOf(queue, true)
                        || ShardSets.contains(shardsWithSlots(queue, true), session.shard());
                return isNeeded
                        ? session.browsing().snapshot(queue, selector)
                        : snapshotIfReachable(session, queue, selector);
            }
        });
    }

    private BrowserSnapshot snapshotIfReachable(ClientSession session, String queue, String selector)
            throws JMSException {
        session.awaitOpenUnlessSilent(() -> !shards.isConnected(session.shard()));
        return shards.isConnected(session.shard()) ? session.browsing().snapshotIfReachable(queue, selector) : null;
    }
}
