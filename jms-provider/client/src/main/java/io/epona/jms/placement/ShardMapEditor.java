package io.epona.jms.placement;

import io.epona.jms.destination.EponaDestination;
import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.link.AdminRequest;
import io.epona.jms.request.AdminSession;
import io.epona.jms.request.BrokerRequests;
import io.epona.jms.request.ShardFanOut;
import io.epona.jms.session.SessionLink;
import io.epona.jms.session.SessionLock;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.reason.MoveBlocker;
import io.epona.protocol.reason.MoveBlocker.Kind;
import io.epona.protocol.reason.ReasonTexts;
import io.epona.protocol.reason.RejectionKind;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.report.ScheduleRow;
import io.epona.protocol.shard.MovePhase;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardRule;
import io.epona.protocol.shard.ShardSets;
import io.epona.protocol.shard.ShardTask;
import io.epona.protocol.shard.SupervisorState;
import io.epona.protocol.wire.HandoverScope;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Takes the shard map from one version to the next, and a move through its {@linkplain MovePhase phases}. All that it
 * needs is in the map, so any client can continue where another has stopped, or beside it: each next version is the
 * same for all. For one thread; methods block.
 */
final class ShardMapEditor {
    /**
     * How long senders are paused for a connection that does not confirm the new map. That connection's sends are then
     * rejected.
     */
    private static final long SENDER_PAUSE_NS = TimeUnit.SECONDS.toNanos(5);

    /** How long senders wait for a blocked step, before the move is cancelled. */
    private static final long BACK_OFF_NS = TimeUnit.SECONDS.toNanos(10);

    private static final long REPORT_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_POLL_MS = 200;
    private static final long RACE_POLL_MS = 10;
    private static final long FLUSH_MS = 20;
    private static final int REPORTED_BLOCKERS = 3;

    private final ShardFanOut shards;
    private final SessionLink link;
    private final SessionLock lock;
    private final ChangeOptions options;
    private final Consumer<String> onWait;
    /** The last map that shard 0 has accepted, while a change is being finished; otherwise null. */
    private ShardMap accepted;
    /** Whether shard 0 has rejected the last map, since another client was first. */
    private boolean hasLostRace;

    private final ShardHandover handover;
    private final MoveHolds holds;
    private final ChangeBlockers changeBlockers;

    /** Finds what is being waited for, which {@code toString()} describes; empty once there is nothing. */
    interface Blockers<T> {
        List<T> find() throws JMSException;
    }

    /** Gives shard 0 the successor of a map, and returns it. */
    interface Change {
        ShardMap apply(ShardMap map) throws JMSException;
    }

    ShardMapEditor(ShardFanOut shards, ChangeOptions options) {
        this(shards, options, options.progress());
    }

    /** @param onWait gets the progress lines that repeat while something blocks */
    ShardMapEditor(ShardFanOut shards, ChangeOptions options, Consumer<String> onWait) {
        this.onWait = onWait;
        this.shards = shards;
        this.link = shards.link();
        this.lock = link.lock();
        this.options = options;
        this.holds = new MoveHolds(shards);
        this.changeBlockers = new ChangeBlockers(shards);
        this.handover = new ShardHandover(shards, lock::nowNs, options.progress());
    }

    /** Reports an invalid address, pattern or map like a broker's rejection. */
    static <T> T valid(Supplier<T> value) throws JMSException {
        try {
            return value.get();
        } catch (IllegalArgumentException e) {
            throw JmsExceptionFactory.of(ErrorCode.ILLEGAL_STATE, e.getMessage(), e);
        }
    }

    /** Reads the state of shard 0, and fails if the broker has no shards. */
    ShardState first() throws JMSException {
        ShardState state = ShardState.read(shards.on(0));
        if (state.map() == null) {
            throw JmsExceptionFactory.of(
                    ErrorCode.ILLEGAL_STATE, "broker has no shards, add one first with epona shards add");
        }
        return state;
    }

    /** The map of shard 0. */
    ShardMap current() throws JMSException {
        return first().map();
    }

