package io.epona.jms.admin;

import io.epona.jms.placement.ChangeOptions;
import io.epona.jms.placement.DefinitionComparison;
import io.epona.jms.placement.Findings;
import io.epona.jms.placement.Placement;
import io.epona.jms.placement.ShardChanges;
import io.epona.jms.placement.ShardState;
import io.epona.jms.receive.BrowserSnapshot;
import io.epona.jms.request.AdminSession;
import io.epona.jms.request.ShardFanOut;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.shard.MovePhase;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardSets;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Consumer;

/**
 * Adds and drains the shards of a deployment, and places destinations on them. A change needs all shards and the
 * permission to administer the broker. It blocks until it is complete, and first finishes a move that was interrupted.
 * If it fails, nothing is lost, and repeating it continues where it stopped. Thread-safe, like {@link EponaAdmin}.
 */
public final class Shards {
    private final ShardFanOut shards;
    private final boolean allowsCutOff;

    /**
     * A definition on which the shards differ.
     *
     * @param missesMessages whether it is a durable subscription that a shard with slots of its topic lacks
     */
    public record DefinitionDifference(String description, boolean missesMessages) {}

    /**
     * The findings of the checks with which a change begins, one line each.
     *
     * @param refusals the consumers because of which the change would be refused; see {@link Shards#allowingCutOff}
     * @param warnings the problems despite which it would go on
     */
    public record CheckResult(List<String> refusals, List<String> warnings) {}

    Shards(ShardFanOut shards, boolean allowsCutOff) {
        this.shards = shards;
        this.allowsCutOff = allowsCutOff;
    }

    /**
     * Returns a view whose {@link #add}, {@link #move} and {@link #drain} may leave connected consumers that cannot
     * route without any shard that they can use. Otherwise such a change fails with code {@code EPONA-5003} before it
     * starts, even if it is forced.
     */
    public Shards allowingCutOff() {
        return new Shards(shards, true);
    }

    /** The URI of each shard, by number; empty for a broker without shards. Does not block. */
    public SortedMap<Integer, String> addresses() {
        return shards.map() == null
                ? Collections.emptySortedMap()
                : shards.map().addresses();
    }

    /** Whether this connection's link to a shard is established. Does not block. */
    public boolean isReachable(int shard) {
        return shards.isReachable(shard);
    }

    /** Like {@link EponaAdmin#forEachRow}, for one shard's own report. */
    public void forEachRow(int shard, String report, String about, Consumer<Map<String, Object>> consumer)
            throws JMSException {
        shards.on(shard).report(report, about, consumer);
    }

    /**
     * Lists the messages of a queue, one shard after the other. Unlike a {@link jakarta.jms.QueueBrowser}, it treats an
     * unreachable shard as other listings do: see {@link EponaAdmin#allowPartialResults}.
     *
     * @param selector a message selector; empty for all
     */
    public Enumeration<Message> browse(String queue, String selector) throws JMSException {
        ShardFanOut.Operation<BrowserSnapshot> snapshot =
                shard -> shard.session().browsing().snapshot(queue, selector);
        if (!shards.isSingle()) {
            try {
                return shards.browse(queue, shard -> {
                    // Fails on a shard that lacks the queue, where a browser would create it.
                    shard.rows(ReportType.BROWSABLE_QUEUE, queue);
                    return snapshot.run(shard);
                });
            } catch (JMSException e) {
                if (!ErrorCode.NO_SUCH_DESTINATION.label().equals(e.getErrorCode())) {
                    throw e;
                }
            }
        }
        // For a queue that exists nowhere, this is a first use, which creates it or says why it cannot.
        return shards.browse(queue, snapshot);
    }

    /** Reads the status of the reachable shards. Throws once the connection has failed, since its map is then stale. */
    public ShardStatus status() throws JMSException {
        shards.connection().checkNotFailed();
        ShardMap map = shards.map();
        List<ShardStatus.Shard> rows = new ArrayList<>();
        for (Map.Entry<Integer, String> each : (map == null ? Map.of(0, "") : map.addresses()).entrySet()) {
            ShardState state = isReachable(each.getKey()) ? ShardState.read(shards.on(each.getKey())) : null;
            rows.add(
                    state == null
                            ? new ShardStatus.Shard(each.getKey(), each.getValue(), false, 0, 0, 0)
                            : new ShardStatus.Shard(
                                    each.getKey(),
                                    each.getValue(),
                                    true,
                                    state.map() == null ? 0 : state.map().version(),
                                    state.messages(),
                                    state.inDoubt()));
        }
        if (map == null) {
            return new ShardStatus(0, rows, List.of(), List.of());
        }
        List<ShardStatus.Rule> rules = map.rules().stream()
                .map(rule -> new ShardStatus.Rule(
                        rule.destinations(),
                        ShardSets.list(rule.finalShards()),
                        rule.isUnordered(),
                        rule.phase() == MovePhase.NONE
                                ? ""
                                : rule.phase().name().toLowerCase(Locale.ROOT)))
                .toList();
        return new ShardStatus(
                map.version(), rows, rules, changes(MoveOptions.DEFAULT).blockers(map));
    }

