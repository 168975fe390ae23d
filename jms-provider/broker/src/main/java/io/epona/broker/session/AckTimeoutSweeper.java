package io.epona.broker.session;

import io.epona.broker.destination.DestinationListener;
import io.epona.broker.destination.TemporaryDestinations;
import io.epona.broker.destination.delivery.DeliveryRateLimiter;
import io.epona.broker.destination.delivery.DeliveryStatistics;
import io.epona.broker.destination.delivery.RedeliveryCause;
import io.epona.broker.destination.policy.DestinationPolicyResolver;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.session.outbound.BrokerFrameEncoder;
import io.epona.broker.transaction.xa.XaBranch;
import io.epona.broker.transaction.xa.XaBranchAssociations;
import io.epona.protocol.XidFormat;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Finds the consumers and XA branches that exceed an acknowledgement timeout. It samples them periodically, so a
 * delivery needs no timestamp, and has no timer while no destination has a timeout. Event loop only.
 *
 * <p>Only a client knows whether a delivery is with its application or in its prefetch buffer. So a JMS client
 * is asked to apply the timeout itself. For a gateway's client, an {@link AckTimeoutClock} infers it.
 */
public final class AckTimeoutSweeper implements DestinationListener {
    private static final int SAMPLES_PER_TIMEOUT = 8;
    private static final long MIN_INTERVAL_MS = 20;
    private static final long MAX_INTERVAL_MS = 1_000;

    private final DestinationPolicyResolver policies;
    private final ConnectionRegistry connections;
    private final XaBranchAssociations branches;
    private final AckTimeoutHandler handler;
    private final DeliveryStatistics statistics;
    private final DeliveryRateLimiter rates;
    private final BrokerFrameEncoder frames;
    private final BrokerEventLoop loop;
    private final AckTimeoutSuspects suspects = new AckTimeoutSuspects();

    // Each sweep carries over only what it visits, which drops what has been settled or closed.
    private Map<BrokerConsumer, AckTimeoutClock> clocks = Map.of();
    private Map<XaBranch, BranchAge> branchAges = Map.of();

    /** The sessions that the current sweep has found throttled, by producer id. */
    private final Map<Long, BrokerSession> throttledSessions = new HashMap<>();

    /** The interval of the sweep that is scheduled; 0 if there is none. */
    private long intervalMs;

    private long sweptNs;

    private record BranchAge(long ageMs, RateAllowance allowance) {}

    public AckTimeoutSweeper(
            DestinationPolicyResolver policies,
            ConnectionRegistry connections,
            XaBranchAssociations branches,
            AckTimeoutHandler handler,
            DeliveryStatistics statistics,
            DeliveryRateLimiter rates,
            BrokerFrameEncoder frames,
            BrokerEventLoop loop) {
        this.policies = policies;
        this.connections = connections;
        this.branches = branches;
        this.handler = handler;
        this.statistics = statistics;
        this.rates = rates;
        this.frames = frames;
        this.loop = loop;
    }

    @Override
    public void onDefined(int number) {
        schedule();
    }

    /** Schedules the next sweep, unless there is one or no destination has a timeout. */
    public void schedule() {
        if (intervalMs == 0 && policies.shortestAckTimeoutMs() > 0) {
            long wantedMs = policies.shortestAckTimeoutMs() / SAMPLES_PER_TIMEOUT;
            intervalMs = Math.max(MIN_INTERVAL_MS, Math.min(MAX_INTERVAL_MS, wantedMs));
            sweptNs = loop.nanoTime();
            loop.schedule(intervalMs, this::sweep);
        }
    }

