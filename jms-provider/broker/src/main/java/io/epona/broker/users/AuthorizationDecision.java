package io.epona.broker.users;

/**
 * The result of an authorization check.
 *
 * @param line the number of the deciding line in the permissions file; 0 if no rule decided
 * @param reason the text of that rule, or the reason if no rule decided
 */
public record AuthorizationDecision(boolean isAllowed, int line, String reason) {
    /** Whether a {@code deny} rule matched, as opposed to no rule allowing the action. */
    public boolean isDeniedByRule() {
        return !isAllowed && line != 0;
    }

    /** Returns the line number and rule, or just the reason. */
    public String describe() {
        return line == 0 ? reason : "line=" + line + " rule=\"" + reason + '"';
    }
}
