package io.epona.protocol.report;

import io.epona.protocol.row.Row;

/**
 * A cluster's members, and the change that is under way. The lists have the form of {@code cluster.members}.
 *
 * @param target equal to the members unless they are changing
 * @param waitReason what the next step waits for, or empty
 */
public record MembershipRow(long version, String members, String target, String waitReason) implements Row {
    public boolean isChanging() {
        return !members.equals(target);
    }
}