    private void sweep() {
        // After a pause of the broker, acknowledgements may wait unread in the sockets, so the pause does not count.
        long elapsedMs = Math.min(2 * intervalMs, TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - sweptNs));
        Map<BrokerConsumer, AckTimeoutClock> former = clocks;
        clocks = new IdentityHashMap<>();
        for (BrokerConnection connection : List.copyOf(connections.from(0))) {
            sweep(connection, former, elapsedMs);
        }
        sweepBranches(elapsedMs);
        throttledSessions.clear();
        if (!clocks.isEmpty()) {
            loop.requestCycle();
        }
        intervalMs = 0;
        schedule();
    }

    /**
     * Returns 0 for none. Nobody else could take over the messages of a temporary queue or an unshared non-durable
     * subscription.
     */
    private long timeoutMs(MessageQueue queue) {
        QueueName name = queue.fullName();
        boolean isPrivate =
                name.isTopic() ? name.subscription().isEmpty() : TemporaryDestinations.isTemporary(name.destination());
        return isPrivate ? 0 : policies.consumerLimits(name).ackTimeoutMs();
    }

    private void sweep(BrokerConnection connection, Map<BrokerConsumer, AckTimeoutClock> former, long elapsedMs) {
        suspects.forgetIfRecovered(connection);
        BrokerConsumer timedOut = null;
        // A gateway's client has one stream for all its sessions, so an acknowledgement may wait behind a send of any.
        // The collection of sessions reuses its iterator, so this must not move into the loop.
        boolean isStreamBlocked =
                connection.isGateway() && connection.sessions().stream().anyMatch(BrokerSession::isUnderBackpressure);
        for (BrokerSession session : connection.sessions()) {
            long roundMs = throttledRoundMs(session);
            long inFlightCount = connection.isGateway() || roundMs > 0 ? inFlightCount(session) : 0;
            if (roundMs > 0) {
                throttledSessions.put(session.producerId(), session);
            }
            BrokerConsumer overdue = null;
            for (BrokerConsumer consumer : session.consumers().values()) {
                long timeoutMs = consumer.unacknowledgedCount() == 0 ? 0 : timeoutMs(consumer.queue());
                if (timeoutMs == 0) {
                    continue;
                }
                AckTimeoutClock clock = former.get(consumer);
                long oldest = consumer.queueConsumer().firstInFlight(Long.MIN_VALUE);
                long settledCount = session.settlements().count();
                if (clock == null || clock.deliveryId() != oldest) {
                    clock = new AckTimeoutClock(oldest, settledCount, aheadCount(connection, consumer, inFlightCount));
                } else if (connection.isUp()) {
                    clock.advance(elapsedMs, settledCount);
                    clock.allowance().advance(elapsedMs, roundMs, inFlightCount);
                    if (connection.isGateway() && (isStreamBlocked || session.isUnderBackpressure())) {
                        clock.restart();
                    }
                    overdue = isOverdue(connection, consumer, clock, timeoutMs) ? consumer : overdue;
                }
                clocks.put(consumer, clock);
            }
            timedOut = timedOut == null && overdue != null ? timedOutOf(session, overdue) : timedOut;
        }
        if (timedOut != null) {
            onOverdue(connection, timedOut);
        }
    }

    /**
     * An overdue delivery may only wait in the prefetch buffer behind the session's oldest, so the timeout of that one
     * decides if it has any. Returns null until that has passed.
     */
    private BrokerConsumer timedOutOf(BrokerSession session, BrokerConsumer overdue) {
        BrokerConsumer first = AckTimeoutSuspects.firstOf(session);
        long timeoutMs = timeoutMs(first.queue());
        if (timeoutMs == 0) {
            return overdue;
        }
        AckTimeoutClock clock = clocks.get(first);
        return clock.elapsedMs() >= clock.allowance().extend(timeoutMs) ? first : null;
    }

    /** A batch may wait for any of its session's queues. Returns 0 if none was throttled since the last sweep. */
    private long throttledRoundMs(BrokerSession session) {
        long roundMs = 0;
        for (BrokerConsumer consumer : session.consumers().values()) {
            roundMs = Math.max(roundMs, rates.throttledRoundMs(consumer.queue(), sweptNs));
        }
        return roundMs;
    }

    private static long inFlightCount(BrokerSession session) {
        long count = 0;
        for (BrokerConsumer consumer : session.consumers().values()) {
            count += consumer.unacknowledgedCount();
        }
        return count;
    }

    /**
     * How many deliveries the application may process before a consumer's oldest. A gateway's client may serve all its
     * consumers with one thread, in the order of arrival.
     */
    private static long aheadCount(BrokerConnection connection, BrokerConsumer consumer, long inFlightCount) {
        return connection.isGateway() ? inFlightCount - consumer.unacknowledgedCount() : 0;
    }

    /** Always false for a client that applies the timeout itself, which is asked to instead. */
    private boolean isOverdue(
            BrokerConnection connection, BrokerConsumer consumer, AckTimeoutClock clock, long timeoutMs) {
        if (connection.isGateway()) {
            return clock.elapsedMs() >= clock.allowance().extend(timeoutMs);
        } else if (clock.elapsedMs() + intervalMs > timeoutMs / SAMPLES_PER_TIMEOUT && consumer.isWritable()) {
            clock.restart();
            frames.checkAckTimeout(
                    connection.clientSocket(),
                    consumer.number(),
                    clock.allowance().extend(timeoutMs),
                    false);
        }
        return false;
    }

    private void onOverdue(BrokerConnection connection, BrokerConsumer consumer) {
        long timeoutMs = timeoutMs(consumer.queue());
        BrokerConsumer first = AckTimeoutSuspects.firstOf(consumer.session());
        RedeliveryCause ofFirst = suspects.onTimeout(connection, first);
        RedeliveryCause ofOldest = first == consumer ? ofFirst : RedeliveryCause.INTERRUPTED;
        if (canDetach(connection, consumer)) {
            handler.awaitDetach(connection, consumer, ofOldest);
            clocks.get(consumer).restart();
            frames.checkAckTimeout(connection.clientSocket(), consumer.number(), timeoutMs, false);
        } else {
            handler.closeConnection(connection, consumer, timeoutMs, ofOldest);
        }
    }

    /** A closed consumer, whose deliveries a transaction holds, has no link. The gateway is asked only once. */
    private static boolean canDetach(BrokerConnection connection, BrokerConsumer consumer) {
        return connection.clientSocket().detachesOnAckTimeout()
                && !consumer.isClosed()
                && !consumer.progress().isTimedOut();
    }

    /**
     * A branch has the messages of its ended parts. Those of an active part are still their consumer's. Only the client
     * knows how long the branch's thread has waited for a broker, so its report lowers the age. That report answers the
     * previous sweep, whose age therefore decides.
     */
    private void sweepBranches(long elapsedMs) {
        Map<XaBranch, BranchAge> former = branchAges;
        branchAges = new IdentityHashMap<>();
        Map<Long, List<XaBranch>> byProducer = new HashMap<>();
        for (XaBranch branch : List.copyOf(branches.store().all())) {
            MessageQueue queue = isTimed(branch) ? withShortestTimeout(branch) : null;
            if (queue == null || branch.isPreparing() || branch.work().waitsForDestination()) {
                continue;
            }
            BranchAge last = former.containsKey(branch) ? former.get(branch) : new BranchAge(0, new RateAllowance());
            advanceAllowance(branch, last.allowance(), elapsedMs);
            long ageMs = Math.min(last.ageMs(), branch.takeReportedAgeMs());
            if (ageMs < last.allowance().extend(timeoutMs(queue))) {
                branchAges.put(
                        branch, new BranchAge(former.containsKey(branch) ? ageMs + elapsedMs : 0, last.allowance()));
                for (long id : branch.producers()) {
                    byProducer.computeIfAbsent(id, _ -> new ArrayList<>()).add(branch);
                }
            } else {
                rollBack(branch, queue);
            }
        }
        if (!byProducer.isEmpty()) {
            connections.from(0).forEach(connection -> checkBranchAges(connection, byProducer));
            loop.requestCycle();
        }
    }

    /** A branch's batch is what its ended parts have consumed, and what its sessions have in flight. */
    private void advanceAllowance(XaBranch branch, RateAllowance allowance, long elapsedMs) {
        long roundMs = 0;
        long batchSize = 0;
        for (MessageQueue queue : branch.work().consumed().keySet()) {
            roundMs = Math.max(roundMs, rates.throttledRoundMs(queue, sweptNs));
            batchSize += branch.work().consumed().get(queue).count();
        }
        for (long id : branch.producers()) {
            BrokerSession session = throttledSessions.get(id);
            if (session != null) {
                roundMs = Math.max(roundMs, throttledRoundMs(session));
                batchSize += inFlightCount(session);
            }
        }
        allowance.advance(elapsedMs, roundMs, batchSize);
    }

    /**
     * The timeout begins again after a reconnect, as that of a consumer does. The grace period bounds the wait for it.
     */
    private void checkBranchAges(BrokerConnection connection, Map<Long, List<XaBranch>> byProducer) {
        for (BrokerSession session : connection.sessions()) {
            List<XaBranch> timed = byProducer.getOrDefault(session.producerId(), List.of());
            if (!connection.isUp()) {
                timed.forEach(branch -> branch.onAgeReported(0));
            } else if (!timed.isEmpty()) {
                frames.checkBranchAges(connection.clientSocket(), session.number());
            }
        }
    }

    /**
     * A local transaction has a branch only once the application has committed it. That may wait for a destination of
     * another shard.
     */
    private static boolean isTimed(XaBranch branch) {
        return branch.isActive() && !XidFormat.isCrossShard(branch.xid());
    }

    /** Returns null if none of the queues that the branch has consumed from has a timeout. */
    private MessageQueue withShortestTimeout(XaBranch branch) {
        MessageQueue found = null;
        for (MessageQueue queue : branch.work().consumed().keySet()) {
            if (timeoutMs(queue) > 0 && (found == null || timeoutMs(queue) < timeoutMs(found))) {
                found = queue;
            }
        }
        return found;
    }

    private void rollBack(XaBranch branch, MessageQueue overdue) {
        branch.work().consumed().forEach((queue, messages) -> {
            if (timeoutMs(queue) > 0) {
                statistics.onTimedOut(queue, messages.count());
            }
        });
        for (BrokerConnection connection : connections.from(0)) {
            if (!connection.isGateway() && connection.isUp()) {
                connection.consumers().all().forEach(consumer -> checkIfInvolved(connection, consumer, branch));
            }
        }
        branches.onAckTimeout(branch, AckTimeoutHandler.describe(overdue, timeoutMs(overdue)));
        loop.requestCycle();
    }

    /** Otherwise the consumer of a hung application would prefetch the branch's messages again. */
    private void checkIfInvolved(BrokerConnection connection, BrokerConsumer consumer, XaBranch branch) {
        if (branch.involves(consumer.session().producerId())
                && branch.work().consumed().containsKey(consumer.queue())
                && timeoutMs(consumer.queue()) > 0) {
            frames.checkAckTimeout(connection.clientSocket(), consumer.number(), timeoutMs(consumer.queue()), true);
        }
    }
}
