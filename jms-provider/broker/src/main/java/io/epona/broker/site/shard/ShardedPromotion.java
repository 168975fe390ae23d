package io.epona.broker.site.shard;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.site.ShardStep;
import io.epona.broker.site.ShutdownSeal;
import io.epona.broker.site.SiteStatus;
import io.epona.broker.storage.site.CutState;
import io.epona.broker.storage.site.SiteRole;
import io.epona.protocol.shard.ShardCut;
import io.epona.protocol.shard.ShardSets;
import java.io.IOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Forces the promotion of all shards' standbys at the last cut that any of them knows to be released, or at their
 * {@link ShutdownSeal}s. Every standby has stored that cut, and none has passed it.
 *
 * <p>The standbys are frozen first, which means that they stop following, so that a returning primary cannot advance
 * one. None is promoted before all are at the cut, so a repetition only has to promote those that are still frozen.
 * Single use; blocks.
 */
public final class ShardedPromotion {
    private static final String ALONE = "; --alone promotes them all the same, and may tear transactions";

    private final List<ShardPort> shards;
    private final ShardRounds rounds;

    public ShardedPromotion(List<? extends ShardPort> shards, ShardRounds rounds) {
        this.shards = List.copyOf(shards);
        this.rounds = rounds;
    }

    /**
     * Returns once the shards serve, with an outcome for each in the given order. One that was added after the cut
     * stays a standby.
     *
     * @param isAlone whether to promote each with all that it has, whatever the other shards have
     * @throws RequestRejectedException if it has changed nothing
     * @throws IOException if it must be repeated
     */
    public List<ShardOutcome> run(boolean isAlone) throws IOException, RequestRejectedException {
        Map<ShardPort, SiteStatus> named = rounds.survey(shards);
        List<ShardPort> standbys = ShardRounds.select(named, status -> status.role() != SiteRole.PRIMARY);
        boolean isRepetition = standbys.size() < shards.size();
        if (standbys.isEmpty()) {
            throw ShardRounds.rejection("site is already the primary");
        }
        // A primary that has returned is overruled only once another shard is promoted.
        rounds.run(
                standbys.stream()
                        .filter(shard -> !isRepetition || !isFrozen(named.get(shard)))
                        .toList(),
                ShardStep.CHECK_PROMOTION);
        if (!isAlone) {
            chooseCut(named, isRepetition);
        }
        try {
            rounds.run(standbys, ShardStep.FREEZE);
            named.putAll(
                    rounds.await(standbys, ShardStep.STATUS, "the standbys to freeze", ShardedPromotion::isFrozen));
            if (isAlone) {
                return promote(
                        standbys,
                        named,
                        ShardRounds.alone(standbys.stream().map(named::get).toList()));
            }
            ShardCut cut = chooseCut(named, isRepetition);
            List<ShardPort> added = ShardRounds.select(named, status -> sequenceOf(cut, status) == 0);
            rounds.run(added, ShardStep.CANCEL);
            return promote(
                    standbys.stream().filter(shard -> !added.contains(shard)).toList(), named, cut);
        } catch (IOException | RequestRejectedException e) {
            throw new IOException("forced promotion is unfinished, repeat it: " + e.getMessage(), e);
        }
    }

    /** Tells the operator if a promotion has discarded records, given the statuses of the standbys just before it. */
    public static Optional<String> describeLoss(Collection<SiteStatus> promoted) {
        List<Integer> discarding = ShardRounds.numbersOf(promoted.stream()
                .filter(status ->
                        status.shard().stored().sequence() > status.mark().sequence())
                .toList());
        return discarding.isEmpty()
                ? Optional.empty()
                : Optional.of("the promotion has gone back to the last cut of all shards, because "
                        + ShutdownSeal.whyNotJoined(promoted)
                        + "; messages that were confirmed after markTime are missing, so keep the old site's data, and"
                        + " run epona site loss-report for each shard: discardingShards=" + discarding);
    }