    /**
     * Gives all shards the map of shard 0, finishes its move, and returns the resulting map. Fails if the move is
     * cancelled meanwhile.
     */
    ShardMap resume() throws JMSException {
        ShardState first = first();
        ShardMap map = first.map();
        for (int shard : ShardSets.list(map.shards() & ~map.shardsWithSlots())) {
            if (!shards.isReachable(shard)) {
                // After an interrupted add it has no map, and rejects clients that route.
                setDirectly(shard, map.addresses().get(shard), map);
            }
        }
        return first.task() instanceof ShardTask.Cancel ? finish(map) : finishUncancelled(map);
    }

    ShardMap finishUncancelled(ShardMap start) throws JMSException {
        ShardRule wanted = start.moving();
        ShardMap end = finish(start);
        if (wanted != null && end.ruleOf(wanted.destinations()).finalShards() != wanted.finalShards()) {
            throw JmsExceptionFactory.of(
                    ErrorCode.ILLEGAL_STATE, "move was cancelled: destinations=" + wanted.destinations());
        }
        return end;
    }

    /**
     * Gives all shards a map that shard 0 has, and finishes its move. If another client changes the map meanwhile, it
     * goes on from there.
     */
    ShardMap finish(ShardMap start) throws JMSException {
        ShardMap map = start;
        while (true) {
            accepted = map;
            try {
                publish(map);
                return finishMove(map, map.moving() == null ? null : first().task());
            } catch (JMSException e) {
                map = successorOf(accepted, e);
            } finally {
                accepted = null;
            }
        }
    }

    /**
     * Applies a change to a map of shard 0, and returns the next map. If another client has changed the map first, it
     * returns that client's map.
     */
    ShardMap attempt(ShardMap map, Change change) throws JMSException {
        accepted = map;
        try {
            return change.apply(map);
        } catch (JMSException e) {
            return successorOf(accepted, e);
        } finally {
            accepted = null;
        }
    }

    /** Returns the newer map that explains a failure. If there is none, it throws the failure. */
    private ShardMap successorOf(ShardMap known, JMSException failure) throws JMSException {
        if (Thread.currentThread().isInterrupted() || !shards.isReachable(0)) {
            throw failure;
        }
        long startNs = lock.nowNs();
        ShardMap map = current();
        // A shard reports a map only once that is durable, but rejects offers and handovers for the former one at once.
        boolean isOvertaken = hasLostRace || ReasonTexts.rejectionOf(failure.getMessage()) == RejectionKind.MAP_CHANGED;
        while (map.version() <= known.version() && isOvertaken && lock.nowNs() - startNs < SENDER_PAUSE_NS) {
            pause(RACE_POLL_MS);
            map = current();
        }
        if (map.version() <= known.version()) {
            throw failure;
        }
        return map;
    }

    /** Sets the map of a broker to which the connection has no link. */
    void setDirectly(int shard, String address, ShardMap map) throws JMSException {
        try (DirectLinks links = new DirectLinks(shards.connection())) {
            links.at(address).call(BrokerRequests.setShardMap(shard, map));
        }
    }

    /** Gives only shard 0 a map. */
    private void offer(ShardMap map) throws JMSException {
        offer(map, BrokerRequests.setShardMap(0, map));
    }

    /**
     * Gives shard 0 a task, or null for none. Returns the next version of the map, which the others have yet to get.
     */
    ShardMap assign(ShardMap map, ShardTask task) throws JMSException {
        publish(map);
        ShardMap next = map.withVersion(map.version() + 1);
        offer(next, BrokerRequests.setShardTask(map.version(), task));
        return next;
    }

    private void offer(ShardMap map, AdminRequest<Void> request) throws JMSException {
        try {
            shards.on(0).call(request);
            hasLostRace = false;
        } catch (JMSException e) {
            hasLostRace = ErrorCode.WRONG_SHARD.label().equals(e.getErrorCode());
            throw e;
        }
        if (accepted != null) {
            accepted = map;
        }
    }

    /**
     * Gives all shards a map. Shard 0 gets it first, and rejects it if another client has changed the map meanwhile.
     */
    void publish(ShardMap map) throws JMSException {
        offer(map);
        long startNs = lock.nowNs();
        // A shard that has just joined, or whose leader is being elected, is reachable shortly.
        await(
                "shards are unreachable",
                () -> lock.nowNs() - startNs > SENDER_PAUSE_NS ? List.of() : changeBlockers.unreachable(map));
        for (AdminSession shard : shards.all()) {
            if (shard.shard() != 0) {
                shard.call(BrokerRequests.setShardMap(shard.shard(), map));
            }
        }
    }

