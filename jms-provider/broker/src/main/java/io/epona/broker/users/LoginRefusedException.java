package io.epona.broker.users;

/**
 * The credentials of a directory login are wrong. The message is for the audit log, and is never sent to the client.
 */
public final class LoginRefusedException extends Exception {
    private static final long serialVersionUID = 1L;

    /** @param reason must not contain the password or token */
    public LoginRefusedException(String reason) {
        super(reason);
    }
}
