package io.epona.ra.config;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaRuntime;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.protocol.UriOption;
import io.epona.protocol.UriText;
import jakarta.jms.JMSRuntimeException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * The broker URI and credentials for a connection. A null component is not set.
 *
 * @param url the connection URI
 * @param userName the user; null or empty for none
 * @param password the user's password
 */
public record ConnectionParameters(String url, String userName, String password) {
    /** Matches the option with one separator: the preceding one if it is last, otherwise the following one. */
    private static final Pattern CLIENT_ID = Pattern.compile(
            "[?&]" + UriText.CLIENT_ID.key() + "=[^&]*$|(?<=[?&])" + UriText.CLIENT_ID.key() + "=[^&]*&");

    private static final ConnectionParameters LOCAL =
            new ConnectionParameters(new EponaXAConnectionFactory().uri(), null, null);

    public static ConnectionParameters of(EponaConnectionFactory factory) {
        return new ConnectionParameters(factory.getUrl(), factory.getUserName(), factory.getPassword());
    }

    /** Fills unset values from {@code other}. User and password are taken as a pair. */
    public ConnectionParameters withDefaults(ConnectionParameters other) {
        boolean hasUser = userName != null && !userName.isEmpty();
        return new ConnectionParameters(
                url == null || url.isBlank() ? other.url : url,
                hasUser ? userName : other.userName,
                hasUser ? password : other.password);
    }

    /** Clears values that equal the given ones: Open Liberty copies the adapter's properties to each bean. */
    public ConnectionParameters withoutInherited(ConnectionParameters inherited) {
        boolean isSameUser =
                Objects.equals(userName, inherited.userName) && Objects.equals(password, inherited.password);
        return new ConnectionParameters(
                Objects.equals(url, inherited.url) ? null : url,
                isSameUser ? null : userName,
                isSameUser ? null : password);
    }

    /** Defaults an unset URI to a local broker with default settings. */
    public ConnectionParameters withLocalDefault() {
        return withDefaults(LOCAL);
    }

    /** Sets the prefetch, in messages, unless the URI sets it. */
    public ConnectionParameters withPrefetch(int batch) {
        return with(UriOption.PREFETCH_MESSAGES.key(), Integer.toString(batch));
    }

    /** Sets the connection name that administrators see, unless the URI sets it. */
    public ConnectionParameters withConnectionName(String name) {
        return with(UriText.CONNECTION_NAME.key(), URLEncoder.encode(name, StandardCharsets.UTF_8));
    }

    /** Makes the exception listener report a failed consumer too, of which a message listener learns nothing. */
    public ConnectionParameters withWarnings() {
        return new ConnectionParameters(UriOption.REPORT_WARNINGS.setIn(url, 1), userName, password);
    }

    /** Replaces the client id in the URI; null removes it. */
    public ConnectionParameters withClientId(String clientId) {
        ConnectionParameters anonymous =
                new ConnectionParameters(CLIENT_ID.matcher(url).replaceAll(""), userName, password);
        return clientId == null
                ? anonymous
                : anonymous.with(UriText.CLIENT_ID.key(), URLEncoder.encode(clientId, StandardCharsets.UTF_8));
    }

    private ConnectionParameters with(String key, String value) {
        String option = key + "=";
        return url.contains(option)
                ? this
                : new ConnectionParameters(url + (url.contains("?") ? "&" : "?") + option + value, userName, password);
    }

    /**
     * Creates an XA connection factory. Does not connect.
     *
     * @param runtime the runtime that its connections share and are closed with; null for the process-wide one
     * @throws IllegalArgumentException if the URI is invalid
     * @throws JMSRuntimeException if the user name is invalid
     */
    public EponaXAConnectionFactory xaFactory(EponaRuntime runtime) {
        // A server's transaction manager accepts a rollback from any XA call, so let start() and end() return early.
        ConnectionParameters prompt =
                with(UriOption.EARLY_BRANCH_STARTS.key(), "1").with(UriOption.EARLY_BRANCH_ENDS.key(), "1");
        return new EponaXAConnectionFactory(prompt.url, userName, password).with(runtime);
    }

    /** As {@link #xaFactory}, for connections that no server manages. */
    public EponaConnectionFactory localFactory(EponaRuntime runtime) {
        return new EponaConnectionFactory(url, userName, password).with(runtime);
    }

    /** Omits the password. */
    @Override
    public String toString() {
        return "url=" + url + (userName == null ? "" : " user=" + userName);
    }
}