    /** Changes a rule on shard 0, and returns the map with which its move starts. */
    ShardMap startMove(ShardMap map, ShardRule rule) throws JMSException {
        ShardMap next = valid(() -> map.with(rule));
        if (rule.phase() != MovePhase.NONE) {
            checkSchedules(rule, rule.shards() & ~rule.finalShards());
            if (!options.isForced()) {
                awaitOpenWork(rule);
                // Their non-durable subscribers would miss what the targets accept.
                await("connections have not reached all shards", changeBlockers::behind);
            }
            StaleDefinitions stale = new StaleDefinitions(shards, map, rule::concerns, options.progress());
            stale.correct();
            new DefinitionCopier(shards.all(), rule::concerns).copyUnlessDeleted(shards.all(), map);
            // A deletion may have overtaken the copies.
            stale.correct();
            SupervisorState supervisor = ShardState.read(shards.on(0)).supervisor();
            if (!supervisor.isConnected() && !supervisor.equals(SupervisorState.CONNECTING)) {
                options.progress()
                        .accept(
                                "warning: shard 0 has no working supervisor, so the move stops if this command does: state="
                                        + supervisor);
            }
        }
        offer(next);
        return next;
    }

    /**
     * Nothing is held yet, so this wait costs applications nothing. Work that begins during it does not prolong it. At
     * the timeout the move starts anyway, since a resume and the supervisor continue only a move that is in the map.
     */
    private void awaitOpenWork(ShardRule rule) throws JMSException {
        // The shards have just asked their clients for the transacted sends that those have buffered.
        pause(FLUSH_MS);
        Set<String> open = Set.copyOf(holds.stalls(rule));
        try {
            await(
                    "the move has not started, since it would stall consumers",
                    () -> holds.stalls(rule).stream().filter(open::contains).toList());
        } catch (WaitTimeoutException e) {
            options.progress().accept("warning: the timeout has passed, so the move starts behind open work");
        }
    }

    /**
     * Rejects a change that would strand a schedule on a shard that leaves the rule. A schedule sends on its own shard,
     * and can leave it only by a handover from a move's source.
     */
    void checkSchedules(ShardRule rule, int leavingShards) throws JMSException {
        for (int shard : ShardSets.list(leavingShards)) {
            for (ScheduleRow schedule : shards.on(shard).rows(ReportType.SCHEDULES, "")) {
                EponaDestination destination = EponaDestination.parse(schedule.destination());
                if (rule.concerns(destination.name(), destination.isQueue())
                        && !(ShardSets.contains(rule.sources(), shard) && handover.canMove(schedule, rule))) {
                    throw JmsExceptionFactory.of(
                            ErrorCode.ILLEGAL_STATE,
                            "a schedule cannot move, delete it and create it again afterwards: name=" + schedule.name()
                                    + " shard=" + shard);
                }
            }
        }
    }

    private ShardMap finishMove(ShardMap start, ShardTask task) throws JMSException {
        ShardMap map = start;
        // Until the move is assigned, no target has a message of it, so its phases can be undone.
        while (map.moving() != null
                && map.moving().phase() != MovePhase.ASSIGNED
                && task instanceof ShardTask.Cancel cancel
                && cancel.undoes(map.moving())) {
            map = map.with(map.moving().retreat());
            publish(map);
        }
        for (ShardRule rule = map.moving(); rule != null; rule = map.moving()) {
            options.progress()
                    .accept("moving " + rule.destinations() + " to shards " + ShardSets.list(rule.finalShards()) + ": "
                            + rule.phase().name().toLowerCase(Locale.ROOT));
            if (rule.phase() == MovePhase.FENCED) {
                long startNs = lock.nowNs();
                await(
                        "connections may still be sending",
                        () -> lock.nowNs() - startNs > SENDER_PAUSE_NS ? List.of() : changeBlockers.behind());
                copySubscriptions(map);
                handover.announce(rule);
            } else {
                handOver(map);
            }
            map = map.with(rule.advance());
            publish(map);
        }
        for (AdminSession shard : shards.all()) {
            for (MoveBlocker blocker : handover.settle(map, shard)) {
                options.progress().accept("warning: shard " + shard.shard() + " has postponed schedules: " + blocker);
            }
        }
        return map;
    }

