package io.epona.broker.report;

import io.epona.broker.agent.RefusedException;
import java.util.List;

/** Tells of one subject, in rows. Event loop only, where others wait: so little at a time that no send could feel it. */
public interface Report {
    /** What each row says. */
    List<String> columns();

    /** Whether every user may ask for it, because {@link #fill} checks the permission. */
    default boolean checksPermission() {
        return false;
    }

    /** Whether each row is of one destination, so that who administers a few may see those. */
    default boolean isByDestination() {
        return false;
    }

    /**
     * Adds rows until the sheet is full, all have been added, or it has looked at enough.
     *
     * @param about what to tell of, empty for everything
     * @param after where a former sheet has {@linkplain Sheet#goOnBehind come to}, 0 to begin
     * @throws RefusedException if there is nothing of that name
     */
    void fill(Sheet sheet, String about, long after) throws RefusedException;
}
