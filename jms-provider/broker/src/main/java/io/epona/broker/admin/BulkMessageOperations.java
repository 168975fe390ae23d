package io.epona.broker.admin;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.SelectorTextParser;
import io.epona.broker.destination.SubscriptionKey;
import io.epona.broker.destination.backlog.BacklogIndex;
import io.epona.broker.destination.delivery.DeliveryScheduler;
import io.epona.broker.destination.delivery.DeliveryStatistics;
import io.epona.broker.destination.delivery.ExpiredMessageHandler;
import io.epona.broker.destination.delivery.MessageBrowser;
import io.epona.broker.destination.delivery.MessageNumberSequence;
import io.epona.broker.destination.delivery.MessageRemover;
import io.epona.broker.destination.delivery.QueuedMessageReader;
import io.epona.broker.destination.delivery.SelectorFilterFactory;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryAttributes;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.QueueEntryDeadlines;
import io.epona.broker.message.queue.QueueIterator;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.message.queue.QueueScanBudget;
import io.epona.broker.message.selector.MessageSelector;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.session.ConnectionAuthorizer;
import io.epona.broker.storage.archive.MessageHistoryMetadata;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.effect.RecordGroup;
import io.epona.broker.storage.effect.RequeueRecordEncoder;
import io.epona.broker.storage.effect.RequeuedMessages;
import io.epona.broker.storage.handover.OutgoingHandover;
import io.epona.broker.storage.handover.OutgoingHandover.TakenMessage;
import io.epona.broker.storage.reserve.DiskUse;
import io.epona.broker.storage.reserve.ReservePause;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

/**
 * Counts, purges, moves or reschedules the messages of a queue or durable subscription. Event loop only.
 *
 * <p>Each request processes a bounded number of messages in its own event loop task and returns a cursor, from which
 * the client continues. A long queue therefore blocks no other client, and no state is kept between requests.
 *
 * <p>In-flight messages, including those locked by XA branches, are skipped and counted. Expired messages are left to
 * {@link ExpiredMessageHandler}, which may have to dead-letter them. A request waits for a handover's open transfer,
 * whose messages the client then finds here or on their target.
 */
public final class BulkMessageOperations {
    /** The maximum number of pending requests, across all clients. */
    private static final int PENDING_LIMIT = 1_000;

    /** The maximum number of messages processed, and of bytes moved, by one request. */
    private static final int MAX_MESSAGES = 1_000;

    private static final long MAX_MOVED_BYTES = 1024 * 1024;

    /** The polling interval while a queue awaits its consumers from before a restart, its index, or a transfer. */
    private static final long HOLDER_CHECK_MS = 20;

    /**
     * Longer than a supervisor needs to take over a handover whose command has died. The transfer then counts as in
     * flight.
     */
    private static final long TRANSFER_WAIT_NS = TimeUnit.SECONDS.toNanos(10);

    private final DestinationRegistry destinations;
    private final JournalEffectWriter effects;
    private final MessageNumberSequence numbers;
    private final MoveTargets targets;
    private final MessageHistoryMetadata history;
    private final OutgoingHandover handover;
    private final CrossShardMover mover;
    private final DeliveryScheduler deliveries;
    private final QueuedMessageReader reader;
    private final MessageRemover removal;
    private final DeliveryStatistics statistics;
    private final SelectorFilterFactory filters;
    private final MessageBrowser browser;
    private final BrokerEventLoop loop;
    private final ReservePause pause;
    private final ArrayDeque<Runnable> pending = new ArrayDeque<>();
    private final QueueScanBudget budget = new QueueScanBudget();
    private final List<QueueEntryChunk> foundChunks = new ArrayList<>();
    private final IntArrayList foundIndexes = new IntArrayList();
    private final LongArrayList removed = new LongArrayList();
    private final RequeuedMessages requeued = new RequeuedMessages();
    private int waitingCount;
    private long skippedCount;
    private boolean isScheduled;
    /** The last transfer that a request has waited for, and when that began. */
    private long awaitedTransfer;

    private long awaitedSinceNs;

