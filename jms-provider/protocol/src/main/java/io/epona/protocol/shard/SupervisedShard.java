package io.epona.protocol.shard;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The state that a broker shares with its supervisor, which runs in the same process on another thread. Thread-safe; no
 * method blocks.
 */
public final class SupervisedShard {
    /** The connection name of supervisors, by which brokers count them apart from applications. */
    public static final String CONNECTION_NAME = "epona-shard-supervisor";

    private static final int MAX_CHECKS = 2 * ShardMap.MAX_SHARDS;

    /** The latest checks, oldest first. Guarded by the monitor. */
    private final Map<Check, SupervisorState> checks = new LinkedHashMap<>();

    private volatile int shard;
    private volatile ShardMap map;
    private volatile Supplier<SupervisorState> state = () -> SupervisorState.ABSENT;
    private volatile Runnable listener = () -> {};
    private volatile boolean isRestored;
    private volatile boolean isStopped;
    private volatile boolean hasMovedMessages;
    private volatile boolean hasSite;
    private volatile long forcedMs;
    private volatile ShardPromotion promotion = ShardPromotion.NONE;
    private volatile List<String> absentGateways = List.of();

    /**
     * A request that the supervisor log in at an address.
     *
     * @param id tells it from earlier requests for that address
     */
    public record Check(long id, String address) {}

    /** The broker's durable map; null if it is not a shard. */
    public ShardMap map() {
        return map;
    }

    /** The broker's number. Read {@link #map} first. */
    public int shard() {
        return shard;
    }

    /** Called by the broker when a map has become durable. */
    public void setMap(int ownShard, ShardMap durable) {
        shard = ownShard;
        map = durable;
        listener.run();
    }

    /** Whether the shard was restored alone, and has yet to be reconciled with the others. */
    public boolean isRestored() {
        return isRestored;
    }

    /** Sets {@link #isRestored}. Called by the broker. */
    public void setRestored(boolean isNowRestored) {
        isRestored = isNowRestored;
    }

    /** The gateway protocols for which the broker has no port. */
    public List<String> absentGateways() {
        return absentGateways;
    }

    /** Sets {@link #absentGateways}. Called by the broker before it serves. */
    public void setAbsentGateways(List<String> protocols) {
        absentGateways = List.copyOf(protocols);
    }

    /**
     * Whether the broker has locked a transfer of messages for a queue on another shard, which must be carried there.
     */
    public boolean hasMovedMessages() {
        return hasMovedMessages;
    }

    /** Sets {@link #hasMovedMessages}. Called by the broker. */
    public void setHasMovedMessages(boolean hasTransfer) {
        hasMovedMessages = hasTransfer;
    }

    /** Makes the supervisor take its next step at once. */
    public void wake() {
        listener.run();
    }

    /** Whether the broker has a second site, whose standbys need {@linkplain ShardCut cuts}. */
    public boolean hasSite() {
        return hasSite;
    }

    /** The time of the last forced promotion of the broker's site; 0 if there was none. */
    public long forcedMs() {
        return forcedMs;
    }

    /** The last promotion of shards in which this site took part. */
    public ShardPromotion promotion() {
        return promotion;
    }

    /** Called by a broker with a second site before it serves. */
    public void onSiteServing(long lastForcedMs, ShardPromotion lastPromotion) {
        forcedMs = lastForcedMs;
        promotion = lastPromotion;
        hasSite = true;
    }

    /** Whether the broker has stopped, or lost the leadership. */
    public boolean isStopped() {
        return isStopped;
    }

    /** Called by the broker when it stops. */
    public void stop() {
        isStopped = true;
        listener.run();
    }

    /**
     * Sets the callback for a new map, a new check, and the stop. It runs on the broker's threads, and must not block.
     */
    public void onChange(Runnable callback) {
        listener = callback;
    }

    /** Sets the source of {@link #state}, which must not block. */
    public void reportState(Supplier<SupervisorState> source) {
        state = source;
    }

    /** The state of the supervisor. */
    public SupervisorState state() {
        return state.get();
    }

    /**
     * Requests a check, unless it is known. Returns its result, which is {@link SupervisorState#CONNECTING} until it
     * has ended.
     */
    public synchronized SupervisorState request(Check check) {
        if (state().equals(SupervisorState.ABSENT)) {
            return SupervisorState.ABSENT;
        } else if (checks.putIfAbsent(check, SupervisorState.CONNECTING) == null) {
            if (checks.size() > MAX_CHECKS) {
                checks.remove(checks.keySet().iterator().next());
            }
            listener.run();
        }
        return checks.get(check);
    }

    /** The checks that have no result yet. */
    public synchronized List<Check> pendingChecks() {
        return checks.keySet().stream()
                .filter(check -> checks.get(check).equals(SupervisorState.CONNECTING))
                .toList();
    }

    /** Sets the result of a check. */
    public synchronized void complete(Check check, SupervisorState result) {
        checks.replace(check, result);
    }
}
