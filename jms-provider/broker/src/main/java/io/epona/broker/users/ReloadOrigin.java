package io.epona.broker.users;

/**
 * The cause of a reload, as the audit log names it.
 *
 * @param user who has requested it; null for nobody
 * @param from the client's address, or else the trigger
 */
public record ReloadOrigin(String user, String from) {
    /** A signal, or a call of the embedding application. */
    public static final ReloadOrigin PROCESS = new ReloadOrigin(null, "process");

    /** A file has changed. */
    public static final ReloadOrigin FILE = new ReloadOrigin(null, "file");

    /** Writes an audit line that names this origin. */
    public void audit(String event, Object... details) {
        SecurityAuditLog.log(event, user, from, details);
    }
}
