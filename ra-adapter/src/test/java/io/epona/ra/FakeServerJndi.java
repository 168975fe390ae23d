package io.epona.ra;

import java.lang.reflect.Proxy;
import java.util.Hashtable;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import javax.naming.Context;
import javax.naming.NameNotFoundException;
import javax.naming.spi.InitialContextFactory;

/** A server's JNDI. As in WildFly, only the thread that deploys an application sees its {@code java:} names. */
public final class FakeServerJndi implements InitialContextFactory {
    private static final Map<String, Supplier<Object>> BINDINGS = new ConcurrentHashMap<>();
    private static final ThreadLocal<Boolean> IN_BEAN = new ThreadLocal<>();

    /** Makes it the JVM's naming service until {@link #uninstall}. */
    static void install() {
        System.setProperty(Context.INITIAL_CONTEXT_FACTORY, FakeServerJndi.class.getName());
    }

    static void bind(String name, Object value) {
        Thread deployer = Thread.currentThread();
        BINDINGS.put(
                name,
                () -> !name.startsWith("java:") || Thread.currentThread() == deployer || IN_BEAN.get() != null
                        ? value
                        : null);
    }

    /** Gives the thread the bean's names until {@link #leaveBean}, as GlassFish does for a delivery. */
    static void enterBean() {
        IN_BEAN.set(true);
    }

    static void leaveBean() {
        IN_BEAN.remove();
    }

    static void uninstall() {
        System.clearProperty(Context.INITIAL_CONTEXT_FACTORY);
        BINDINGS.clear();
    }

    @Override
    public Context getInitialContext(Hashtable<?, ?> environment) {
        return (Context) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Context.class}, (context, method, arguments) -> {
                    Object found = BINDINGS.getOrDefault(arguments[0].toString(), () -> null)
                            .get();
                    if (found == null) {
                        throw new NameNotFoundException(arguments[0].toString());
                    }
                    return found;
                });
    }
}
