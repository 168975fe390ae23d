package io.epona.broker.admin.handover;

import io.epona.broker.admin.report.ShardBacklogReport;
import io.epona.broker.destination.delivery.MessageNumberSequence;
import io.epona.broker.destination.delivery.RemainingKeys;
import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueConsumer;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.QueueEntryFilter;
import io.epona.broker.message.queue.QueueScanBudget;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.session.BrokerConnection;
import io.epona.broker.session.ShardConnections;
import io.epona.broker.session.ShardConnections.Receiver;
import io.epona.broker.transaction.xa.XaBranchAssociations;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.shard.HoldResolution;
import io.epona.protocol.shard.ShardRule;
import io.epona.protocol.shard.ShardSets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import org.agrona.concurrent.EpochClock;

/**
 * Gives way on a move's source to the consumers of a queue whose hold has passed its {@link HoldDeadline}. They pass
 * what a single broker would let them pass: their own unacknowledged messages, and those that no selector
 * matches. Uncommitted sends cannot be passed, since their commit would then put one key on two shards that both
 * deliver it. So their transaction is rolled back. Event loop only.
 */
public final class HoldConcession {
    private static final AsyncLogger LOGGER = AsyncLogger.of(HoldConcession.class);
    private static final String ROLLED_BACK = "transaction has kept consumers waiting during a move between shards";

    /** Each overdue queue has its own query. Those of this time share one pass over all consumers and transactions. */
    private static final long COLLECT_MS = 50;

    /** A list of one group takes at most as much of a response as so many keys. */
    private static final int KEYS_PER_LIST = 4;

    private final ShardMembership shards;
    private final OpenWork work;
    private final ShardConnections connections;
    private final HoldSurvey survey;
    private final XaBranchAssociations branches;
    private final MessageNumberSequence numbers;
    private final Executor whenDurable;
    private final BrokerEventLoop loop;
    private final EpochClock clock;
    private final QueueScanBudget budget = new QueueScanBudget();
    private final Set<Subject> unanswered = new HashSet<>();
    private final List<Response> collected = new ArrayList<>();

    /** Null unless a move was assigned at the last call of {@link #follow}. */
    private Assignment assignment;

    /** @param number a transaction whose first send follows this message number has only keys that stay */
    private record Assignment(ShardRule rule, long overdueNs, long number) {}

    private record Subject(int target, long queueId) {}

    /** @param whenDurable runs a task once everything appended so far is durable */
    public HoldConcession(
            ShardMembership shards,
            OpenWork work,
            ShardConnections connections,
            HoldSurvey survey,
            XaBranchAssociations branches,
            MessageNumberSequence numbers,
            Executor whenDurable,
            BrokerEventLoop loop,
            EpochClock clock) {
        this.shards = shards;
        this.work = work;
        this.connections = connections;
        this.survey = survey;
        this.branches = branches;
        this.numbers = numbers;
        this.whenDurable = whenDurable;
        this.loop = loop;
        this.clock = clock;
    }

    /**
     * Notes since when a move is assigned. Any consumer can send a query, so the source keeps the time itself.
     *
     * @param rule null unless a move is assigned
     */
    void follow(ShardRule rule) {
        if (rule == null || !ShardSets.contains(rule.sources(), shards.shard())) {
            assignment = null;
        } else if (assignment == null || !assignment.rule().isSameMove(rule)) {
            long overdueNs = loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(HoldDeadline.DEADLINE_MS);
            assignment = new Assignment(rule, overdueNs, numbers.take());
        }
    }

    /**
     * @param queues those with the id: several only for the unnamed subscriptions of one session
     * @param wanted the keys of the messages that the target holds
     */
    void onQuery(BrokerConnection client, HoldResolution query, long id, List<MessageQueue> queues, Set<Long> wanted) {
        Subject subject = new Subject(query.from(), id);
        if (!unanswered.add(subject)) {
            return;
        }
        collected.add(new Response(client, query, subject, queues, wanted));
        if (collected.size() == 1) {
            loop.schedule(COLLECT_MS, this::beginResponses);
        }
    }

