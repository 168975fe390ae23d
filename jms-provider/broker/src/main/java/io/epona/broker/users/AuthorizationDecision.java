package io.epona.broker.users;

/**
 * The result of an authorization check.
 *
 * @param line the number of the deciding line in the permissions file; 0 if no rule decided
 * @param reason the text of that rule, or the reason if no rule decided
 * @param hint why a matching allow rule has not opened a dead-letter queue, and the remedy; otherwise empty
 */
public record AuthorizationDecision(boolean isAllowed, int line, String reason, String hint) {
    /** Creates a decision without a hint. */
    public AuthorizationDecision(boolean isAllowed, int line, String reason) {
        this(isAllowed, line, reason, "");
    }

    /** Whether a {@code deny} rule matched, as opposed to no rule allowing the action. */
    public boolean isDeniedByRule() {
        return !isAllowed && line != 0;
    }

    /** Returns the line number, rule and hint, or just the reason. */
    public String describe() {
        String decider = line == 0 ? reason : "line=" + line + " rule=\"" + reason + '"';
        return hint.isEmpty() ? decider : decider + " reason=" + hint;
    }
}
