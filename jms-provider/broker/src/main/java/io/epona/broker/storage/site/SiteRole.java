package io.epona.broker.storage.site;

import java.util.Locale;

/** The role of a site. The ordinals are stored. */
public enum SiteRole {
    /** The journal belongs to no deployment: it is empty, restored, or has never had a second site. */
    NONE,
    PRIMARY,
    /** A standby whose first copy is incomplete, and so not a consistent state. */
    SEEDING,
    STANDBY,
    /** A former primary whose log has diverged from that of a later epoch. */
    FENCED;

    /** @throws IllegalArgumentException if no role has this ordinal */
    public static SiteRole of(int ordinal) {
        if (ordinal < 0 || ordinal >= values().length) {
            throw new IllegalArgumentException("unknown site role: role=" + ordinal);
        }
        return values()[ordinal];
    }

    /** Whether a broker or an offline tool may add its own effects to such a journal. */
    public boolean isWritable() {
        return this == NONE || this == PRIMARY;
    }

    boolean permits(SiteRole next) {
        return switch (this) {
            case NONE -> next == PRIMARY || next == SEEDING;
            case PRIMARY -> next == STANDBY || next == FENCED;
            case SEEDING -> next == STANDBY;
            case STANDBY -> next == STANDBY || next == PRIMARY;
            case FENCED -> next == PRIMARY;
        };
    }

    /** The name of this role in logs, JSON and metrics. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
