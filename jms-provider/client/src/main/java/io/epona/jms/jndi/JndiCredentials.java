package io.epona.jms.jndi;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.link.Credentials;
import jakarta.jms.JMSException;
import java.util.Hashtable;
import javax.naming.ConfigurationException;
import javax.naming.Context;

/** The credentials that a JNDI environment gives its connection factories; never logged. Immutable. */
final class JndiCredentials {
    private final String user;
    private final String password;

    private JndiCredentials(String user, String password) {
        this.user = user;
        this.password = password;
    }

    /**
     * Reads the credentials from an environment; anonymous if it has none.
     *
     * @param environment null for an empty one
     * @throws ConfigurationException naming the invalid property, without its value
     */
    static JndiCredentials of(Hashtable<?, ?> environment) throws ConfigurationException {
        Object principal = environment == null ? null : environment.get(Context.SECURITY_PRINCIPAL);
        Object credentials = environment == null ? null : environment.get(Context.SECURITY_CREDENTIALS);
        if (principal != null && !(principal instanceof String)) {
            throw refused(Context.SECURITY_PRINCIPAL, "must be a String");
        }
        String user = (String) principal;
        if (credentials != null && (user == null || user.isEmpty())) {
            // Connections would be anonymous although a password was given.
            throw refused(Context.SECURITY_CREDENTIALS, "no " + Context.SECURITY_PRINCIPAL + " is given with it");
        }
        JndiCredentials login = new JndiCredentials(user, password(credentials));
        try {
            Credentials.of(login.user, login.password);
        } catch (JMSException e) {
            ConfigurationException rejection = refused(Context.SECURITY_PRINCIPAL, e.getMessage());
            rejection.initCause(e);
            throw rejection;
        }
        return login;
    }

    private static String password(Object credentials) throws ConfigurationException {
        if (credentials instanceof char[] characters) {
            return new String(characters);
        }
        if (credentials != null && !(credentials instanceof String)) {
            throw refused(Context.SECURITY_CREDENTIALS, "must be a String or a char array");
        }
        return (String) credentials;
    }

    private static ConfigurationException refused(String property, String reason) {
        return new ConfigurationException("invalid value: property=" + property + " reason=" + reason);
    }

    EponaConnectionFactory factory(String uri) {
        return new EponaConnectionFactory(uri, user, password);
    }

    EponaXAConnectionFactory xaFactory(String uri) {
        return new EponaXAConnectionFactory(uri, user, password);
    }
}
