package io.epona.broker.site;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.settings.SiteSettings;
import io.epona.broker.storage.site.SiteRole;
import io.epona.broker.users.Users;
import io.epona.journal.JournalOpenException;
import io.epona.logging.FileErrors;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * This process's part of a site. It outlives the brokers and agents that run in it, and is what the link to the other
 * site and the operator's commands call. Thread-safe.
 */
public final class LocalSite implements AutoCloseable {
    /**
     * How long a stopping follower stays in its cluster. The leader usually needs that long to commit a last mark,
     * after either stopping its core or hearing of the follower's stop.
     */
    private static final long LINGER_MS = 1_000;

    /**
     * How long a stopping follower of a shard stays. A shard's leader may have to both hear of the stop and stop its
     * core.
     */
    private static final long SHARD_LINGER_MS = 2 * LINGER_MS;

    private final SiteSettings settings;
    private final long scrubRate;
    private final SiteDirectory directory;
    private final Supplier<Optional<String>> portProbe;

    /** Runs the current agent; null before the first agent, and between two. */
    private volatile SiteAgentRunner runner;

    /**
     * Replays the outcome of the last attempt to reach the other site to a new agent, so that a new leader need not
     * wait for an attempt of its own.
     */
    private volatile Consumer<SiteAgent> lastAttempt = _ -> {};

    private volatile SiteConfiguration configuration;
    private volatile Supplier<String> fileCheck = () -> "";

    /** The users that the configuration has the hashes of; null at first. */
    private Users hashedUsers;

    /** Whether the last attempt to reach the other site has found a standby. */
    private volatile boolean hasStandby;

    private volatile boolean isShard;
    private volatile Supplier<NodeStop> notice = () -> NodeStop.NONE;
    private volatile boolean isLingering;
    private boolean isClosed;

    /** @param settingHashes see {@link SiteConfiguration#settings} */
    public LocalSite(
            SiteSettings settings,
            Map<String, Integer> settingHashes,
            long scrubRate,
            Path dataDirectory,
            Supplier<Optional<String>> portProbe) {
        this.configuration = new SiteConfiguration(Map.of(), settingHashes);
        this.scrubRate = scrubRate;
        this.settings = settings;
        this.directory = new SiteDirectory(dataDirectory);
        this.portProbe = portProbe;
    }

    /** Sets the check of the files that this node reloads. It may block, and returns an error or an empty string. */
    public void setFileCheck(Supplier<String> check) {
        fileCheck = check;
    }

    /**
     * Checks this node's client ports and reloaded files, and returns the first problem, which a standby also puts into
     * its status. The result is empty if no agent responds, as in {@link #call}.
     */
    public Optional<SiteProblem> checkHost() {
        String error = fileCheck.get();
        SiteProblem files = error.isEmpty() ? SiteProblem.NONE : SiteProblem.Kind.INVALID_FILE.with(error);
        return query(agent -> {
            // In these phases the agent runs on the thread that would open the ports, so the probe cannot collide.
            boolean isBeforeListening =
                    agent.phase() == SitePhase.PASSIVE || agent.phase().isUndecided();
            Optional<String> port = isBeforeListening ? portProbe.get() : Optional.empty();
            SiteProblem problem = port.map(SiteProblem.Kind.CANNOT_LISTEN::with).orElse(files);
            agent.diagnosis().setHostProblem(problem);
            return problem;
        });
    }

    /** The settings for an agent. A journal that was emptied for a bootstrap must not start a deployment. */
    public SiteSettings settings(boolean isJournalEmpty) throws JournalOpenException {
        try {
            return isJournalEmpty && directory.wasEmptiedForBootstrap()
                    ? new SiteSettings(true, settings.maxLagBytes(), settings.historyMs())
                    : settings;
        } catch (IOException e) {
            throw new JournalOpenException(FileErrors.describe(e), e);
        }
    }

    /** Directs calls to a new agent. Called by the journal's owner. */
    public synchronized SiteAgentRunner attach(SiteAgent agent) {
        agent.setConfiguration(configuration);
        agent.scrub().setRate(scrubRate);
        lastAttempt.accept(agent);
        runner = new SiteAgentRunner(agent);
        if (isClosed) {
            runner.abort();
        }
        return runner;
    }