    private static boolean isFrozen(SiteStatus status) {
        return status.shard().change() == CutState.Change.PROMOTION;
    }

    private static long sequenceOf(ShardCut cut, SiteStatus status) {
        return cut.sequenceOf(status.state().deploymentId());
    }

    private static ShardCut chooseCut(Map<ShardPort, SiteStatus> named, boolean isRepetition)
            throws RequestRejectedException {
        ShardRounds.requireAll(ShardSets.of(0), named.values());
        SiteStatus first =
                named.get(ShardRounds.select(named, status -> status.shard().number() == 0)
                        .getFirst());
        Stream<ShardCut> released =
                named.values().stream().map(status -> status.shard().cut());
        ShardCut cut = Stream.concat(released, Stream.of(ShutdownSeal.join(named.values())))
                .filter(each -> each.isWhole() && sequenceOf(each, first) > 0)
                .max(Comparator.comparingLong(each -> sequenceOf(each, first)))
                .orElseThrow(() -> ShardRounds.rejection("the standbys have no cut of all shards" + ALONE));
        ShardRounds.requireAll(cut.shards(), named.values());
        for (SiteStatus status : named.values()) {
            int shard = status.shard().number();
            if (!ShardSets.contains(cut.shards(), shard) || status.role() == SiteRole.PRIMARY) {
                continue;
            }
            if (isRepetition && !(isFrozen(status) && status.shard().cut().equals(cut))) {
                throw ShardRounds.rejection("some shards already serve at this site, and are ahead of the standbys"
                        + ALONE + ": shard=" + shard);
            } else if (status.role() != SiteRole.STANDBY || !status.canReach(cut)) {
                throw ShardRounds.rejection(
                        "the standbys have no common cut, as after a new seed" + ALONE + ": shard=" + shard);
            }
        }
        return cut;
    }

    private List<ShardOutcome> promote(List<ShardPort> frozen, Map<ShardPort, SiteStatus> named, ShardCut cut)
            throws IOException, RequestRejectedException {

        rounds.run(frozen, ShardStep.ADVANCE, _ -> cut);
        Map<ShardPort, SiteStatus> before = rounds.await(
                frozen,
                ShardStep.STATUS,
                "the standbys to apply the log",
                status -> status.shard().cut().equals(cut)
                        && status.mark().sequence() >= sequenceOf(status.shard().cut(), status));
        Map<ShardPort, ShardStep.Result> promoted = rounds.run(frozen, ShardStep.PROMOTE, _ -> cut);
        Map<ShardPort, SiteStatus> after = rounds.awaitServing(frozen);
        return shards.stream()
                .map(shard -> frozen.contains(shard)
                        ? new ShardOutcome(
                                before.get(shard),
                                after.get(shard),
                                promoted.get(shard).preparedBranches())
                        : new ShardOutcome(named.get(shard), named.get(shard), List.of()))
                .toList();
    }

    /**
     * Cancels an interrupted promotion or switchover on all shards of a site, unless one of them has changed its role.
     */
    public List<ShardOutcome> cancel() throws IOException, RequestRejectedException {
        Map<ShardPort, SiteStatus> before = rounds.survey(shards);
        Collection<SiteStatus> named = before.values();
        for (SiteStatus status : named) {
            ShardRounds.requireAll(status.shard().shards(), named);
        }
        if (named.stream().map(SiteStatus::role).distinct().count() > 1) {
            throw ShardRounds.rejection("some shards have changed their role, so the command must be repeated");
        }
        rounds.run(shards, ShardStep.CANCEL);
        Map<ShardPort, SiteStatus> after = rounds.await(
                shards,
                ShardStep.STATUS,
                "the shards to cancel",
                status -> status.shard().change() == CutState.Change.NONE);
        return shards.stream()
                .map(shard -> new ShardOutcome(before.get(shard), after.get(shard), List.of()))
                .toList();
    }
}