    public BulkMessageOperations(
            DestinationRegistry destinations,
            JournalEffectWriter effects,
            MessageNumberSequence numbers,
            MoveTargets targets,
            MessageHistoryMetadata history,
            DeliveryScheduler deliveries,
            QueuedMessageReader reader,
            MessageRemover removal,
            DeliveryStatistics statistics,
            SelectorFilterFactory filters,
            MessageBrowser browser,
            CrossShardMover.TransferSource transfers,
            BrokerEventLoop loop) {
        this.destinations = destinations;
        this.effects = effects;
        this.numbers = numbers;
        this.targets = targets;
        this.history = history;
        this.handover = destinations.shards().outgoing();
        this.mover = new CrossShardMover(destinations.shards(), transfers);
        this.deliveries = deliveries;
        this.reader = reader;
        this.removal = removal;
        this.statistics = statistics;
        this.filters = filters;
        this.browser = browser;
        this.loop = loop;
        this.pause = effects.newPause(this::schedule);
    }

    /** Processes one batch of a queue's messages, for a user who administers the queue and the target. */
    public void sweep(AdminRequest request, String queue, BulkRequest bulkRequest) throws RequestRejectedException {
        request.require(Permission.ADMINISTER, PermissionScope.queue(queue));
        QueueName target = bulkRequest.target();
        if (target != null && target.isTopic()) {
            SubscriptionKey key = new SubscriptionKey(target.clientId(), target.subscription());
            request.check(() -> request.authorizer().requireSubscription(Permission.ADMINISTER, destinations, key));
        } else if (target != null) {
            request.require(Permission.ADMINISTER, PermissionScope.queue(target.destination()));
        }
        sweep(request, DestinationAdminHandler.requireQueue(destinations, queue), bulkRequest);
    }

    /** Processes one batch once all messages now in the queue are durable, because a move has to read them. */
    void sweep(AdminRequest request, MessageQueue queue, BulkRequest bulkRequest) throws RequestRejectedException {
        MessageSelector selector = request.get(() -> SelectorTextParser.parseNew(bulkRequest.selector()));
        if (bulkRequest.target() != null && !mover.isLeaving(bulkRequest)) {
            targets.require(bulkRequest.target());
        }
        if (queue.fullName().equals(bulkRequest.target())) {
            throw new RequestRejectedException(
                    ErrorCode.INVALID_DESTINATION, "source and target are the same queue: queue=" + queue.name());
        }
        if (pending.size() + waitingCount >= PENDING_LIMIT) {
            throw new RequestRejectedException(
                    ErrorCode.RESOURCES_EXHAUSTED, "too many pending requests: limit=" + PENDING_LIMIT);
        }
        BulkRequest bounded = bulkRequest.cursor().lastMessage() == 0 ? bulkRequest.upTo(numbers.last()) : bulkRequest;
        request.whenDurable(() -> {
            handover.pause(queue.number());
            submit(request, bounded, queue, new BulkReads(reader, filters.create(selector)));
        });
    }

    private void submit(AdminRequest request, BulkRequest bulkRequest, MessageQueue queue, BulkReads reads) {
        enqueue(queue, bulkRequest.isForced(), () -> awaitedTransfer(request, bulkRequest, queue), () -> {
            if (!request.isAwaited() || step(request, bulkRequest, queue, reads)) {
                handover.resume(queue.number());
                return;
            }
            waitingCount++;
            reader.park(() -> {
                waitingCount--;
                submit(request, bulkRequest, queue, reads);
            });
        });
    }

    /** After a restart, a client that has not resumed yet may hold a message, and moving it would duplicate it. */
    private void enqueue(MessageQueue queue, boolean isForced, LongSupplier transfer, Runnable work) {
        boolean isUnsettled = !queue.awaitedHolders().isEmpty() || BacklogIndex.isReplacementOverdue(queue);
        if (!isForced && (isUnsettled || awaits(transfer.getAsLong())) && !queue.isDiscarded()) {
            waitingCount++;
            loop.schedule(HOLDER_CHECK_MS, () -> {
                waitingCount--;
                enqueue(queue, false, transfer, work);
            });
        } else {
            pending.add(work);
            schedule();
        }
    }

