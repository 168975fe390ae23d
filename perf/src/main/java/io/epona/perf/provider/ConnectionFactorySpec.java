package io.epona.perf.provider;

import io.epona.perf.driver.BenchmarkDriver;
import io.epona.perf.driver.jms.JmsBenchmarkDriver;
import io.epona.perf.machine.MachineDescription;
import io.epona.perf.result.Secrets;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.XAConnectionFactory;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.naming.InitialContext;
import javax.naming.NamingException;

/**
 * Specifies how to obtain a connection factory, or the driver of a native client: by class name or by JNDI lookup.
 *
 * @param jars the client's jars; if empty, the harness's class path is used
 * @param className the factory class or, with a {@code lookup}, the initial context factory
 * @param url the broker address, passed to a constructor if one accepts it, otherwise to a setter; for JNDI, the
 *     provider URL
 * @param properties additional settings, passed to {@code setName(value)}, to {@code setProperty(name, value)} if there
 *     is no such setter, or to the JNDI environment
 * @param lookup the JNDI name, or null to instantiate the class
 * @param login null to connect as the factory's default user
 */
public record ConnectionFactorySpec(
        List<Path> jars, String className, String url, Map<String, String> properties, String lookup, Login login) {
    private static final Pattern ADDRESS = Pattern.compile("(?<=//)(\\[[^]]+]|[^/:?,]+):(\\d+)");
    private static final List<String> URL_SETTERS =
            List.of("setBrokerURL", "setUrl", "setUri", "setURI", "setRemoteURI", "setServerUrl", "setAddressList");

    /** Makes defensive copies. */
    public ConnectionFactorySpec {
        jars = List.copyOf(jars);
        properties = Map.copyOf(properties);
    }

    /** Specifies a factory whose connections have its default user. */
    public ConnectionFactorySpec(
            List<Path> jars, String className, String url, Map<String, String> properties, String lookup) {
        this(jars, className, url, properties, lookup, null);
    }

    /** Specifies a factory by class name and URL only. */
    public static ConnectionFactorySpec of(List<Path> jars, String className, String url) {
        return new ConnectionFactorySpec(jars, className, url, Map.of(), null);
    }

    /** Specifies one of the harness's drivers, to be loaded together with its client's jars. */
    static ConnectionFactorySpec ofDriver(List<Path> clientJars, String className, String url) {
        List<Path> jars = new ArrayList<>(clientJars);
        jars.add(MachineDescription.codeLocation());
        return of(jars, className, url);
    }

    /** Returns this specification with {@code name=value} appended to the URL's query. */
    ConnectionFactorySpec withOption(String option) throws ProviderException {
        if (url == null) {
            throw new ProviderException("client takes no URL to add an option to: option=" + option);
        }
        return withUrl(url + (url.contains("?") ? "&" : "?") + option);
    }

    /**
     * The first address in the URL.
     *
     * @param purpose what needs the address, for the error message
     */
    public InetSocketAddress address(String purpose) throws ProviderException {
        Matcher matcher = ADDRESS.matcher(url == null ? "" : url);
        if (!matcher.find()) {
            throw new ProviderException(purpose + " requires a URL with a host and a port: url=" + url);
        }
        return new InetSocketAddress(matcher.group(1), Integer.parseInt(matcher.group(2)));
    }

    /** Whether the client gets addresses besides {@link #address}, from a list in the URL or from JNDI. */
    boolean hasOtherAddresses() {
        return lookup != null || url != null && (url.matches("[^?]*[,;].*") || url.split("//").length > 2);
    }

    /** Returns this specification with the proxy in place of {@link #address}. */
    ConnectionFactorySpec through(LoopbackProxy proxy) {
        return withUrl(ADDRESS.matcher(url).replaceFirst("127.0.0.1:" + proxy.port()));
    }

    ConnectionFactorySpec withClass(String otherClassName) {
        return new ConnectionFactorySpec(jars, otherClassName, url, properties, lookup, login);
    }

    ConnectionFactorySpec withUrl(String otherUrl) {
        return new ConnectionFactorySpec(jars, className, otherUrl, properties, lookup, login);
    }

    /** Returns this specification for connections of this user. */
    public ConnectionFactorySpec withLogin(Login otherLogin) {
        return new ConnectionFactorySpec(jars, className, url, properties, lookup, otherLogin);
    }

    /** Whether this is Epona's own client. */
    public boolean isEpona() {
        return className.startsWith("io.epona.jms.");
    }

    /** Creates the factory as {@link #create()} does, and returns the source of its connections. */
    ConnectionSupplier connections() throws ProviderException {
        return connectionsOf(create());
    }

    private ConnectionSupplier connectionsOf(ConnectionFactory factory) {
        return login == null
                ? factory::createConnection
                : () -> factory.createConnection(login.user(), login.password());
    }

    /** As {@link #connections}, for XA. */
    ConnectionSupplier xaConnections() throws ProviderException {
        XAConnectionFactory factory = createXa();
        return login == null
                ? factory::createXAConnection
                : () -> factory.createXAConnection(login.user(), login.password());
    }

    /**
     * Creates the factory. The provider's class loader becomes the context class loader of this thread, and so of the
     * threads that it starts.
     *
     * @throws ProviderException if the factory cannot be loaded, created or looked up
     */
    public ConnectionFactory create() throws ProviderException {
        return as(ConnectionFactory.class, createObject());
    }

    /** As {@link #create()}, for XA. The result need not also be a ConnectionFactory. */
    public XAConnectionFactory createXa() throws ProviderException {
        return as(XAConnectionFactory.class, createObject());
    }

    /** As {@link #create()}, for a class that is either a driver or a ConnectionFactory. */
    BenchmarkDriver createDriver() throws ProviderException {
        return createDriver(connections -> new JmsBenchmarkDriver(connections::connect));
    }

    /** @param jmsDriver creates the driver if the class is a ConnectionFactory */
    BenchmarkDriver createDriver(Function<ConnectionSupplier, BenchmarkDriver> jmsDriver) throws ProviderException {
        Object created = createObject();
        if (!(created instanceof BenchmarkDriver driver)) {
            return jmsDriver.apply(connectionsOf(as(ConnectionFactory.class, created)));
        } else if (login != null) {
            throw new ProviderException("a login requires a JMS client: class=" + className);
        }
        return driver;
    }

    private static <T> T as(Class<T> type, Object factory) throws ProviderException {
        if (type.isInstance(factory)) {
            return type.cast(factory);
        }
        throw new ProviderException("not a " + type.getName() + ": class="
                + (factory == null ? null : factory.getClass().getName()));
    }

    private Object createObject() throws ProviderException {
        ClassLoader loader =
                jars.isEmpty() ? ConnectionFactorySpec.class.getClassLoader() : ProviderClassLoader.of(jars);
        Thread.currentThread().setContextClassLoader(loader);
        try {
            return lookup == null ? instantiate(loader) : lookUp();
        } catch (ClassNotFoundException | LinkageError e) {
            throw new ProviderException("class not loaded: class=" + className + " problem=" + e + " jars=" + jars, e);
        } catch (InvocationTargetException e) {
            throw new ProviderException(
                    "factory threw an exception: class=" + className + " problem=" + e.getCause(), e);
        } catch (ReflectiveOperationException e) {
            throw new ProviderException("cannot create factory: class=" + className + " problem=" + e, e);
        } catch (NamingException e) {
            throw new ProviderException("lookup failed: name=" + lookup + " problem=" + e, e);
        }
    }

    private Object lookUp() throws NamingException {
        Properties environment = new Properties();
        environment.putAll(properties);
        environment.put("java.naming.factory.initial", className);
        if (url != null) {
            environment.put("java.naming.provider.url", url);
        }
        return new InitialContext(environment).lookup(lookup);
    }

    private Object instantiate(ClassLoader loader) throws ReflectiveOperationException {
        Class<?> type = loader.loadClass(className);
        Object factory;
        Constructor<?> withUrl = constructor(type);
        if (url == null) {
            factory = type.getConstructor().newInstance();
        } else if (withUrl != null) {
            factory = withUrl.newInstance(url);
        } else {
            factory = type.getConstructor().newInstance();
            urlSetter(type).invoke(factory, url);
        }
        for (Map.Entry<String, String> property : new LinkedHashMap<>(properties).entrySet()) {
            set(factory, property.getKey(), property.getValue());
        }
        return factory;
    }

    private static Constructor<?> constructor(Class<?> type) {
        try {
            return type.getConstructor(String.class);
        } catch (NoSuchMethodException _) {
            // The caller falls back to a setter.
            return null;
        }
    }

    private static Method urlSetter(Class<?> type) throws NoSuchMethodException {
        for (String name : URL_SETTERS) {
            for (Method method : type.getMethods()) {
                if (method.getName().equals(name)
                        && List.of(method.getParameterTypes()).equals(List.of(String.class))) {
                    return method;
                }
            }
        }
        throw new NoSuchMethodException("neither a constructor for the URL nor a setter: setters=" + URL_SETTERS);
    }

    private static void set(Object factory, String name, String value) throws ReflectiveOperationException {
        String setter = "set" + Character.toUpperCase(name.charAt(0)) + name.substring(1);
        for (Method method : factory.getClass().getMethods()) {
            if (method.getName().equals(setter) && method.getParameterCount() == 1) {
                method.invoke(factory, converted(value, method.getParameterTypes()[0]));
                return;
            }
        }
        try {
            factory.getClass()
                    .getMethod("setProperty", String.class, String.class)
                    .invoke(factory, name, value);
        } catch (NoSuchMethodException _) {
            throw new NoSuchMethodException("neither a setter for the property nor setProperty: name=" + name);
        }
    }

    private static Object converted(String value, Class<?> type) {
        if (type == int.class || type == Integer.class) {
            return Integer.valueOf(value);
        }
        if (type == long.class || type == Long.class) {
            return Long.valueOf(value);
        }
        return type == boolean.class || type == Boolean.class ? Boolean.valueOf(value) : value;
    }

    /** Describes the factory for the result file. Hides the values of properties whose names suggest a secret. */
    public Map<String, Object> describe() {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("class", className);
        map.put("url", url);
        map.put("lookup", lookup);
        Map<String, Object> shown = new LinkedHashMap<>();
        properties.forEach((name, value) -> shown.put(name, Secrets.isSecret(name) ? Secrets.HIDDEN : value));
        map.put("properties", shown);
        map.put("jars", jars.stream().map(jar -> jar.getFileName().toString()).toList());
        return map;
    }
}
