package io.epona.junit;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.BrokerStartException;
import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaRuntime;
import io.epona.jms.EponaXAConnectionFactory;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSContext;
import jakarta.jms.QueueConnectionFactory;
import jakarta.jms.TopicConnectionFactory;
import jakarta.jms.XAConnectionFactory;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Starts a broker and injects a {@link ConnectionFactory}, an {@link XAConnectionFactory}, a {@link JMSContext} or the
 * {@link EponaBroker} into parameters of tests, life-cycle methods and constructors.
 *
 * <pre>{@code
 * @ExtendWith(EponaExtension.class)
 * class OrdersTest {
 *     @Test
 *     void shouldShip(ConnectionFactory factory) { … }
 * }
 * }</pre>
 *
 * <p>Each test gets a broker of its own, unless a {@code @BeforeAll} method has one of these parameters: then the class
 * shares that broker. Connections are closed when the test or class that got their factory ends. Tests may run in
 * parallel.
 */
public final class EponaExtension implements ParameterResolver {
    private static final Set<Class<?>> FACTORIES = Set.of(
            ConnectionFactory.class,
            QueueConnectionFactory.class,
            TopicConnectionFactory.class,
            EponaConnectionFactory.class);
    private static final Set<Class<?>> XA_FACTORIES = Set.of(XAConnectionFactory.class, EponaXAConnectionFactory.class);
    private static final Namespace NAMESPACE = Namespace.create(EponaExtension.class);

    private final Supplier<BrokerBuilder> settings;

    /** For brokers in memory, on a free port of 127.0.0.1. */
    public EponaExtension() {
        this(() -> EponaBroker.builder().inMemory().port(0));
    }

    /**
     * For brokers with other settings, in a {@code @RegisterExtension} field.
     *
     * @param settings called once for each broker
     */
    public EponaExtension(Supplier<BrokerBuilder> settings) {
        this.settings = Objects.requireNonNull(settings, "settings");
    }

    /** A constructor's parameters belong to the test, not to the class. */
    @Override
    public ExtensionContextScope getTestInstantiationExtensionContextScope(ExtensionContext rootContext) {
        return ExtensionContextScope.TEST_METHOD;
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return type == EponaBroker.class
                || type == JMSContext.class
                || FACTORIES.contains(type)
                || XA_FACTORIES.contains(type);
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        Store store = context.getStore(NAMESPACE);
        // A lookup also searches the enclosing classes' stores. JUnit closes a store in reverse order, so clients
        // before the broker.
        EponaBroker broker = (EponaBroker) obtain(store, EponaBroker.class, this::startBroker);
        if (type == EponaBroker.class) {
            return broker;
        }
        EponaRuntime runtime = (EponaRuntime) obtain(store, context.getUniqueId(), EponaRuntime::new);
        if (XA_FACTORIES.contains(type)) {
            return new EponaXAConnectionFactory(broker.uri()).with(runtime);
        }
        EponaConnectionFactory factory = new EponaConnectionFactory(broker.uri()).with(runtime);
        return type == JMSContext.class ? factory.createContext() : factory;
    }

    private static AutoCloseable obtain(Store store, Object key, Supplier<AutoCloseable> creator) {
        StoredResource stored = store.get(key, StoredResource.class);
        if (stored == null) {
            stored = new StoredResource(creator.get());
            store.put(key, stored);
        }
        return stored.resource();
    }

    private EponaBroker startBroker() {
        try {
            return settings.get().start();
        } catch (BrokerStartException e) {
            throw new ParameterResolutionException("cannot start the broker: " + e.getMessage(), e);
        }
    }

    /** JUnit closes a {@code CloseableResource} up to 5.12, and an {@code AutoCloseable} from 5.13 on. */
    @SuppressWarnings({"deprecation", "try"})
    private record StoredResource(AutoCloseable resource) implements AutoCloseable, Store.CloseableResource {
        @Override
        public void close() throws Exception {
            resource.close();
        }
    }
}
