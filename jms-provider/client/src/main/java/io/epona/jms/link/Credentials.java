package io.epona.jms.link;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import jakarta.jms.JMSException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;

/**
 * The user name and password of a connection. The password is kept because every link authenticates separately; it is
 * never logged. Thread-safe.
 */
public final class Credentials {
    public static final Credentials ANONYMOUS = new Credentials("", new char[0]);

    private final String user;
    private final char[] password;

    private Credentials(String user, char[] password) {
        this.user = user;
        this.password = password;
    }

    /**
     * Creates the credentials of a user.
     *
     * @param user null or empty for an anonymous connection, or with a token as the password
     * @param password null for an empty password
     * @throws jakarta.jms.JMSSecurityException if the user name is too long
     */
    public static Credentials of(String user, String password) throws JMSException {
        if (user == null || user.isEmpty()) {
            return password == null || password.isEmpty() ? ANONYMOUS : new Credentials("", password.toCharArray());
        }
        int length = user.getBytes(StandardCharsets.UTF_8).length;
        if (length > Protocol.MAX_USER_LENGTH) {
            throw JmsExceptionFactory.of(
                    ErrorCode.AUTHENTICATION_FAILED,
                    "user name too long: length=" + length + " limit=" + Protocol.MAX_USER_LENGTH);
        }
        return new Credentials(user, password == null ? new char[0] : password.toCharArray());
    }

    /** Whether both have the same user name and password. */
    private boolean isSameAs(Credentials other) {
        return user.equals(other.user)
                && MessageDigest.isEqual(
                        password().getBytes(StandardCharsets.UTF_16BE),
                        other.password().getBytes(StandardCharsets.UTF_16BE));
    }

    /** Whether both name the same user. Without a name, only equal tokens are known to do that. */
    boolean isSameUser(Credentials other) {
        return user.isEmpty() ? isSameAs(other) : user.equals(other.user);
    }

    boolean isAnonymous() {
        return user.isEmpty();
    }

    boolean hasPassword() {
        return password.length > 0;
    }

    String user() {
        return user;
    }

    String password() {
        return new String(password);
    }

    @Override
    public String toString() {
        return "Credentials{user=" + user + "}";
    }
}
