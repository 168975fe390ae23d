package io.epona.broker.site;

import io.epona.broker.storage.effect.EffectsSchemaVersions;
import java.util.Locale;

/**
 * Why a standby does not follow its primary, or soon may not.
 *
 * @param detail the values involved
 */
public record SiteProblem(Kind kind, String detail) {
    public static final SiteProblem NONE = new SiteProblem(Kind.NONE, "");

    /** The kinds of problems. The ordinals are sent to the other site. */
    public enum Kind {
        NONE(""),
        UNREACHABLE("the other site does not respond"),
        ONE_WAY("only one of the sites can connect to the other"),
        OTHER_DEPLOYMENT("the other site belongs to another deployment"),
        SAME_SITE("the other site is this one, or runs on a copy of its data; a standby must start empty"),
        SECOND_STANDBY("the primary already has a standby"),
        NO_ROLE(
                "this site has no role, and does not serve; start the other site as an empty standby, or force a promotion here"),
        NO_PRIMARY("neither site is the primary"),
        NO_STANDBY("the other site is not a standby yet"),
        FENCED("the former primary is fenced"),
        OLDER_VERSION("the standby cannot follow the primary's effects version; upgrade the older site"),
        LOG_NOT_KEPT(
                "the standby is too far behind, or the primary's disk is filling up, so the log is no longer kept for it"),
        CUT_OFF("the primary has dropped the log that the standby needs; reseed the standby"),
        DIVERGED("the standby has records that the primary lacks; promote the standby, or reseed it"),
        UNREADABLE_LOG("the primary cannot read its log"),
        DAMAGED_STREAM("the standby has received damaged records, and requests them again"),
        DISK_FULL("the standby's disk is full; free space"),
        INTERVAL_TOO_LONG(
                "the records between two marks do not fit into the standby's heap; enlarge it, or reseed the standby"),
        NO_CUTS(
                "no cut of all shards is released; each must serve and have a standby that follows, and shard 0 needs a supervisor"),
        SWITCHOVER_UNFINISHED("a switchover of all shards was interrupted; repeat it"),
        PROMOTION_UNFINISHED(
                "a forced promotion of all shards has begun; if its command has ended, repeat or cancel it"),
        UNKNOWN_ROLE(
                "the other site responds without its status and may have been promoted, so this one does not serve; repair the link"),
        SETTINGS_DIFFER("the sites have different users, permissions or settings; give both the same"),
        DAMAGED_JOURNAL("the standby's journal is damaged; check its disk, and reseed it"),
        CANNOT_LISTEN("the standby cannot listen"),
        INVALID_FILE("the standby cannot load a changed file, and may not start again"),
        FAILING_JOB("a background job of the standby fails; check its disk");

        private final String text;

        Kind(String text) {
            this.text = text;
        }

        /** The name of this kind in logs, JSON and metrics. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }

        SiteProblem with(String detail) {
            return new SiteProblem(this, detail);
        }
    }

    /** The problem of a standby that cannot follow a primary because of these effects versions. */
    static SiteProblem ofVersions(int primary, int standby) {
        String remedy = Math.min(primary, standby) < EffectsSchemaVersions.FLOOR
                ? "; it is too old for a rolling upgrade, so stop all nodes of both sites first"
                : "";
        return Kind.OLDER_VERSION.with("primary=" + primary + " standby=" + standby + remedy);
    }

    public boolean exists() {
        return kind != Kind.NONE;
    }

    /**
     * Whether this problem keeps the standby from storing the log. A standby that lacks a cut must go on, since it gets
     * one only by catching up. So must one that could not take over, since it still protects the messages.
     */
    public boolean stopsReplication() {
        return switch (kind) {
            case NONE, NO_CUTS, SETTINGS_DIFFER, DAMAGED_JOURNAL, CANNOT_LISTEN, INVALID_FILE, FAILING_JOB -> false;
            default -> true;
        };
    }

    /** This problem, or else the other. */
    SiteProblem or(SiteProblem other) {
        return exists() ? this : other;
    }

    /**
     * Rewords a problem that the other site has reported. Only a one-way link needs that, because its cause does not
     * show which site failed to connect.
     */
    SiteProblem ofOtherSite() {
        return kind == Kind.ONE_WAY ? kind.with("from=\"the other site\" " + detail) : this;
    }

    /** The description for operators; empty if there is no problem. */
    public String message() {
        return detail.isEmpty() ? kind.text : kind.text + ": " + detail;
    }
}
