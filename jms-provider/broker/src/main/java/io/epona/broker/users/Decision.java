package io.epona.broker.users;

/**
 * Whether somebody may do something.
 *
 * @param line of the file of rights that says so, 0 if none does
 * @param reason what is on that line; without one, why it is so all the same
 */
public record Decision(boolean isAllowed, int line, String reason) {
    /** Whether a {@code deny} line says no, as opposed to no line saying yes. */
    public boolean isDeniedByRule() {
        return !isAllowed && line != 0;
    }

    /** The line and what is on it, or the reason alone. */
    public String describe() {
        return line == 0 ? reason : "line=" + line + " rule=\"" + reason + '"';
    }
}
