package io.epona.jms.placement;

import io.epona.jms.link.BackupRequests;
import io.epona.jms.request.ShardFanOut;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.shard.CutProgress;
import io.epona.protocol.shard.ShardCut;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.SupervisedShard;
import io.epona.protocol.wire.CutStep;
import jakarta.jms.JMSException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * On shard 0 of a deployment with standby sites: takes a cut of all shards, and releases it once all standbys have
 * stored it. They apply the log only that far, so a forced promotion tears no transaction.
 *
 * <p>It has a connection of its own to each shard, which does not route. One thread calls {@link #step} and then
 * {@link #close}; not the supervisor's, which a move blocks.
 */
public final class ShardCutter implements AutoCloseable {
    private static final AsyncLogger LOG = AsyncLogger.of(ShardCutter.class);
    private static final long INTERVAL_MS = 500;
    private static final long POLL_MS = 50;
    private static final long MAX_BACKOFF_MS = 5_000;

    /**
     * The number of consecutive failures at which the first warning is logged. A single failure is usually a failover,
     * or a cut that has expired.
     */
    private static final int LOGGED_FAILURE = 3;

    /** The number of failures between two warnings, which is about a minute's worth. */
    private static final int LOG_INTERVAL = 12;

    private final SupervisedShard local;
    private final ShardSupervisor.Connector connector;

    /** The connection to each shard, by address. */
    private final Map<String, ShardFanOut> connections = new LinkedHashMap<>();

    /**
     * The shards' responses to the last step of the cut that awaits its release, by address; empty if there is no such
     * cut.
     */
    private Map<String, CutProgress> ended = Map.of();

    private ShardCut cut = ShardCut.NONE;
    private long token;
    private long failureCount;

    ShardCutter(SupervisedShard local, ShardSupervisor.Connector connector) {
        this.local = local;
        this.connector = connector;
    }

    /**
     * Does the work that is due. Blocks while a shard does not respond, or until the thread is interrupted.
     *
     * @return the milliseconds until the next step
     */
    public long step() {
        ShardMap map = local.map();
        if (!local.hasSite()
                || map == null
                || local.shard() != 0
                || map.addresses().size() == 1) {
            close();
            return INTERVAL_MS;
        }
        try {
            connect(map.addresses().values());
            advance(sendToAll(CutStep.POLL, ShardCut.NONE));
            failureCount = 0;
            return ended.isEmpty() ? INTERVAL_MS : POLL_MS;
        } catch (JMSException e) {
            if (++failureCount % LOG_INTERVAL == LOGGED_FAILURE && !local.isStopped()) {
                LOG.warn(
                        "supervisor cannot take cuts, so the standbys of all shards fall behind: cause={}",
                        e.getMessage());
            }
            return Math.min(MAX_BACKOFF_MS, failureCount * INTERVAL_MS);
        }
    }

    private void connect(Collection<String> addresses) throws JMSException {
        for (String address : List.copyOf(connections.keySet())) {
            if (!addresses.contains(address)
                    || !connections.get(address).connection().isConnected()) {
                ended = Map.of();
                connections.remove(address).close();
            }
        }
        for (String address : addresses) {
            if (!connections.containsKey(address)) {
                ended = Map.of();
                connections.put(address, connector.connect(address));
            }
        }
    }

    /**
     * Takes a new cut if one is needed, or releases the last once all standbys have stored it. Every shard has just
     * responded to a poll, so no cut begins while one is down.
     */
    private void advance(Map<String, CutProgress> polled) throws JMSException {
        if (!polled.values().stream().allMatch(CutProgress::isReady) || !isSameIncarnation(ended, polled)) {
            ended = Map.of();
        } else if (ended.isEmpty()) {
            if (polled.values().stream().anyMatch(CutProgress::isNeeded)) {
                take();
            }
        } else if (ended.keySet().stream()
                .allMatch(address -> polled.get(address).spooledSequence()
                        >= ended.get(address).lastSequence())) {
            ended = Map.of();
            sendToAll(CutStep.RELEASE, cut);
        }
    }

    private void take() throws JMSException {
        token = connections.values().iterator().next().connection().newId();
        sendToAll(CutStep.ARM, ShardCut.NONE);
        Map<String, CutProgress> begun = sendToAll(CutStep.BEGIN, ShardCut.NONE);
        cut = ShardCut.join(
                begun.values().stream().map(CutProgress::contribution).toList());
        Map<String, CutProgress> responses = sendToAll(CutStep.END, ShardCut.NONE);
        if (cut.isWhole() && isSameIncarnation(begun, responses)) {
            ended = responses;
        }
    }

    private static boolean isSameIncarnation(Map<String, CutProgress> earlier, Map<String, CutProgress> later) {
        return earlier.keySet().stream()
                .allMatch(address ->
                        earlier.get(address).incarnation() == later.get(address).incarnation());
    }

    private Map<String, CutProgress> sendToAll(CutStep step, ShardCut argument) throws JMSException {
        Map<String, CutProgress> responses = new LinkedHashMap<>();
        for (Map.Entry<String, ShardFanOut> shard : connections.entrySet()) {
            responses.put(shard.getKey(), shard.getValue().entry().call(BackupRequests.takeCut(step, token, argument)));
        }
        return responses;
    }

    /** Closes the connections. A later step opens them again. */
    @Override
    public void close() {
        connections.values().forEach(ShardFanOut::close);
        connections.clear();
    }
}