    /**
     * Returns 0 for none. A shard has one transfer at a time, so a move to another shard waits for any, unless its
     * client carries that.
     */
    private long awaitedTransfer(AdminRequest request, BulkRequest bulkRequest, MessageQueue queue) {
        if (!mover.isLeaving(bulkRequest)) {
            return handover.transferOf(queue.number());
        }
        return handover.open() == null || CrossShardMover.mayCarry(request.authorizer())
                ? 0
                : handover.open().number();
    }

    private boolean awaits(long transfer) {
        if (transfer != 0 && transfer != awaitedTransfer) {
            awaitedTransfer = transfer;
            awaitedSinceNs = loop.nanoTime();
        }
        return transfer != 0 && loop.nanoTime() - awaitedSinceNs < TRANSFER_WAIT_NS;
    }

    private void schedule() {
        if (!isScheduled && !pending.isEmpty() && !pause.isPaused()) {
            isScheduled = true;
            loop.schedule(0, this::next);
        }
    }

    private void next() {
        isScheduled = false;
        pause.beginTurn();
        pending.remove().run();
        pause.endTurn();
        schedule();
    }

    /** Returns false if the request must be repeated after a read. */
    private boolean step(AdminRequest request, BulkRequest bulkRequest, MessageQueue queue, BulkReads reads) {
        try {
            requireStillThere(queue);
            BulkResult result = mover.isLeaving(bulkRequest)
                    ? moveToOtherShard(request, bulkRequest, queue, reads)
                    : apply(request, bulkRequest, queue, reads);
            if (result == null) {
                return false;
            } else if (result.count() > 0 && !bulkRequest.isCount()) {
                audit(request.authorizer(), queue.fullName(), bulkRequest, result.count());
            }
            request.respondWhenDurable(result);
        } catch (RequestRejectedException e) {
            request.reject(e);
        }
        return true;
    }

    private BulkResult apply(AdminRequest request, BulkRequest bulkRequest, MessageQueue queue, BulkReads reads)
            throws RequestRejectedException {
        BulkResult result = request.get(() -> find(request, bulkRequest, queue, reads, MAX_MESSAGES));
        if (result != null && bulkRequest.target() != null) {
            int room = targets.requireRoom(
                    targets.require(bulkRequest.target()),
                    foundChunks.size(),
                    i -> reads.intact(foundChunks.get(i), foundIndexes.getInt(i)));
            if (room < foundChunks.size()) {
                result = request.get(() -> find(request, bulkRequest, queue, reads, room));
            }
        }
        if (result == null || bulkRequest.isCount()) {
            return result;
        } else if (bulkRequest.isOfDelayed()) {
            changeDelayed(queue, bulkRequest.dueMs());
        } else if (bulkRequest.target() == null) {
            remove(queue);
        } else {
            move(queue, bulkRequest.target(), reads);
        }
        if (!bulkRequest.isOfDelayed() || bulkRequest.dueMs() < 0) {
            statistics.onTaken(queue, foundChunks.size());
        }
        return result;
    }

    private BulkResult moveToOtherShard(
            AdminRequest request, BulkRequest bulkRequest, MessageQueue queue, BulkReads reads)
            throws RequestRejectedException {
        int maxCount = Math.min(MAX_MESSAGES, mover.roomFor(queue, bulkRequest));
        BulkResult known = mover.resultOf(queue, bulkRequest, request.authorizer());
        if (known != null) {
            return known;
        }
        BulkResult result = request.get(() -> {
            BulkResult all = find(request, bulkRequest, queue, reads, maxCount);
            int count = countForOneTransfer(reads);
            return count == foundChunks.size() ? all : find(request, bulkRequest, queue, reads, count);
        });
        List<TakenMessage> messages = new ArrayList<>();
        for (int i = 0; i < foundChunks.size(); i++) {
            QueueEntryChunk chunk = foundChunks.get(i);
            messages.add(new TakenMessage(chunk.number(foundIndexes.getInt(i)), chunk.dueMs(foundIndexes.getInt(i))));
        }
        return messages.isEmpty() ? result : mover.begin(queue, bulkRequest, request.authorizer(), messages, result);
    }

    /** A handover's transfer has messages of one priority, or a single one with an external body. */
    private int countForOneTransfer(BulkReads reads) {
        int priority = 0;
        for (int i = 0; i < foundChunks.size(); i++) {
            StoredMessage message = reads.intact(foundChunks.get(i), foundIndexes.getInt(i));
            if (message == null
                    || message.externalBody() != null
                    || i > 0 && message.decode().priority() != priority) {
                return Math.max(1, i);
            }
            priority = message.decode().priority();
        }
        return foundChunks.size();
    }