    private void beginResponses() {
        collected.removeIf(Response::dropIfOutdated);
        if (collected.isEmpty()) {
            return;
        }
        ShardRule rule = shards.map().moving();
        follow(rule);
        Map<MessageQueue, List<Receiver>> receivers = work.queuesOf(rule);
        Map<MessageQueue, List<OpenWork.Sends>> sends =
                work.sendsTo(rule).stream().collect(Collectors.groupingBy(OpenWork.Sends::queue));
        collected.forEach(response -> response.giveWay(receivers, sends));
        Map<MessageQueue, Set<Long>> uncommitted = survey.uncommitted();
        collected.forEach(response -> response.beginScans(uncommitted));
        collected.clear();
        loop.requestCycle();
    }

    /** The code is one of backpressure, so the rollback is no failed delivery of what the transaction has received. */
    private void rollBack(MessageQueue queue, List<OpenWork.Sends> open, LongPredicate isWanted) {
        if (loop.nanoTime() - assignment.overdueNs() < 0) {
            return;
        }
        String reason = ROLLED_BACK + ": " + ShardBacklogReport.name(queue) + " timeoutMs=" + HoldDeadline.DEADLINE_MS;
        for (OpenWork.Sends sends : open) {
            if (sends.sendingAfter() >= assignment.number()
                    || survey.heldBy(sends).stream().noneMatch(isWanted::test)) {
                continue;
            }
            if (sends.buffer() != null) {
                LOGGER.warn("transaction rolled back: {} reason={}", sends.transaction(), reason);
                sends.buffer().fail(ErrorCode.SEND_TIMED_OUT, reason);
            } else if (sends.branch().isActive()) {
                branches.reject(sends.branch(), ErrorCode.SEND_TIMED_OUT, reason);
            }
        }
    }

    /**
     * The sessions of a client that ask for more before they acknowledge, by the numbers of their messages. Only on a
     * consumer's own connection is a query sure not to overtake a rollback that the target has already counted.
     */
    private Map<Long, Long> receivedBy(List<Receiver> receivers, BrokerConnection client) {
        Map<Long, Long> received = new HashMap<>();
        OpenWork.bySession(receivers, client).forEach((session, receiver) -> {
            QueueConsumer consumer = receiver.consumer();
            if (!consumer.prefetched().areAllReceived()) {
                survey.recall(receiver);
            } else if (consumer.inFlightCount() > 0
                    && consumer.demand().hasDemandedAfter(consumer.firstInFlight(Long.MIN_VALUE))) {
                // One that is still at work would only prefetch the later messages, and get them before a redelivery.
                consumer.forEachInFlight((chunk, index) -> received.put(chunk.number(index), session));
            }
        });
        return received;
    }

    /** Accepts the messages that all present consumers may pass. */
    private static QueueEntryFilter passableBy(List<Receiver> receivers, Set<Long> received) {
        List<Receiver> active = receivers.stream().filter(Receiver::isActive).toList();
        return new QueueEntryFilter() {
            @Override
            public boolean fetch(QueueEntryChunk chunk, int index, int aheadCount) {
                return chunk.isInFlight(index)
                        || active.stream()
                                .map(receiver -> receiver.consumer().filter())
                                .allMatch(filter -> filter == null || filter.fetch(chunk, index, aheadCount));
            }

            @Override
            public boolean matches(QueueEntryChunk chunk, int index) {
                return chunk.isInFlight(index)
                        ? active.size() == 1 && received.contains(chunk.number(index))
                        : active.stream()
                                .map(receiver -> receiver.consumer().filter())
                                .noneMatch(filter -> filter == null || filter.matches(chunk, index));
            }
        };
    }

    /** A response whose scans take as many steps as they need, if a consumer is waiting. */
    private final class Response {
        private final BrokerConnection client;
        private final HoldResolution query;
        private final Subject subject;
        private final List<MessageQueue> queues;
        private final Set<Long> wanted;
        private final Map<MessageQueue, List<Receiver>> receivers = new HashMap<>();
        private final Map<MessageQueue, KeyScan> scans = new LinkedHashMap<>();
        private boolean isUrgent;

