package io.epona.broker.session;

import io.epona.broker.destination.DestinationSendGate;
import io.epona.broker.destination.ImportTargets;
import io.epona.broker.destination.SendDestination;
import io.epona.broker.destination.delivery.SentMessage;
import io.epona.broker.destination.delivery.SentMessageRouter;
import io.epona.broker.destination.flow.ProducerThrottle;
import io.epona.broker.destination.flow.SendCapacityCheck;
import io.epona.broker.destination.flow.SendMode;
import io.epona.broker.message.ExternalBody;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.storage.memory.InMemoryMessageStore;
import io.epona.broker.storage.reserve.DiskUse;
import io.epona.broker.transaction.TransactionSendBuffer;
import io.epona.broker.transaction.xa.CrossShardKeyHolds;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.shard.ShardRule;
import java.util.List;
import java.util.function.BiPredicate;

/**
 * Decides which of a session's sends are accepted, must wait, or are rejected. Event loop only.
 *
 * <p>{@link #admit} returns a <em>run</em>: the accepted prefix of a batch whose messages have one destination and one
 * durability level. The session's state, the destination, the permission, the shard rule and the limits are looked up
 * once for it. A message that does not join the run is the first of the next one, and gets its own outcome then.
 */
final class SendAdmission {
    private final ConnectionAuthorizer authorizer;
    private final SentMessageValidator validator;
    private final SendCapacityCheck capacity;
    private final SessionConfirmationSender confirmer;
    private final SentMessageRouter router;
    private final InMemoryMessageStore memory;
    private final ProducerThrottle throttle;
    private final CrossShardKeyHolds holds;
    private final TransactionSendBuffer transaction;
    /** Whether a send may pass a closed gate, because it would otherwise deadlock. */
    private final BiPredicate<DestinationSendGate, List<SendDestination>> mayPass;

    /** The destination of the previous send, already authorized; null if there is none. */
    private SendDestination lastDestination;
    /** The destinations that stored the previous send: its own, or the targets of its routes. */
    private List<SendDestination> lastTargets = List.of();

    /**
     * Whether a run of this batch did not fit. Collecting the rest again for each message would take quadratic time.
     */
    private boolean isShortOfRoom;

    /**
     * The first messages of a batch.
     *
     * @param targets the destinations that store them: their own, or for a single message the targets of its routes
     * @param length their total size
     * @param idCount how many have a duplicate id at their own destination
     * @param gate null if they are accepted; otherwise the first message must wait for it
     */
    record Run(
            SendDestination destination,
            List<SendDestination> targets,
            int count,
            int length,
            int idCount,
            DestinationSendGate gate) {
        private Run waitingFor(DestinationSendGate closed) {
            return closed == null ? this : new Run(destination, targets, count, length, idCount, closed);
        }
    }

    SendAdmission(
            ConnectionAuthorizer authorizer,
            SentMessageValidator validator,
            SendCapacityCheck capacity,
            SessionConfirmationSender confirmer,
            SentMessageRouter router,
            InMemoryMessageStore memory,
            ProducerThrottle throttle,
            CrossShardKeyHolds holds,
            TransactionSendBuffer transaction,
            BiPredicate<DestinationSendGate, List<SendDestination>> mayPass) {
        this.authorizer = authorizer;
        this.validator = validator;
        this.capacity = capacity;
        this.confirmer = confirmer;
        this.router = router;
        this.memory = memory;
        this.throttle = throttle;
        this.holds = holds;
        this.transaction = transaction;
        this.mayPass = mayPass;
    }