    /**
     * Copies new subscriptions from the sources to the targets. Until the senders are paused, a client that cannot
     * route may create one on a source alone, and it would miss the messages that the targets accept.
     */
    private void copySubscriptions(ShardMap map) throws JMSException {
        ShardRule rule = map.moving();
        for (int source : ShardSets.list(rule.isForQueues() ? 0 : rule.sources())) {
            awaitHandover(
                    map,
                    "shard " + source + " has new subscriptions",
                    new MissingDefinitionCopier(shards, rule, shards.on(source), lock::nowNs)::copySubscriptions);
        }
    }

    /**
     * Hands over what the move's phase requires. Duplicate ids go first, before senders reach the targets. Schedules
     * follow, because they must stop sending before their source's backlog is taken, and before any backlog can fill a
     * target's disk with held messages.
     */
    private void handOver(ShardMap map) throws JMSException {
        boolean isClosed = map.moving().phase() == MovePhase.CLOSED;
        List<Integer> sources = ShardSets.list(map.moving().sources());
        holds.survey(map);
        for (int number : sources) {
            AdminSession source = shards.on(number);
            if (isClosed) {
                copyDuplicateIds(map, source);
            } else if (options.isForced()) {
                handover.step(map, source, HandoverScope.SCHEDULES, 0)
                        .forEach(blocker -> options.progress().accept(blocker.text()));
            } else {
                awaitHandover(map, unfinished(source), () -> handOverSchedules(map, source));
            }
        }
        if (!isClosed && !options.isForced()) {
            for (int number : sources) {
                awaitDrained(map, shards.on(number));
            }
        }
    }

    /**
     * Like {@link #await}, for the phases in which applications wait too. An assigned move releases held keys
     * meanwhile, and an earlier phase is cancelled at a deadline.
     */
    private void awaitHandover(ShardMap map, String what, Blockers<MoveBlocker> blockers) throws JMSException {
        long startNs = lock.nowNs();
        await(what, () -> {
            List<MoveBlocker> found = blockers.find();
            if (found.isEmpty()) {
                return found;
            } else if (map.moving().phase() == MovePhase.ASSIGNED) {
                holds.survey(map);
                handover.updateDuplicateIds(map);
            } else if (lock.nowNs() - startNs >= BACK_OFF_NS && !found.get(0).isProgress()) {
                backOff(map, describe(what, found));
            }
            return found;
        });
    }

    /**
     * Cancels a move that is not assigned yet, which lets its senders go on, and throws. That also ends the drain or
     * the cancel to which the move belongs.
     */
    private void backOff(ShardMap map, String reason) throws JMSException {
        ShardTask cancel = ShardTask.Cancel.of(map.moving());
        ShardMap next = assign(map, cancel);
        publish(next);
        finishMove(next, cancel);
        throw JmsExceptionFactory.of(ErrorCode.ILLEGAL_STATE, "move has backed off, since senders wait: " + reason);
    }

    /**
     * Hands over schedules, and returns what blocks that. A full target does not block, because it may get room only
     * when the hold ends. The schedules are then postponed, and follow after the move.
     */
    private List<MoveBlocker> handOverSchedules(ShardMap map, AdminSession source) throws JMSException {
        List<MoveBlocker> found = handover.step(map, source, HandoverScope.SCHEDULES, 0);
        return !found.isEmpty() && ShardHandover.isFull(shards.on(map.moving().home())) ? List.of() : found;
    }

    /**
     * The progress text for a handover. It does not say what is being handed over, since a step may be slow or carry
     * another client's transfer even if the source has nothing of the requested kind.
     */
    private static String unfinished(AdminSession source) {
        return "shard " + source.shard() + " has not finished its handover";
    }

    /**
     * Copies a source's duplicate ids to the targets. A target without them would accept a resend, so only a forced
     * move goes on if that is blocked.
     */
    private void copyDuplicateIds(ShardMap map, AdminSession source) throws JMSException {
        MissingDefinitionCopier definitions = new MissingDefinitionCopier(shards, map.moving(), source, lock::nowNs);
        awaitHandover(map, unfinished(source), () -> {
            List<MoveBlocker> found = handover.step(map, source, HandoverScope.DUPLICATE_IDS, 0);
            if (options.isForced() && !found.isEmpty() && !found.get(0).isProgress()) {
                options.progress().accept("warning: shard " + source.shard() + " has not handed over " + found.get(0));
                return List.of();
            }
            return definitions.repair(found);
        });
    }

