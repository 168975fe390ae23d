package io.epona.bridge.provider;

import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.XAConnectionFactory;
import java.io.IOException;
import java.util.Hashtable;
import java.util.List;
import java.util.concurrent.Callable;
import javax.naming.Context;
import javax.naming.InitialContext;
import javax.naming.NamingException;

/** The connection factories of another provider, from its jars. Thread-safe. */
final class ForeignClient {
    private static final String CLASSIC_FACTORY = ClientPackages.CLASSIC + "ActiveMQConnectionFactory";

    /** Unlike their superclasses, these two take trust and key stores from the URL. They also connect without TLS. */
    private static final String CLASSIC_TLS_FACTORY = ClientPackages.CLASSIC + "ActiveMQSslConnectionFactory";

    private static final String CLASSIC_XA_FACTORY = ClientPackages.CLASSIC + "ActiveMQXASslConnectionFactory";

    /** Artemis is first, since its distribution also contains Classic's client. */
    private static final List<String> KNOWN_FACTORIES =
            List.of(ClientPackages.ARTEMIS + "jms.client.ActiveMQConnectionFactory", CLASSIC_TLS_FACTORY);

    private final ProviderSettings settings;
    private final ClassLoader loader;
    private final Object factory;
    private final Object xaFactory;

    /** @throws IllegalArgumentException if there is no usable factory */
    ForeignClient(ProviderSettings settings) {
        this.settings = settings;
        try {
            loader = new ProviderClassLoader(settings.classPath());
        } catch (IOException e) {
            throw new IllegalArgumentException("class path cannot be read: cause=" + e, e);
        }
        try {
            factory = JavaxAdapter.toJakarta(
                    withLoader(settings.jndi().isEmpty() ? () -> create(findFactory()) : this::lookUp));
            // The connections of Classic's XA factory have no local transactions.
            xaFactory = settings.jndi().isEmpty()
                            && List.of(CLASSIC_FACTORY, CLASSIC_TLS_FACTORY).contains(factoryClass())
                    ? JavaxAdapter.toJakarta(withLoader(() -> create(CLASSIC_XA_FACTORY)))
                    : factory;
        } catch (JMSException e) {
            String hint = e.getCause() instanceof NoClassDefFoundError
                    ? "; the class path needs all of the client's libraries, and the API's jar for javax.jms"
                    : "";
            throw new IllegalArgumentException("connection factory cannot be created: " + e.getMessage() + hint, e);
        }
        if (!(factory instanceof ConnectionFactory) && !hasXa()) {
            throw new IllegalArgumentException("not a JMS connection factory: class=" + factoryClass());
        }
    }

    private String findFactory() throws JMSException {
        return settings.factory() != null
                ? settings.factory()
                : KNOWN_FACTORIES.stream()
                        .filter(name -> loader.getResource(name.replace('.', '/') + ".class") != null)
                        .findFirst()
                        .orElseThrow(
                                () -> new JMSException(
                                        "class path has no client of Artemis or ActiveMQ Classic: name the factory's class, or use JNDI"));
    }

    private Object create(String className) throws ReflectiveOperationException {
        return loader.loadClass(className).getConstructor(String.class).newInstance(settings.url());
    }

    private Object lookUp() throws NamingException {
        Context context = new InitialContext(new Hashtable<>(settings.jndi()));
        try {
            return context.lookup(settings.factory() == null ? "ConnectionFactory" : settings.factory());
        } finally {
            context.close();
        }
    }

    /** Runs code that finds classes through the thread's context class loader. */
    <T> T withLoader(Callable<T> call) throws JMSException {
        ClassLoader former = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(loader);
        try {
            return call.call();
        } catch (Exception | LinkageError e) {
            throw Reflection.failure(e);
        } finally {
            Thread.currentThread().setContextClassLoader(former);
        }
    }

    ProviderSettings settings() {
        return settings;
    }

    String factoryClass() {
        return JavaxAdapter.unwrap(factory).getClass().getName();
    }

    List<Object> factories() {
        return List.of(factory, xaFactory);
    }

    boolean hasXa() {
        return xaFactory instanceof XAConnectionFactory;
    }

    ProviderSession connect(boolean isXa, String clientId) throws JMSException {
        Connection connection = connection(isXa);
        return ProviderSession.open(connection, connection, isXa, clientId);
    }

    /** Without a user, the factory's own credentials apply. */
    Connection connection(boolean isXa) throws JMSException {
        return withLoader(() -> {
            if (isXa) {
                XAConnectionFactory xa = (XAConnectionFactory) xaFactory;
                return settings.user() == null
                        ? xa.createXAConnection()
                        : xa.createXAConnection(settings.user(), settings.password());
            }
            ConnectionFactory local = (ConnectionFactory) factory;
            return settings.user() == null
                    ? local.createConnection()
                    : local.createConnection(settings.user(), settings.password());
        });
    }
}