    private static void audit(ConnectionAuthorizer authorizer, QueueName source, BulkRequest bulkRequest, long count) {
        PermissionScope queue = PermissionScope.queue(source.destination());
        if (source.isTopic()) {
            authorizer.auditSubscription("purged", source, count);
        } else if (bulkRequest.isOfDelayed()) {
            authorizer.audit(
                    bulkRequest.dueMs() < 0 ? "cancelled" : "rescheduled", "destination", queue, "messages", count);
        } else if (bulkRequest.target() == null) {
            authorizer.audit("purged", "destination", queue, "messages", count);
        } else if (bulkRequest.target().isTopic()) {
            QueueName target = bulkRequest.target();
            PermissionScope topic = PermissionScope.topic(target.destination());
            authorizer.audit(
                    "moved", "destination", queue, "target", topic, "subscription", target.text(), "messages", count);
        } else {
            PermissionScope target = PermissionScope.queue(bulkRequest.target().destination());
            authorizer.audit("moved", "destination", queue, "target", target, "messages", count);
        }
    }

    /** The queue may have been deleted while the request waited. */
    private static void requireStillThere(MessageQueue queue) throws RequestRejectedException {
        if (queue.isDiscarded()) {
            throw queue.fullName().isTopic()
                    ? new RequestRejectedException(
                            ErrorCode.NO_SUCH_SUBSCRIPTION, "subscription was deleted: name=" + queue.name())
                    : new RequestRejectedException(
                            ErrorCode.NO_SUCH_DESTINATION, "queue was deleted: name=" + queue.name());
        }
    }

    /**
     * Collects the messages first, because the queue must not change during iteration. Returns null to wait for a read.
     */
    private BulkResult find(
            AdminRequest request, BulkRequest bulkRequest, MessageQueue queue, BulkReads reads, int maxCount) {
        BulkCursor start = mover.startOf(queue, bulkRequest, request.authorizer());
        QueueIterator iterator = new QueueIterator(queue, start.lastMessage(), start.priority(), start.afterMessage());
        LongPredicate groups = mover.groupsOf(bulkRequest, request.authorizer());
        int limit = bulkRequest.isCount() ? maxCount : Math.min(maxCount, bulkRequest.limit());
        boolean isMove = bulkRequest.target() != null;
        foundChunks.clear();
        foundIndexes.clear();
        skippedCount = 0;
        long bytes = 0;
        int examinedCount = 0;
        budget.refill(1);
        while (foundChunks.size() < limit && bytes < MAX_MOVED_BYTES && iterator.next(budget)) {
            QueueEntryChunk chunk = iterator.chunk();
            int index = iterator.index();
            boolean isMatch = groups.test(chunk.group(index)) && reads.matches(chunk, index, budget);
            int aheadCount = limit - foundChunks.size() - 1;
            if (budget.isAwaitingRead() || isMatch && isMove && !reads.fetch(chunk, index, aheadCount)) {
                iterator.awaitRead(budget);
                break;
            }
            examinedCount++;
            if (isMatch
                    && isAvailable(chunk, index)
                    && (!bulkRequest.isOfDelayed() || chunk.dueMs(index) != 0)
                    && (!isMove || reads.intact(chunk, index) != null)) {
                foundChunks.add(chunk);
                foundIndexes.addInt(index);
                bytes += isMove ? chunk.length(index) : 0;
            }
        }
        if (budget.isAwaitingRead() && reads.shouldWait(examinedCount)) {
            if (isMove) {
                reads.keep(foundChunks, foundIndexes);
            }
            foundChunks.clear();
            foundIndexes.clear();
            return null;
        }
        BulkCursor end = new BulkCursor(start.lastMessage(), Math.max(0, iterator.priority()), iterator.number());
        mover.onSearched(queue, bulkRequest, request.authorizer(), end);
        return new BulkResult(foundChunks.size(), skippedCount, end, iterator.isAtEnd());
    }

