package io.epona.jms;

import io.epona.jms.facade.ClasspathConflictDetector;
import javax.net.ssl.SSLContext;

/**
 * The JavaBean properties of the connection factories, for containers that configure a factory by class name, such as
 * Atomikos, Tomcat and Spring XML. The aliases are the spellings that other providers use.
 *
 * <p>Thread-safe. Properties can be set in any order, and apply to connections that are created afterwards. This is a
 * class because the {@code Introspector} of Java 17 ignores default methods.
 */
public abstract sealed class ConnectionFactoryBean permits EponaConnectionFactory, EponaXAConnectionFactory {
    ConnectionFactoryBean() {
        ClasspathConflictDetector.check();
    }

    /** The connection URI. */
    public abstract String getUrl();

    /**
     * Sets the connection URI.
     *
     * @throws IllegalArgumentException with code {@code EPONA-1014} if the URI is invalid
     */
    public abstract void setUrl(String url);

    /** The default user of connections, or null. */
    public abstract String getUserName();

    /**
     * Sets the default user of connections. It is neither serialized nor part of a JNDI reference.
     *
     * @param userName null or empty for anonymous connections
     * @throws jakarta.jms.JMSSecurityRuntimeException if the name is too long
     */
    public abstract void setUserName(String userName);

    /** The password of the default user, or null. */
    public abstract String getPassword();

    /** Sets the password of the default user. It is neither serialized nor part of a JNDI reference. */
    public abstract void setPassword(String password);

    /** The client id that was set on this factory, or null. */
    public abstract String getClientId();

    /**
     * Sets the client id of connections, overriding the URI's. Only one connection at a time can have it.
     *
     * @param clientId null or empty to use the URI's, if it has one
     */
    public abstract void setClientId(String clientId);

    /** The TLS context that was set on this factory, or null. */
    public abstract SSLContext getSslContext();

    /**
     * Sets the key and trust material for an {@code epona+tls://} URI. The broker's host name is still verified.
     * Creating a connection fails with {@code EPONA-1014} if the URI has another scheme or names TLS files. The context
     * is neither serialized nor part of a JNDI reference.
     *
     * @param sslContext initialized; null to use the URI's options
     */
    public abstract void setSslContext(SSLContext sslContext);

    /** Alias of {@link #getUrl}. */
    public final String getUri() {
        return getUrl();
    }

    /** Alias of {@link #setUrl}. */
    public final void setUri(String url) {
        setUrl(url);
    }

    /** Alias of {@link #getUrl}. */
    public final String getBrokerURL() {
        return getUrl();
    }

    /** Alias of {@link #setUrl}. */
    public final void setBrokerURL(String url) {
        setUrl(url);
    }

    /** Alias of {@link #getUrl}. */
    public final String getBrokerUrl() {
        return getUrl();
    }

    /** Alias of {@link #setUrl}. */
    public final void setBrokerUrl(String url) {
        setUrl(url);
    }

    /** Alias of {@link #getUserName}. */
    public final String getUser() {
        return getUserName();
    }

    /** Alias of {@link #setUserName}. */
    public final void setUser(String userName) {
        setUserName(userName);
    }

    /** Alias of {@link #getUserName}. */
    public final String getUsername() {
        return getUserName();
    }

    /** Alias of {@link #setUserName}. */
    public final void setUsername(String userName) {
        setUserName(userName);
    }

    /** Alias of {@link #getClientId}. */
    public final String getClientID() {
        return getClientId();
    }

    /** Alias of {@link #setClientId}. */
    public final void setClientID(String clientId) {
        setClientId(clientId);
    }
}