    /**
     * Prepares the data directory for the next agent, once the journal is closed.
     *
     * @return whether the last agent has asked for a restart
     */
    public synchronized boolean detach(long nowMs) throws IOException {
        SitePhase last = runner == null ? SitePhase.STARTING : runner.phase();
        runner = null;
        if (last == SitePhase.RESEED) {
            directory.setJournalAside(nowMs);
        } else if (last == SitePhase.DISCARD) {
            directory.discardJournal();
        }
        return last.isFinal() && !isClosed;
    }

    /**
     * Calls the agent on its thread, and waits for the result.
     *
     * @return empty if there is no agent, as on a cluster's follower and during recovery, or it has not responded
     *     within 10 s
     */
    public <T> Optional<T> call(SiteAgentRunner.Call<T> call) throws RequestRejectedException {
        SiteAgentRunner current = runner;
        return current == null ? Optional.empty() : current.call(call);
    }

    /** Like {@link #call}, for a call that cannot be rejected. */
    public <T> Optional<T> query(Function<SiteAgent, T> query) {
        try {
            return call(query::apply);
        } catch (RequestRejectedException e) {
            throw new IllegalStateException("query was rejected", e);
        }
    }

    /** Whether the journal is open, and an agent runs on it. Never blocks. */
    public boolean hasAgent() {
        return runner != null;
    }

    /** The agent's status after its last call, or {@link SiteStatus#UNKNOWN} if there is no agent. Never blocks. */
    public SiteStatus lastStatus() {
        SiteAgentRunner current = runner;
        return current == null ? SiteStatus.UNKNOWN : current.lastStatus();
    }

    /** Whether an agent that runs without a core has made no progress for this long. Never blocks. */
    public boolean isStalled(long durationMs) {
        SiteAgentRunner current = runner;
        return current != null && current.isStalled(durationMs);
    }

    /** Gives the agent the users that are in force, and renews {@link #lastStatus}. One thread at a time. */
    public void refresh(Users users) {
        if (users != hashedUsers) {
            hashedUsers = users;
            configuration = new SiteConfiguration(users.siteHashes(), configuration.settings());
        }
        run(agent -> agent.setConfiguration(configuration));
        checkHostOfStandby();
    }

    /** Renews the part of a standby's status that {@link #checkHost} finds. */
    public void checkHostOfStandby() {
        if (lastStatus().role() == SiteRole.STANDBY) {
            checkHost();
        }
    }

    /**
     * Returns for how many milliseconds a node that is being stopped should stay in its cluster, because the leader
     * needs its followers to commit the mark that ends its log. Meanwhile the node announces its stop, and runs no
     * agent if it is elected.
     */
    public synchronized long beginLinger(Supplier<NodeStop> stop) {
        notice = stop;
        isLingering = hasStandby && runner == null;
        isClosed |= isLingering;
        long lingerMs = isShard ? SHARD_LINGER_MS : LINGER_MS;
        return isLingering ? lingerMs : 0;
    }

    public boolean isLingering() {
        return isLingering;
    }

    /** See {@link SiteAgent#nextRequest}. */
    public SiteRequest nextRequest() {
        return query(SiteAgent::nextRequest)
                .orElseGet(() -> isLingering ? SiteRequest.of(notice.get()) : SiteRequest.STATUS);
    }

    /** See {@link SiteAgent#onResponse}. Blocks while the disk is behind. */
    public void onResponse(SiteResponse response) {
        SiteResponse withoutRecords = new SiteResponse(response.status(), Optional.empty(), SiteProblem.NONE);
        lastAttempt = agent -> agent.onResponse(withoutRecords);
        hasStandby = response.status().role() == SiteRole.STANDBY;
        isShard = response.status().shard().exists();
        run(agent -> agent.onResponse(response));
    }

    /** See {@link SiteAgent#onUnreachable}. */
    public void onUnreachable(LinkFailure failure) {
        hasStandby = false;
        lastAttempt = agent -> agent.onUnreachable(failure);
        run(lastAttempt);
    }

    /** Like {@link #query}, without a result. */
    public void run(Consumer<SiteAgent> task) {
        query(agent -> {
            task.accept(agent);
            return agent.phase();
        });
    }

    /** Stops the agent, which ends the wait of a broker that is not the primary. */
    @Override
    public synchronized void close() {
        isClosed = true;
        if (runner != null) {
            runner.abort();
        }
    }
}
