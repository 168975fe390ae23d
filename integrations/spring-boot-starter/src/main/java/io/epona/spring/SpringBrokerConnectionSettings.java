package io.epona.spring;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaRuntime;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.protocol.EponaUri;
import io.epona.protocol.UriOption;
import io.epona.protocol.UriText;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityRuntimeException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.springframework.core.env.Environment;

/** URL, credentials and TLS material of the broker, from which all connection factories are created. Thread-safe. */
final class SpringBrokerConnectionSettings {
    private static final Pattern PREFETCH = Pattern.compile("[?&](prefetchMessages|maxPrefetchMessages)=");

    private final EponaRuntime runtime = new EponaRuntime();
    private final String url;
    private final String user;
    private final String password;
    private final List<Consumer<SSLContext>> sslContextSetters = new ArrayList<>();
    private SSLContext sslContext;

    /** @throws SpringConfigurationException if the URL or the user name is malformed */
    SpringBrokerConnectionSettings(String url, String user, String password) {
        try {
            new EponaConnectionFactory(url, user, password);
        } catch (IllegalArgumentException e) {
            throw new SpringConfigurationException(e.getMessage(), "Correct epona.url.", e);
        } catch (JMSSecurityRuntimeException e) {
            throw new SpringConfigurationException(e.getMessage(), "Correct epona.user.", e);
        }
        // A listener container adds a consumer only after one has received a message. With the client's default of
        // 1000, the first consumer has prefetched the whole backlog by then.
        this.url = PREFETCH.matcher(url).find() ? url : withOption(url, "prefetchMessages=1");
        this.user = user;
        this.password = password;
    }

    /** Adds {@code spring.application.name} as the name that administrators see, unless the URL has one. */
    static String named(String url, Environment environment) {
        String name = environment.getProperty("spring.application.name", "");
        String assignment = UriText.CONNECTION_NAME.key() + "=";
        return name.isBlank() || isSet(assignment, url)
                ? url
                : withOption(
                        url,
                        assignment
                                + URLEncoder.encode(name, StandardCharsets.UTF_8)
                                        .replace("+", "%20"));
    }

    private static boolean isSet(String assignment, String url) {
        return url.contains("?" + assignment) || url.contains("&" + assignment);
    }

    /** Of two options with the same name, the last one applies. */
    private static String withOption(String url, String option) {
        String separator = url.indexOf('?') < 0 ? "?" : url.endsWith("&") ? "" : "&";
        return url + separator + option;
    }

    /** The URL without its options. */
    String address() {
        return url.split("\\?", 2)[0];
    }

    int connectTimeoutMs() {
        return EponaUri.parse(url).option(UriOption.CONNECT_TIMEOUT_MS);
    }

    /** Closes the connections of all factories, which reject new ones from then on. */
    void closeConnections() throws JMSException {
        runtime.close();
    }

    /**
     * Applies to the connections that any of the factories creates from now on.
     *
     * @throws SpringConfigurationException if the URL does not use TLS, or names TLS files
     */
    synchronized void useSslContext(SSLContext context) {
        try {
            EponaUri.parse(url).withSslContext(context);
        } catch (IllegalArgumentException e) {
            throw new SpringConfigurationException(e.getMessage(), "Correct epona.url, or remove epona.ssl.bundle.", e);
        }
        sslContext = context;
        sslContextSetters.forEach(setter -> setter.accept(context));
    }

    EponaConnectionFactory factory() {
        return factory(url);
    }

    /** Without the URL's client id, which only one connection at a time can have. */
    EponaConnectionFactory monitorFactory() {
        return factory(withOption(url, "clientId="));
    }

    private EponaConnectionFactory factory(String factoryUrl) {
        EponaConnectionFactory factory = new EponaConnectionFactory(factoryUrl, user, password).with(runtime);
        followSslContext(factory::setSslContext);
        return factory;
    }

    /**
     * A transaction manager accepts a rollback from prepare or commit, so start and end need not wait for the broker.
     */
    EponaXAConnectionFactory xaFactory() {
        String xaUrl = UriOption.EARLY_BRANCH_STARTS.setDefaultIn(url, 1);
        xaUrl = UriOption.EARLY_BRANCH_ENDS.setDefaultIn(xaUrl, 1);
        EponaXAConnectionFactory factory = new EponaXAConnectionFactory(xaUrl, user, password).with(runtime);
        followSslContext(factory::setSslContext);
        return factory;
    }

    private synchronized void followSslContext(Consumer<SSLContext> setter) {
        setter.accept(sslContext);
        sslContextSetters.add(setter);
    }
}