    /**
     * Hands over a source's backlog, and waits until none is left. It first waits for open transactions and catch-ups,
     * because their messages may get numbers after the move was closed, and the backlog's last number is unknown until
     * then.
     */
    private void awaitDrained(ShardMap map, AdminSession source) throws JMSException {
        String what = "shard " + source.shard() + " has earlier messages";
        String closedAt = Long.toString(ShardState.read(source).lastMessage());
        awaitHandover(
                map,
                what,
                () -> ShardState.backlog(source, closedAt).stream()
                        .filter(each -> each.kind() == Kind.OPEN_TRANSACTION || each.kind() == Kind.CATCHING_UP)
                        .toList());
        copyDuplicateIds(map, source);
        long committedAt = ShardState.read(source).lastMessage();
        MissingDefinitionCopier definitions = new MissingDefinitionCopier(shards, map.moving(), source, lock::nowNs);
        awaitHandover(
                map,
                what,
                () -> definitions.repair(handover.step(map, source, HandoverScope.MOVING_KEYS, committedAt)));
    }

    /**
     * Hands over all that a shard without slots still has, waits for the rest to end, and returns the map without it.
     */
    ShardMap remove(ShardMap map, int number) throws JMSException {
        AdminSession shard = shards.on(number);
        await("shard " + shard.shard() + " is not empty", () -> {
            List<MoveBlocker> found = new ArrayList<>(handover.step(map, shard, HandoverScope.SCHEDULES, 0));
            found.addAll(handover.step(map, shard, HandoverScope.ALL, 0));
            return found.isEmpty() ? ShardState.backlog(shard, "") : found;
        });
        ShardMap next = map.withoutShard(number);
        publish(next);
        // It then sends the clients that still name it to the others.
        setDirectly(number, map.addresses().get(number), next);
        return next;
    }

    /** Like {@link #await}, but goes on after the time that a link needs to reconnect. */
    <T> void awaitBriefly(String what, Blockers<T> blockers) throws JMSException {
        long startNs = lock.nowNs();
        await(what, () -> lock.nowNs() - startNs > SENDER_PAUSE_NS ? List.of() : blockers.find());
    }

    /** Polls until nothing blocks, and reports what does. */
    <T> void await(String what, Blockers<T> blockers) throws JMSException {
        long startNs = lock.nowNs();
        long reportedNs = startNs;
        long pollMs = 1;
        for (List<T> found = blockers.find(); !found.isEmpty(); found = blockers.find()) {
            String text = describe(what, found);
            if (Thread.currentThread().isInterrupted()) {
                throw JmsExceptionFactory.of(ErrorCode.INTERRUPTED, "interrupted while " + text);
            } else if (accepted != null && shards.map().version() > accepted.version()) {
                throw JmsExceptionFactory.of(
                        ErrorCode.WRONG_SHARD, "a shard has a newer map than shard 0, and " + text);
            } else if (!options.timeout().isZero()
                    && lock.nowNs() - startNs >= options.timeout().toNanos()) {
                throw new WaitTimeoutException(text);
            } else if (lock.nowNs() - reportedNs >= REPORT_NS) {
                reportedNs = lock.nowNs();
                onWait.accept("waiting, " + text);
            }
            pause(pollMs);
            pollMs = Math.min(MAX_POLL_MS, 2 * pollMs);
        }
    }

    private static String describe(String what, List<?> blockers) {
        String rest = blockers.size() > REPORTED_BLOCKERS ? "; and more" : "";
        return blockers.stream()
                .limit(REPORTED_BLOCKERS)
                .map(Object::toString)
                .collect(Collectors.joining("; ", what + ": ", rest));
    }

    ChangeBlockers blockers() {
        return changeBlockers;
    }

    long nowNs() {
        return lock.nowNs();
    }

    private void pause(long ms) throws JMSException {
        lock.lock();
        try {
            lock.pollArrival(() -> !link.isAlive(), ms);
            link.checkAlive();
        } finally {
            lock.unlock();
        }
    }
}