    /**
     * Adds a broker or cluster without messages as a shard, and copies the definitions to it. It must have the users,
     * roles and permissions of shard 0, and has no slots until a {@link #move}. If there are no shards yet, the broker
     * that this connection's URI names becomes shard 0, under that address. It changes nothing if a shard's supervisor
     * has settings with which it cannot log in to the new one, or the other way round.
     *
     * @param address the URI under which all clients reach it, without options
     * @return its number; that of an existing shard if it has this address
     */
    public int add(String address, MoveOptions options) throws JMSException {
        return changes(options).add(address);
    }

    /**
     * Accepts that a shard has lost its data, and makes the new broker or cluster at its address that shard. This loses
     * the shard's messages, and its part of every unfinished transaction. It does not finish an interrupted move. To
     * replace shard 0, this connection must have reached another shard, and a broker must respond at every address. It
     * changes nothing, and names them, while transactions that the shard has coordinated for two or more others are in
     * doubt.
     */
    public void replace(int shard, MoveOptions options) throws JMSException {
        changes(options).replace(shard);
    }

    /**
     * Gives shards that keep their data new addresses, at which they are already running. Connected clients follow.
     * Every other shard must respond at its address in the map. It does not finish an interrupted move.
     *
     * @param addresses by shard, the URI under which all clients reach it, without options
     * @throws JMSException with code {@code EPONA-1019} if the broker at an address is not that shard; nothing has
     *     changed then
     */
    public void readdress(Map<Integer, String> addresses) throws JMSException {
        changes(MoveOptions.DEFAULT).readdress(addresses);
    }

    /**
     * Places destinations on one shard, or partitions them evenly over several. New messages go there at once, and
     * stored ones follow. The new shards deliver the keys that they gain once the old ones have none of their messages
     * left, which keeps each in order.
     *
     * @param destinations {@code queue://pattern} or {@code topic://pattern}; it must equal that of a rule, or overlap
     *     with none
     * @param isUnordered whether a session's messages without a group are spread over the shards, which gives up their
     *     order
     */
    public void move(String destinations, Collection<Integer> targets, boolean isUnordered, MoveOptions options)
            throws JMSException {
        changes(options).move(destinations, targets, isUnordered);
    }

    /**
     * Cancels the move in progress, so that its destinations are on the shards that had them. A move that is already
     * assigned is first finished and then reversed, which keeps each group in order. It also ends a {@link #drain}. If
     * this call fails, the supervisor of shard 0 goes on, and so does a second call.
     *
     * @return the rule of the move's destinations, with the shards that have them now; for a drain without a move in
     *     progress, one with empty destinations and the shard that stays
     * @throws jakarta.jms.IllegalStateException if neither a move nor a drain is in progress
     */
    public ShardStatus.Rule cancel(MoveOptions options) throws JMSException {
        Placement result = changes(options).cancel();
        return new ShardStatus.Rule(result.destinations(), result.shards(), result.isUnordered(), "");
    }

    /**
     * Finishes a change that was interrupted, if there is one. Before that, it gives each shard that was restored alone
     * the map and the definitions of the others; if forced, without those that are down, provided that one with the
     * current map responds.
     */
    public void resume(MoveOptions options) throws JMSException {
        changes(options).resume();
    }

    /**
     * Compares the durable subscriptions and the destinations' properties of the reachable shards.
     *
     * @return each one that a shard needs and lacks, or has in another form
     */
    public List<DefinitionDifference> definitionDifferences() throws JMSException {
        List<AdminSession> reachable = new ArrayList<>();
        for (int shard : addresses().keySet()) {
            if (isReachable(shard)) {
                reachable.add(shards.on(shard));
            }
        }
        if (reachable.size() < 2) {
            return List.of();
        }
        return DefinitionComparison.differences(shards.map(), reachable).stream()
                .map(found -> new DefinitionDifference(found.description(), found.missesMessages()))
                .toList();
    }

    /**
     * Moves a shard's slots to the other shards of each rule, or to shard 0, hands over its dead letters, and removes
     * it once it is empty. It can then be stopped. Not even a forced drain removes a shard that has messages. If this
     * call fails, the drain goes on, unless one of its moves was rejected, until it is {@linkplain #cancel cancelled}
     * or slots are moved to the shard.
     */
    public void drain(int shard, MoveOptions options) throws JMSException {
        changes(options).drain(shard);
    }

    /** Runs the checks of {@link #add}, and changes nothing. It throws if the broker cannot be added at all. */
    public CheckResult checkAdd(String address) throws JMSException {
        return resultOf(changes(MoveOptions.DEFAULT).checkAdd(address));
    }

    /** Runs the checks of {@link #move}, and changes nothing. It throws if the move is not possible at all. */
    public CheckResult checkMove(String destinations, Collection<Integer> targets, boolean isUnordered)
            throws JMSException {
        return resultOf(changes(MoveOptions.DEFAULT).checkMove(destinations, targets, isUnordered));
    }

    /** Runs the checks of {@link #drain}, and changes nothing. It throws if the drain is not possible at all. */
    public CheckResult checkDrain(int shard) throws JMSException {
        return resultOf(changes(MoveOptions.DEFAULT).checkDrain(shard));
    }

    private static CheckResult resultOf(Findings findings) {
        return new CheckResult(findings.refusals(), findings.warnings());
    }

    private ShardChanges changes(MoveOptions options) {
        return new ShardChanges(
                shards, new ChangeOptions(options.timeout(), options.isForced(), allowsCutOff, options.progress()));
    }
}