    /**
     * Admits the first message of a batch, and those after it that are accepted with it. Their heap is charged.
     *
     * @param maxCount how many messages the run may have
     * @param isDiskFull read once by the caller, because the journal's writer may change it at any time
     * @throws RequestRejectedException if the first message is rejected
     */
    Run admit(SendBatch batch, int maxCount, boolean isDiskFull) throws RequestRejectedException {
        SendMode mode = batch.mode();
        SentMessage first = batch.get(0);
        checkSession(mode, isDiskFull);
        authorizer.shards().checkServing();
        // Nobody would learn that an unconfirmed send was for another shard, and consumers find it here too.
        ShardRule shardRule =
                mode == SendMode.UNCONFIRMED ? null : authorizer.shards().ruleFor(first);
        checkMessage(first, shardRule);
        SendDestination destination = router.lookup().resolve(first, lastDestination, authorizer);
        lastDestination = destination;
        checkBody(first);
        List<SendDestination> targets = router.routes().resolve(destination, first.stored(), throttle.heap());
        lastTargets = targets;

        // Routes select each message, and on a full disk each one may be the last that memory has room for.
        isShortOfRoom &= !batch.isWhole();
        boolean isAlone = isShortOfRoom || isDiskFull || router.routes().hasRoutes(destination);
        Run run = collect(batch, isAlone ? 1 : maxCount, destination, targets, shardRule);
        DestinationSendGate held = keyGate(batch, first, targets);
        if (held != null && memory.isExhausted() && !capacity.tryChargeBlockedSend()) {
            throw new RequestRejectedException(ErrorCode.RESOURCES_EXHAUSTED, held.describe());
        } else if (held != null) {
            return run.waitingFor(held);
        }
        DestinationSendGate saturated = targets.size() > 1 ? throttle.admitCopies(mode, transaction.length()) : null;
        if (saturated != null) {
            return run.waitingFor(saturated);
        }
        while (!tryCharge(mode, run, first, isDiskFull)) {
            isShortOfRoom = true;
            run = collect(batch, 1, destination, targets, shardRule);
        }
        // A transaction meets the destination's limits at its commit, and an unconfirmed send overruns them.
        return mode == SendMode.CONFIRMED ? run.waitingFor(closedGate(targets)) : run;
    }

    /** See {@link CrossShardKeyHolds#arrival}. */
    long arrival() {
        return holds.arrival();
    }

    /**
     * A transaction waits for held keys at its commit. An unconfirmed send does not: it would be lost if its session
     * closed meanwhile.
     */
    private DestinationSendGate keyGate(SendBatch batch, SentMessage message, List<SendDestination> targets) {
        return batch.mode() == SendMode.CONFIRMED
                ? holds.gateFor(targets, message, confirmer.producerId(), batch.arrival())
                : null;
    }

    private void checkSession(SendMode mode, boolean isDiskFull) throws RequestRejectedException {
        if (isDiskFull && (mode != SendMode.UNCONFIRMED || memory.isFull())) {
            throw throttle.reserve().rejection();
        } else if (confirmer.isStopped()) {
            throw new RequestRejectedException(ErrorCode.ILLEGAL_STATE, "an earlier send was rejected");
        }
    }

    /** The rules that may differ between the messages to one destination. They change nothing. */
    private void checkMessage(SentMessage message, ShardRule shardRule) throws RequestRejectedException {
        validator.checkLimit(message.stored(), message.verdict().growth());
        if (message.verdict().rejection() != null) {
            throw message.verdict().rejection();
        }
        if (message.isWellFormed() && ImportTargets.areNamedBy(message.stored())) {
            requireAdministrator(message);
        }
        authorizer.checkProperties(message);
        if (shardRule != null) {
            authorizer.shards().checkSend(message, shardRule, confirmer.producerId(), router.duplicates());
        }
    }

    /** An ordinary sender must not be able to hide a message from a route or a subscription that audits it. */
    private void requireAdministrator(SentMessage message) throws RequestRejectedException {
        if (!authorizer.has(Permission.ADMINISTER, PermissionScope.BROKER)) {
            String name = message.destinationName();
            PermissionScope scope = message.isForQueue() ? PermissionScope.queue(name) : PermissionScope.topic(name);
            authorizer.require(Permission.ADMINISTER, scope);
        }
    }

    /**
     * Nobody would learn of the rejection of an unconfirmed send, so it is stored whether its id can be checked or not.
     */
    private void checkDuplicateId(SendMode mode, SendDestination target, SentMessage message)
            throws RequestRejectedException {
        if (mode != SendMode.UNCONFIRMED && countIds(target, message) > 0) {
            router.duplicates().admit(target, message, authorizer.shards().isRouting());
        }
    }

    private int countIds(SendDestination target, SentMessage message) {
        return message.duplicateId(target, router.duplicates()) == null ? 0 : 1;
    }

    /**
     * A message with an external body arrives alone. A body that was discarded for the message limit or a missing
     * permission does not get this far.
     */
    private void checkBody(SentMessage message) throws RequestRejectedException {
        ExternalBody body = message.stored().externalBody();
        if (body != null && body.id() == ExternalBody.DISCARDED) {
            throw noRoomFor(message);
        }
    }