        Response(
                BrokerConnection client,
                HoldResolution query,
                Subject subject,
                List<MessageQueue> queues,
                Set<Long> wanted) {
            this.client = client;
            this.query = query;
            this.subject = subject;
            this.queues = queues;
            this.wanted = wanted;
        }

        boolean dropIfOutdated() {
            boolean isOutdated = shards.map().version() != query.mapVersion()
                    || queues.stream().anyMatch(MessageQueue::isDiscarded);
            if (isOutdated) {
                unanswered.remove(subject);
            }
            return isOutdated;
        }

        void giveWay(Map<MessageQueue, List<Receiver>> allReceivers, Map<MessageQueue, List<OpenWork.Sends>> sends) {
            for (MessageQueue queue : queues) {
                receivers.put(queue, allReceivers.getOrDefault(queue, List.of()));
                if (survey.isStarving(queue, receivers.get(queue))) {
                    isUrgent = true;
                    rollBack(queue, sends.getOrDefault(queue, List.of()), RemainingKeys.orderedWith(wanted));
                }
            }
        }

        void beginScans(Map<MessageQueue, Set<Long>> uncommitted) {
            for (MessageQueue queue : queues) {
                List<Receiver> own = receivers.get(queue);
                boolean areSame = OpenWork.sessionsOf(own) == query.sessions();
                Map<Long, Long> received =
                        areSame && !survey.mayRedeliverElsewhere(queue) ? receivedBy(own, client) : Map.of();
                QueueEntryFilter passable = areSame ? passableBy(own, received.keySet()) : (_, _) -> false;
                scans.put(
                        queue, survey.scan(queue, own, uncommitted.getOrDefault(queue, Set.of()), passable, received));
            }
            step();
        }

        private void step() {
            if (dropIfOutdated()) {
                return;
            }
            budget.refill(unanswered.size());
            if (scans.values().stream().allMatch(scan -> scan.step(budget, clock.time())) || !isUrgent) {
                unanswered.remove(subject);
                send();
            } else if (budget.isAwaitingRead()) {
                survey.park(this::step);
            } else {
                loop.schedule(1, this::step);
            }
        }

        /** The wanted groups that each session may continue, as far as the response has room for them. */
        private Map<Long, RemainingKeys> ownGroups() {
            LongPredicate isWanted = RemainingKeys.orderedWith(wanted);
            Map<Long, RemainingKeys> bySession = new HashMap<>();
            for (KeyScan scan : scans.values()) {
                scan.owners().entrySet().stream()
                        .filter(owned -> isWanted.test(owned.getKey()))
                        .limit(Math.max(0, RemainingKeys.MAX_KEYS - scan.keys().size()) / KEYS_PER_LIST)
                        .collect(Collectors.groupingBy(
                                Map.Entry::getValue, Collectors.mapping(Map.Entry::getKey, Collectors.toSet())))
                        .forEach((session, groups) -> bySession.put(session, new RemainingKeys(groups, false, 0)));
            }
            return bySession;
        }

        /** A crash could otherwise bring back a message that the response takes for acknowledged. */
        private void send() {
            RemainingKeys held = scans.keySet().stream()
                    .map(queue -> survey.reportOf(queue, scans.get(queue).keys(), receivers.get(queue)))
                    .reduce(RemainingKeys::and)
                    .orElseThrow();
            Map<Long, RemainingKeys> lists = ownGroups();
            boolean isForAll = lists.isEmpty() && scans.values().stream().noneMatch(KeyScan::hasPassed);
            if (!isForAll) {
                shards.onConceded();
            }
            lists.put(subject.queueId(), held);
            HoldResolution response = query.respond(isForAll, RemainingKeys.encode(lists, Integer.MAX_VALUE));
            whenDurable.execute(() -> connections.relay(client, response));
            loop.requestCycle();
        }
    }
}
