package io.epona.broker.site.shard;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.site.ShardStep;
import io.epona.broker.site.SitePhase;
import io.epona.broker.site.SiteStatus;
import io.epona.broker.storage.site.CutState;
import io.epona.broker.storage.site.SiteRole;
import io.epona.protocol.shard.ShardCut;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Makes a site the primary of all shards, without loss. No shard hands over before all are sealed and every standby has
 * its last mark.
 *
 * <p>If the command dies, the sealed shards serve again after their timeout. Should others have handed over by then,
 * clients use both sites, and those that are left report the switchover as unfinished. Single use; blocks.
 */
public final class ShardedSwitchover {
    /**
     * How long the command waits for the shards to be ready, which allows for the first cut after a restart or
     * switchover.
     */
    private static final long READY_TIMEOUT_MS = 10_000;

    private static final long RETRY_MS = 500;

    private final List<ShardPort> shards;
    private final ShardRounds rounds;

    /** @param shards at the site that is to serve */
    public ShardedSwitchover(List<? extends ShardPort> shards, ShardRounds rounds) {
        this.shards = List.copyOf(shards);
        this.rounds = rounds;
    }

    /**
     * Returns once all shards serve, with an outcome for each in the given order.
     *
     * @throws RequestRejectedException if it has changed no role
     * @throws IOException if it must be repeated
     */
    public List<ShardOutcome> run() throws IOException, RequestRejectedException {
        Map<ShardPort, SiteStatus> before = awaitReady();
        List<ShardPort> standbys = standbysOf(before);
        try {
            sealAndRelease(standbys);
        } catch (IOException | RequestRejectedException e) {
            throw ShardRounds.rejection("switchover is cancelled, " + e.getMessage() + unseal(standbys));
        }
        try {
            rounds.run(standbys, ShardStep.HAND_OVER);
            Map<ShardPort, SiteStatus> after = rounds.awaitServing(shards);
            return shards.stream()
                    .map(shard -> new ShardOutcome(before.get(shard), after.get(shard), List.of()))
                    .toList();
        } catch (IOException | RequestRejectedException e) {
            throw new IOException("switchover is unfinished, repeat it: " + e.getMessage(), e);
        }
    }

    private static List<ShardPort> standbysOf(Map<ShardPort, SiteStatus> statuses) {
        return ShardRounds.select(statuses, status -> status.role() != SiteRole.PRIMARY);
    }

    private Map<ShardPort, SiteStatus> awaitReady() throws RequestRejectedException {
        while (true) {
            Map<ShardPort, SiteStatus> named = rounds.survey(shards);
            Map<ShardPort, SiteStatus> primaries = new LinkedHashMap<>(named);
            try {
                primaries.putAll(rounds.run(standbysOf(named), ShardStep.CHECK_SWITCHOVER));
            } catch (IOException | RequestRejectedException e) {
                if (rounds.pause(RETRY_MS, READY_TIMEOUT_MS)) {
                    continue;
                }
                throw ShardRounds.rejection(e.getMessage());
            }
            for (SiteStatus primary : primaries.values()) {
                ShardRounds.requireAll(primary.shard().shards(), named.values());
                requireIn(primary.shard().cut(), named);
            }
            return named;
        }
    }

    private static void requireIn(ShardCut cut, Map<ShardPort, SiteStatus> named) throws RequestRejectedException {
        List<ShardPort> foreign = ShardRounds.select(
                named, status -> cut.sequenceOf(status.state().deploymentId()) == 0);
        if (cut.isWhole() && !foreign.isEmpty()) {
            throw ShardRounds.rejection(
                    "site is not in the other shards' last cut; it is new, drained, or of another deployment: site="
                            + foreign.getFirst());
        }
    }

    private void sealAndRelease(List<ShardPort> standbys) throws IOException, RequestRejectedException {
        rounds.run(standbys, ShardStep.SEAL);
        Map<ShardPort, SiteStatus> sealed = rounds.await(
                standbys,
                ShardStep.PRIMARY_STATUS,
                "the standbys to catch up",
                status -> isSealed(status) && status.shard().stored().equals(status.mark()));
        // The seals are a cut only if there was a moment when all held.
        for (Map.Entry<ShardPort, SiteStatus> again :
                rounds.run(standbys, ShardStep.PRIMARY_STATUS).entrySet()) {
            if (!isSealed(again.getValue())
                    || !again.getValue()
                            .mark()
                            .equals(sealed.get(again.getKey()).mark())) {
                throw unsealed(again.getValue());
            }
        }
        if (standbys.size() < shards.size()) {
            rounds.run(standbys, ShardStep.RELEASE, shard -> ShardRounds.alone(List.of(sealed.get(shard))));
        } else {
            ShardCut cut = ShardCut.join(sealed.values().stream()
                    .map(status -> status.shard().seal())
                    .toList());
            if (!cut.isWhole()) {
                throw ShardRounds.rejection("a shard is being added or removed");
            }
            rounds.run(standbys, ShardStep.RELEASE, _ -> cut);
        }
        rounds.await(
                standbys,
                ShardStep.PRIMARY_STATUS,
                "the standbys to apply the log",
                status -> isSealed(status)
                        && status.lag().bytes() == 0
                        && status.shard().change() == CutState.Change.SWITCHOVER);
    }

    private static boolean isSealed(SiteStatus status) throws RequestRejectedException {
        if (status.phase() != SitePhase.STOPPING && status.phase() != SitePhase.SEALED) {
            throw unsealed(status);
        }
        return status.phase() == SitePhase.SEALED;
    }

    private static RequestRejectedException unsealed(SiteStatus status) {
        return ShardRounds.rejection("a primary has restarted, or has waited too long: shard="
                + status.shard().number());
    }

    /**
     * Lets the sealed primaries serve again. Returns a warning to append to the error if that fails, and otherwise an
     * empty string.
     */
    private String unseal(List<ShardPort> standbys) {
        try {
            rounds.run(standbys, ShardStep.UNSEAL);
            return "";
        } catch (IOException | RequestRejectedException _) {
            return "; a shard may pause until its seal times out";
        }
    }
}
