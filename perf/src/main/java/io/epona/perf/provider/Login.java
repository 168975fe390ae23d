package io.epona.perf.provider;

/** The user as whom JMS clients connect. */
public record Login(String user, String password) {
    /** Omits the password. */
    @Override
    public String toString() {
        return user;
    }
}