    /**
     * The first message, and those after it that are like it, pass the checks, and start below the destination's
     * limits.
     */
    private Run collect(
            SendBatch batch,
            int maxCount,
            SendDestination destination,
            List<SendDestination> targets,
            ShardRule shardRule) {
        SentMessage first = batch.get(0);
        DestinationSendGate gate = batch.mode() == SendMode.CONFIRMED && maxCount > 1 ? destination.sendGate() : null;
        DestinationSendGate.Room room = gate == null ? DestinationSendGate.Room.UNLIMITED : gate.room();
        int count = 1;
        int length = first.size();
        int idCount = countIds(destination, first);
        for (; count < maxCount && room.acceptsAfter(count, length); count++) {
            SentMessage next = batch.get(count);
            if (!next.isFor(destination)
                    || next.level() != first.level()
                    || keyGate(batch, next, targets) != null
                    || !passesChecks(batch.mode(), destination, next, shardRule)) {
                break;
            }
            length += next.size();
            idCount += countIds(destination, next);
        }
        return new Run(destination, targets, count, length, idCount, null);
    }

    private boolean passesChecks(SendMode mode, SendDestination destination, SentMessage message, ShardRule shardRule) {
        try {
            checkMessage(message, shardRule);
            checkDuplicateId(mode, destination, message);
            return true;
        } catch (RequestRejectedException _) {
            // The message is rejected when it is the first of the batch.
            return false;
        }
    }

    /**
     * Checks the disk and charges the heap for a run.
     *
     * @return false if several messages do not fit
     * @throws RequestRejectedException if a single one does not
     */
    private boolean tryCharge(SendMode mode, Run run, SentMessage first, boolean isDiskFull)
            throws RequestRejectedException {
        if (!isDiskFull && !admitToDisk(run, first)) {
            if (run.count() == 1) {
                throw noRoomFor(first);
            }
            return false;
        }
        for (int i = 0; i < run.targets().size(); i++) {
            SendDestination target = run.targets().get(i);
            checkDuplicateId(mode, target, first);
            int idCount = target == run.destination() ? run.idCount() : countIds(target, first);
            if (isDiskFull && (idCount > 0 || first.isPersistent())) {
                // Only an unconfirmed send gets here on a full disk, and it must do without a record.
                throw throttle.reserve().rejection();
            }
            SendCapacityCheck.Shortage shortage = capacity.admit(mode, target, run.count(), idCount);
            if (shortage != null && run.count() == 1) {
                throw shortage.rejection();
            } else if (shortage != null) {
                return false;
            }
        }
        return true;
    }

    /** The disk needs room for all copies at once. They share an external body, which is there already. */
    private boolean admitToDisk(Run run, SentMessage first) {
        int copies = run.targets().size();
        long length = run.length() - first.size() + first.stored().length();
        long queueEntries = run.count() * SendDestination.maxFanOut(run.targets());
        return throttle.reserve().admit(DiskUse.ACCEPTED_SENDS, copies * run.count(), copies * length, queueEntries);
    }

    private RequestRejectedException noRoomFor(SentMessage message) {
        return new RequestRejectedException(
                ErrorCode.RESOURCES_EXHAUSTED,
                "no room for the message: length=" + message.size() + " " + throttle.describeSpace());
    }

    /** The gate that a confirmed send must wait for, or null. Rejects the send if it cannot wait. */
    private DestinationSendGate closedGate(List<SendDestination> targets) throws RequestRejectedException {
        boolean hasGate = targets.size() > 1 || targets.getFirst().sendGate() != null;
        DestinationSendGate gate = hasGate ? DestinationSendGate.firstClosed(targets, _ -> false) : null;
        if (gate != null && (gate.isRejecting() || !hasMemoryToWaitFor(gate))) {
            throw new RequestRejectedException(ErrorCode.RESOURCES_EXHAUSTED, confirmer.describe(gate));
        }
        return gate == null || mayPass.test(gate, targets) ? null : gate;
    }

    /** A destination that only awaits its exact counts may have room, so that wait may use the heap's reserve. */
    private boolean hasMemoryToWaitFor(DestinationSendGate gate) {
        return !memory.isExhausted() || !gate.isCertain() && capacity.tryChargeBlockedSend();
    }

    /** Whether another message may wait in memory behind a blocked one. */
    boolean admitBehindBlocked() {
        return capacity.tryChargeBlockedSend();
    }

    /** Whether a send to any destination might have to wait for the outcome of its duplicate id on another shard. */
    boolean expectsUndecidedIds() {
        return holds.undecidedIds().areExpected();
    }

    /**
     * Whether the next send might be rejected, or have to wait. Any send to a source of routes might exceed the limits
     * of their targets.
     */
    boolean isNearLimit() {
        return capacity.isNearLimit(lastTargets)
                || holds.undecidedIds().mayDelay(lastTargets)
                || lastDestination != null && router.routes().hasRoutes(lastDestination);
    }

    /** Makes the next send check its permission again. */
    void onPermissionsChanged() {
        lastDestination = null;
    }
}
