package io.epona.broker.site;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.settings.SiteSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * This process's part of a site. It outlives the brokers and agents that run in it, and is what the link to the other site and the operator's commands call.
 * Thread-safe.
 */
public final class LocalSite implements AutoCloseable {
    private final SiteSettings settings;
    private final SiteDirectory directory;
    private final Supplier<Optional<String>> portProbe;

    /** Null before the first agent, and between two. */
    private volatile SiteAgentRunner runner;

    /** The last attempt to reach the other site, so that a new leader need not wait for one. */
    private volatile Consumer<SiteAgent> lastAttempt = agent -> {};

    private boolean isClosed;

    public LocalSite(SiteSettings settings, Path dataDirectory, Supplier<Optional<String>> portProbe) {
        this.settings = settings;
        this.directory = new SiteDirectory(dataDirectory);
        this.portProbe = portProbe;
    }

    /** Returns why a broker could not listen for clients now; empty if it could. */
    public Optional<String> probePorts() {
        return portProbe.get();
    }

    /** The settings for an agent. A journal that was emptied for a seed must not start a deployment. */
    public SiteSettings settings(boolean isJournalEmpty) {
        return isJournalEmpty && directory.wasEmptiedForSeed()
                ? new SiteSettings(true, settings.maxLagBytes(), settings.historyMs())
                : settings;
    }

    /** Directs calls to a new agent. Called by the journal's owner. */
    public synchronized SiteAgentRunner attach(SiteAgent agent) {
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
     * @return empty if there is no agent, as on a cluster's follower and during recovery, or it has not responded within 10 s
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

    /** See {@link SiteAgent#nextRequest}. */
    public SiteRequest nextRequest() {
        return query(SiteAgent::nextRequest).orElse(SiteRequest.STATUS);
    }

    /** See {@link SiteAgent#onResponse}. Blocks while the disk is behind. */
    public void onResponse(SiteResponse response) {
        SiteResponse withoutRecords = new SiteResponse(response.status(), Optional.empty(), SiteProblem.NONE);
        lastAttempt = agent -> agent.onResponse(withoutRecords);
        run(agent -> agent.onResponse(response));
    }

    /** See {@link SiteAgent#onUnreachable}. */
    public void onUnreachable(String reason) {
        lastAttempt = agent -> agent.onUnreachable(reason);
        run(lastAttempt);
    }

    private void run(Consumer<SiteAgent> task) {
        query(agent -> {
            task.accept(agent);
            return agent.phase();
        });
    }

    /** Ends the wait of a broker that does not serve. */
    @Override
    public synchronized void close() {
        isClosed = true;
        if (runner != null) {
            runner.abort();
        }
    }
}
