package io.epona.ra;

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
 * Where to connect, and as whom. A part that is null was not said.
 *
 * @param url the connection URI
 * @param userName the user; null or empty for none
 * @param password the user's password
 */
record Account(String url, String userName, String password) {
    /** The last option takes the sign before it along, any other the one behind it. */
    private static final Pattern CLIENT_ID = Pattern.compile(
            "[?&]" + UriText.CLIENT_ID.key() + "=[^&]*$|(?<=[?&])" + UriText.CLIENT_ID.key() + "=[^&]*&");

    private static final Account LOCAL = new Account(new EponaXAConnectionFactory().uri(), null, null);

    static Account of(EponaConnectionFactory factory) {
        return new Account(factory.getUrl(), factory.getUserName(), factory.getPassword());
    }

    /** This one, with what it does not say taken from the other; user and password belong together. */
    Account or(Account other) {
        boolean hasUser = userName != null && !userName.isEmpty();
        return new Account(
                url == null || url.isBlank() ? other.url : url,
                hasUser ? userName : other.userName,
                hasUser ? password : other.password);
    }

    /** This one without what it only repeats: Open Liberty gives each bean the adapter's properties as its own. */
    Account without(Account repeated) {
        boolean isSameUser = Objects.equals(userName, repeated.userName) && Objects.equals(password, repeated.password);
        return new Account(
                Objects.equals(url, repeated.url) ? null : url,
                isSameUser ? null : userName,
                isSameUser ? null : password);
    }

    /** This one; a URI that is not said is that of a broker with default settings on this machine. */
    Account orLocal() {
        return or(LOCAL);
    }

    /** This one with so many messages sent ahead, unless the URI says how many. */
    Account withBatch(int batch) {
        return with(UriOption.PREFETCH_MESSAGES.key(), Integer.toString(batch));
    }

    /** This one with a name for administrators, unless the URI has one. */
    Account named(String name) {
        return with(UriText.CONNECTION_NAME.key(), URLEncoder.encode(name, StandardCharsets.UTF_8));
    }

    /** This one with that client id instead of what the URI may name; null for none. */
    Account withClientId(String clientId) {
        Account anonymous = new Account(CLIENT_ID.matcher(url).replaceAll(""), userName, password);
        return clientId == null
                ? anonymous
                : anonymous.with(UriText.CLIENT_ID.key(), URLEncoder.encode(clientId, StandardCharsets.UTF_8));
    }

    private Account with(String key, String value) {
        String option = key + "=";
        return url.contains(option)
                ? this
                : new Account(url + (url.contains("?") ? "&" : "?") + option + value, userName, password);
    }

    /**
     * A factory of its connections. Does not connect.
     *
     * @param runtime what they share and end with; null for that of the process
     * @throws IllegalArgumentException saying what is wrong with the URI
     * @throws JMSRuntimeException if no user can have such a name
     */
    EponaXAConnectionFactory factory(EponaRuntime runtime) {
        // A server's transaction manager hears of a rollback from each call alike, and asks for more of them.
        Account prompt = with(UriOption.EARLY_BRANCH_ENDS.key(), "1");
        return new EponaXAConnectionFactory(prompt.url, userName, password).with(runtime);
    }

    /** As {@link #factory}, for connections that no server manages. */
    EponaConnectionFactory localFactory(EponaRuntime runtime) {
        return new EponaConnectionFactory(url, userName, password).with(runtime);
    }

    /** Without the password. */
    @Override
    public String toString() {
        return "url=" + url + (userName == null ? "" : " user=" + userName);
    }
}