    private boolean isAvailable(QueueEntryChunk chunk, int index) {
        skippedCount += chunk.isInFlight(index) ? 1 : 0;
        return !chunk.isInFlight(index) && !browser.isExpired(chunk, index);
    }

    /** @param dueMs negative to cancel the messages */
    private void changeDelayed(MessageQueue queue, long dueMs) {
        try (RecordGroup group = effects.openGroup()) {
            amendHistory(queue, dueMs < 0 ? MessageHistoryMetadata.CANCELLED : dueMs);
            if (dueMs < 0) {
                remove(queue);
            } else {
                reschedule(queue, dueMs);
            }
            group.end();
        }
    }

    private void amendHistory(MessageQueue queue, long dueMs) {
        LongArrayList numbers = new LongArrayList();
        for (int i = 0; i < foundChunks.size(); i++) {
            if (isPersistent(queue, foundChunks.get(i), foundIndexes.getInt(i))) {
                numbers.addLong(foundChunks.get(i).number(foundIndexes.getInt(i)));
            }
        }
        history.onRescheduled(numbers, dueMs);
    }

    private static boolean isPersistent(MessageQueue queue, QueueEntryChunk chunk, int index) {
        return queue.isDurable() && chunk.position(index) >= 0 && !QueueEntryAttributes.isSpilled(chunk.traits(index));
    }

    /** The journal records this like requeued messages that await redelivery. */
    private void reschedule(MessageQueue queue, long dueMs) {
        requeued.clear();
        for (int i = 0; i < foundChunks.size(); i++) {
            QueueEntryChunk chunk = foundChunks.get(i);
            int index = foundIndexes.getInt(i);
            if (isPersistent(queue, chunk, index)) {
                requeued.add(chunk.number(index), chunk.history(index), dueMs);
            }
            QueueEntryDeadlines.moveTo(queue, chunk, index, dueMs);
        }
        new RequeueRecordEncoder(effects).messagesRescheduled(queue.number(), requeued);
        // A crash must not delay a delivered message again, since delayed messages get no redelivery flag.
        queue.withhold(0, effects.lastPosition());
        deliveries.schedule(queue);
    }

    private void remove(MessageQueue queue) {
        removed.clear();
        for (int i = 0; i < foundChunks.size(); i++) {
            QueueEntryChunk chunk = foundChunks.get(i);
            int index = foundIndexes.getInt(i);
            statistics.trace().onLeft(queue, chunk.number(index), "removed");
            removal.remove(queue, chunk, index, removed);
        }
        effects.messagesRemoved(queue.number(), removed);
    }

    /** An external body is not copied. Only a long message can have one, so the others need not be read. */
    private int lengthToMove(BulkReads reads, QueueEntryChunk chunk, int index) {
        StoredMessage message = chunk.length(index) > Protocol.LARGE_FRAME_LENGTH ? reads.intact(chunk, index) : null;
        return message == null ? chunk.length(index) : message.length();
    }

    /**
     * The add and the removal form one group of records, so after a crash each message is in exactly one of the queues.
     */
    private void move(MessageQueue queue, QueueName targetName, BulkReads reads) throws RequestRejectedException {
        long length = 0;
        for (int i = 0; i < foundChunks.size(); i++) {
            length += lengthToMove(reads, foundChunks.get(i), foundIndexes.getInt(i));
        }
        // Each message takes a record for its copy, and one for its removal.
        if (!effects.reserve().admit(DiskUse.MESSAGES, 2 * foundChunks.size(), length)) {
            throw effects.reserve().rejection();
        }
        MoveTargets.Target target = targets.require(targetName);
        for (int i = 0; i < foundChunks.size(); i++) {
            QueueEntryChunk chunk = foundChunks.get(i);
            int index = foundIndexes.getInt(i);
            StoredMessage original = reads.intact(chunk, index);
            if (original == null) {
                // The message was damaged after it was collected, and is left to the quarantine.
                continue;
            }
            try (RecordGroup group = effects.openGroup()) {
                targets.append(target, original, chunk.dueMs(index));
                removed.clear();
                statistics.trace().onLeft(queue, chunk.number(index), "moved");
                removal.remove(queue, chunk, index, removed);
                effects.messagesRemoved(queue.number(), removed);
                group.end();
            }
        }
    }
}
