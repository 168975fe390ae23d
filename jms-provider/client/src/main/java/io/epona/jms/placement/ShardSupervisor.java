package io.epona.jms.placement;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.link.ResumableConnection;
import io.epona.jms.request.ShardFanOut;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.reason.MoveBlocker;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.shard.MovePhase;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardSets;
import io.epona.protocol.shard.SupervisedShard;
import io.epona.protocol.shard.SupervisorState;
import io.epona.protocol.shard.SupervisorState.Kind;
import jakarta.jms.JMSException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Does a shard's part of the deployment's work, on an ordinary connection to all shards. While that is open, it relays
 * the messages that settle cross-shard commits. The supervisor of shard 0 also finishes a move, drain or cancel whose
 * command has ended, and repairs definitions.
 *
 * <p>{@code epona run} has one while its broker serves. It has no thread of its own: one thread calls {@link #step} and
 * then {@link #close}.
 */
public final class ShardSupervisor implements AutoCloseable {
    private static final AsyncLogger LOG = AsyncLogger.of(ShardSupervisor.class);

    /**
     * The URI options of the supervisor's connection. Its timeouts are short, so that a shard that is down delays a
     * step only briefly, and its socket is not shared with the console.
     */
    private static final String OPTIONS = "connectionName=" + SupervisedShard.CONNECTION_NAME
            + "&connectionsPerSocket=1&heartbeatMs=2000&resumeTimeoutMs=10000";

    /**
     * The longest backoff between attempts to connect, in steps. The backoff matters because a broker logs each attempt
     * that it rejects.
     */
    private static final int MAX_SKIPPED_STEPS = 30;

    private static final int QUIET_STEPS = 5;

    /**
     * How long a move may pause its senders without progress before the supervisor takes over. This exceeds a live
     * command's own wait, so that the supervisor does not overtake it.
     */
    private static final long PAUSE_TAKEOVER_NS = TimeUnit.SECONDS.toNanos(6);

    /**
     * How long the supervisor waits before it takes over any other change. This exceeds the time that a live command
     * needs to give all shards a map.
     */
    private static final long TAKEOVER_NS = TimeUnit.MILLISECONDS.toNanos(900);

    /** A move reports about once a second why it waits. */
    private static final int WAITS_PER_LOG_LINE = 60;

    private final SupervisedShard local;
    private final boolean isConfigured;
    private final Connector connector;
    private final DefinitionRepairer repairer = new DefinitionRepairer();

    /** The connection to all shards; null while there is none. */
    private volatile ShardFanOut shards;
    /** The result of the last attempt to connect or to work. */
    private volatile SupervisorState outcome = SupervisorState.CONNECTING;

    private Kind loggedKind = Kind.CONNECTING;
    private int partialSteps;
    private long attemptedVersion;
    private int backoffSteps;
    private int waitCount;
    private int stepsToSkip;
    private long seenVersion;
    private long seenNs;
    /** The version of the last map that all shards are known to have. */
    private long publishedVersion;

    private long settledVersion;

    /** Connects with the shard's credentials and TLS settings. */
    public interface Connector {
        /**
         * Blocks until it has logged in.
         *
         * @param uri has options already
         */
        ShardFanOut connect(String uri) throws JMSException;
    }

    /**
     * Creates the supervisor of a broker, which need not be a shard yet.
     *
     * @param local from {@code EponaBroker.supervisedShard()}
     * @param isConfigured whether the operator has given it settings; {@link ShardChanges#add} then fails if they are
     *     wrong
     */
    public ShardSupervisor(SupervisedShard local, boolean isConfigured, Connector connector) {
        this.local = local;
        this.isConfigured = isConfigured;
        this.connector = connector;
        local.reportState(this::state);
    }

    /**
     * Connects if necessary, and does the work that is due. Call it about once a second. It blocks, for as long as a
     * move takes, or until the thread is interrupted. A failure shows in the shard's state, and a later step tries
     * again.
     */
    public void step() {
        runChecks();
        ShardMap map = local.map();
        if (map == null || !map.addresses().containsKey(local.shard())) {
            close();
            return;
        }
        if (shards != null && shards.connection().hasFailed()) {
            outcome = SupervisorState.CONNECTING;
            close();
        }
        if (shards == null && (--stepsToSkip < 0 || map.version() != attemptedVersion)) {
            connect(map);
        }
        if (shards != null) {
            work();
        }
        logState();
    }

    /** Creates the part of the supervisor that serves standby sites, for another thread. */
    public ShardCutter newCutter() {
        return new ShardCutter(local, address -> logIn(address, "&shardRouting=0"));
    }

    private void connect(ShardMap map) {
        attemptedVersion = map.version();
        try {
            ShardFanOut connected = logIn(map.addresses().get(local.shard()), "");
            ShardMap found = connected.connection().map();
            if (found == null || found.id() != map.id()) {
                connected.close();
                throw JmsExceptionFactory.of(
                        ErrorCode.WRONG_SHARD,
                        "another broker is at this shard's address: " + map.describe(ShardSets.of(local.shard())));
            }
            requireOwnSite(connected);
            shards = connected;
            outcome = SupervisorState.CONNECTED;
            backoffSteps = 0;
        } catch (JMSException e) {
            outcome = connectFailure(e);
            stepsToSkip = backoffSteps;
            backoffSteps = Math.min(MAX_SKIPPED_STEPS, 2 * backoffSteps + 1);
        }
    }

    /**
     * Closes the connection and throws if it has reached the other site. A shard's address lists both sites, and this
     * broker's map and decisions must not reach the other one.
     */
    private void requireOwnSite(ShardFanOut connected) throws JMSException {
        ResumableConnection link = connected.connection().entryLink();
        if (local.hasSite() && link.forcedMs() != local.forcedMs()) {
            // The next attempt then passes over the replaced primaries.
            link.onShardsPromoted(local.promotion());
            connected.close();
            throw JmsExceptionFactory.of(
                    ErrorCode.SITE_SUPERSEDED,
                    "both sites serve this shard after a forced promotion, stop the old one: shard=" + local.shard());
        }
    }

    private ShardFanOut logIn(String address, String moreOptions) throws JMSException {
        ShardFanOut connected = connector.connect(address + "?" + OPTIONS + moreOptions);
        try {
            // Only an administrator of the broker may read this report.
            connected.entry().session().administration().firstRow(ReportType.USERS, "");
            return connected;
        } catch (JMSException e) {
            connected.close();
            throw e;
        }
    }

    private SupervisorState connectFailure(JMSException cause) {
        return new SupervisorState(isConfigured ? Kind.FAILED : Kind.UNCONFIGURED, cause.getMessage());
    }

    private void runChecks() {
        for (SupervisedShard.Check check : local.pendingChecks()) {
            try {
                logIn(check.address(), "&shardRouting=0").close();
                local.complete(check, SupervisorState.CONNECTED);
            } catch (JMSException e) {
                local.complete(check, connectFailure(e));
            }
        }
    }

    private void work() {
        try {
            converge();
            try {
                if (local.shard() == 0 && unreachable(shards).isEmpty() && isAbandoned(local.map())) {
                    finishChange();
                }
                settleHandover(local.map());
            } finally {
                repairDefinitions();
            }
            outcome = SupervisorState.CONNECTED;
        } catch (JMSException e) {
            outcome = new SupervisorState(Kind.FAILED, e.getMessage());
        }
    }

    /**
     * Reconciles this shard if it was restored, or carries its open transfer to a queue on another shard. Runs in each
     * step, and about once a second while a move waits. Some shards may be unreachable.
     */
    private void converge() throws JMSException {
        if (local.isRestored()) {
            new ShardReconciler(shards.connection(), false, line -> LOG.info("{}", line)).run();
        } else if (local.hasMovedMessages() && unreachable(shards).isEmpty()) {
            // The command that moves them may have died, or its user may not carry them.
            ShardHandover.carryOpenTransfer(shards, shards.on(local.shard()));
        }
    }

    /**
     * On shard 0, repairs differing definitions if all shards are reachable. This also runs while a drain waits or
     * fails, which may last long with no move in progress.
     */
    private void repairDefinitions() throws JMSException {
        if (local.shard() == 0 && unreachable(shards).isEmpty()) {
            repairer.step(shards, shards.link().lock().nowNs());
        }
    }

    /** Whether the command that has made this map should have gone on by now. */
    private boolean isAbandoned(ShardMap map) {
        long nowNs = shards.link().lock().nowNs();
        if (map.version() != seenVersion) {
            seenVersion = map.version();
            seenNs = nowNs;
        }
        boolean pausesSenders = map.moving() != null && map.moving().phase() != MovePhase.ASSIGNED;
        return map.version() != publishedVersion && nowNs - seenNs >= (pausesSenders ? PAUSE_TAKEOVER_NS : TAKEOVER_NS);
    }

    /**
     * Finishes this shard's open transfer, and hands over misplaced schedules. A command that dies during a forced move
     * or a drain may leave either behind.
     */
    private void settleHandover(ShardMap map) throws JMSException {
        boolean mayHaveTransfer =
                map.version() != settledVersion || !ShardSets.contains(map.shardsWithSlots(), local.shard());
        if (mayHaveTransfer
                && map.moving() == null
                && ShardSets.contains(map.shards(), local.shard())
                && unreachable(shards).isEmpty()) {
            List<MoveBlocker> left = new ShardHandover(shards, shards.link().lock()::nowNs, this::onProgress)
                    .settle(map, shards.on(local.shard()));
            if (left.isEmpty()) {
                settledVersion = map.version();
            }
        }
    }

    private void finishChange() throws JMSException {
        ChangeOptions options = ChangeOptions.reportingTo(this::onProgress);
        ShardMapEditor editor = new ShardMapEditor(shards, options, this::onWait);
        publishedVersion = new ShardTaskRunner(editor, options.progress())
                .finish(local.map())
                .version();
    }

    private void onProgress(String line) {
        waitCount = 0;
        LOG.info("supervisor is {}", line);
    }

    private void onWait(String line) {
        if (++waitCount % WAITS_PER_LOG_LINE == 0) {
            LOG.info("supervisor is {}", line);
        }
        runChecks();
        try {
            converge();
            repairDefinitions();
            outcome = SupervisorState.CONNECTED;
        } catch (JMSException e) {
            outcome = new SupervisorState(Kind.FAILED, e.getMessage());
        }
        logState();
    }

    /** The supervisor's current state, including the shards that it cannot reach. Any thread. */
    private SupervisorState state() {
        ShardFanOut current = shards;
        List<Integer> missing = current == null ? List.of() : unreachable(current);
        return missing.isEmpty()
                ? outcome
                : new SupervisorState(Kind.PARTIAL, "cannot reach or log in to shards " + missing);
    }

    private static List<Integer> unreachable(ShardFanOut shards) {
        return shards.connection().map().addresses().keySet().stream()
                .filter(shard -> !shards.connection().isConnected(shard))
                .toList();
    }

    private void logState() {
        SupervisorState state = state();
        // A shard that is being added, or is electing a leader, is unreachable for a moment.
        partialSteps = state.kind() == Kind.PARTIAL ? partialSteps + 1 : 0;
        if (state.kind() == loggedKind
                || state.kind() == Kind.PARTIAL && partialSteps < QUIET_STEPS
                || Thread.currentThread().isInterrupted()) {
            return;
        }
        loggedKind = state.kind();
        if (state.isConnected()) {
            LOG.info("supervisor is connected to all shards: shard={}", local.shard());
        } else {
            LOG.warn(
                    "supervisor does not work for all shards, so commits may need a client to settle and moves a command to end:"
                            + " shard={} state={}",
                    local.shard(),
                    state);
        }
    }

    /** Closes the connection. Blocks for up to two seconds for each frozen shard. */
    @Override
    public void close() {
        ShardFanOut open = shards;
        if (open != null) {
            outcome = SupervisorState.CONNECTING;
            shards = null;
            open.close();
        }
    }
}
