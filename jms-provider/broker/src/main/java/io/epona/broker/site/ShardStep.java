package io.epona.broker.site;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.protocol.shard.ShardCut;
import java.util.List;

/**
 * One shard's part in a change of the roles of all shards. Each step is done on all shards before the next. The
 * ordinals are sent.
 */
public enum ShardStep {
    /** Returns the status of the addressed site. */
    STATUS,
    /** Returns the status of the addressed site's primary. */
    PRIMARY_STATUS,
    /** Checks the preconditions of {@link #SEAL}, and changes nothing. */
    CHECK_SWITCHOVER,
    /**
     * The primary stops its core and writes a last mark, its <em>seal</em>. It serves again unless {@link #HAND_OVER}
     * follows in time.
     */
    SEAL,
    /** The sealed primary releases the cut of the seals to its standby. */
    RELEASE,
    /** The sealed primary gives its role to the standby. */
    HAND_OVER,
    /** The sealed primary serves again. */
    UNSEAL,
    /**
     * Checks the preconditions of {@link #FREEZE}, and changes nothing. It is rejected whenever the primary responds,
     * even on a frozen standby.
     */
    CHECK_PROMOTION,
    /** The standby stops following its primary, also after a restart. */
    FREEZE,
    /** The frozen standby applies its spool up to a cut. */
    ADVANCE,
    /** The frozen standby discards the rest of its spool, and becomes the primary. */
    PROMOTE,
    /** The site forgets an unfinished change. */
    CANCEL;

    /** Whether the standby that an operator has named passes this step on to its primary. */
    public boolean isForPrimary() {
        return switch (this) {
            case PRIMARY_STATUS, CHECK_SWITCHOVER, SEAL, RELEASE, HAND_OVER, UNSEAL -> true;
            case STATUS, CHECK_PROMOTION, FREEZE, ADVANCE, PROMOTE, CANCEL -> false;
        };
    }

    /** Whether this step changes nothing. */
    public boolean isQuery() {
        return this == STATUS || this == PRIMARY_STATUS || this == CHECK_SWITCHOVER || this == CHECK_PROMOTION;
    }

    /**
     * A site's response to a step.
     *
     * @param preparedBranches after {@link #PROMOTE}, the XIDs of the branches that stay in doubt
     */
    public record Result(SiteStatus status, List<String> preparedBranches) {}

    /**
     * Does this step, on the agent's thread.
     *
     * @param cut the argument of {@link #RELEASE}, {@link #ADVANCE} and {@link #PROMOTE}
     */
    public Result runOn(SiteAgent agent, ShardCut cut) throws RequestRejectedException {
        ShardSite shard = agent.shard();
        switch (this) {
            case CHECK_SWITCHOVER, SEAL -> seal(agent, shard);
            case RELEASE -> shard.release(cut, agent.phase());
            case HAND_OVER -> shard.allowHandover(agent.phase());
            case UNSEAL -> agent.unseal();
            case CHECK_PROMOTION -> agent.checks().checkPromotion(agent.phase(), false);
            case FREEZE -> {
                agent.checks().checkPromotion(agent.phase(), shard.isFrozen());
                shard.freeze();
            }
            case ADVANCE -> shard.advance(cut);
            case PROMOTE -> {
                agent.checks().checkPromotion(agent.phase(), shard.isFrozen());
                shard.requireFrozenAt(cut);
                shard.logDiscardedRecords();
                agent.forcePromotion();
            }
            case CANCEL -> shard.cancel();
            default -> {
                assert isQuery();
            }
        }
        return new Result(agent.status(), this == PROMOTE ? shard.branchesInDoubt() : List.of());
    }

    /**
     * Checks a switchover and, for {@link #SEAL}, starts it. A shard that is already sealed passes, so that a repeated
     * command continues the work of one that has died.
     */
    private void seal(SiteAgent agent, ShardSite shard) throws RequestRejectedException {
        if (agent.phase() == SitePhase.STOPPING || agent.phase() == SitePhase.SEALED) {
            return;
        }
        if (!shard.mustFinishSwitchover(agent.phase())) {
            agent.checks().checkSwitchover(agent.status());
            shard.checkSeal();
        }
        if (this == SEAL) {
            agent.seal();
        }
    }
}
