package io.epona.perf.provider;

import jakarta.jms.ConnectionFactory;
import java.lang.reflect.InvocationTargetException;

/** Administers Epona. Uses reflection, because the harness is not compiled against any provider. */
final class ReflectiveEponaAdmin implements AutoCloseable {
    private final Object admin;

    private ReflectiveEponaAdmin(ClassLoader loader, String url, Object user, Object password)
            throws ProviderException {
        admin = call(() -> loader.loadClass("io.epona.jms.admin.EponaAdmin")
                .getMethod("connect", String.class, String.class, String.class)
                .invoke(null, url, user, password));
    }

    /** Connects to the broker of this factory, as the user of its connections. */
    static ReflectiveEponaAdmin connect(ConnectionFactorySpec spec) throws ProviderException {
        ConnectionFactory factory = spec.create();
        Login login = spec.login();
        return new ReflectiveEponaAdmin(
                factory.getClass().getClassLoader(),
                (String) get(factory, "uri"),
                login == null ? get(factory, "getUserName") : login.user(),
                login == null ? get(factory, "getPassword") : login.password());
    }

    /** Deletes a destination with its messages, if it exists. */
    void delete(String name, boolean isTopic) throws ProviderException {
        call(() -> {
            Class<?> type = admin.getClass();
            boolean exists =
                    type.getMethod(isTopic ? "topic" : "queue", String.class).invoke(admin, name) != null;
            return exists
                    ? type.getMethod(isTopic ? "deleteTopic" : "deleteQueue", String.class, boolean.class)
                            .invoke(admin, name, true)
                    : null;
        });
    }

    @Override
    public void close() throws ProviderException {
        get(admin, "close");
    }

    private static Object get(Object target, String method) throws ProviderException {
        return call(() -> target.getClass().getMethod(method).invoke(target));
    }

    private static Object call(ReflectiveCall call) throws ProviderException {
        try {
            return call.run();
        } catch (ReflectiveOperationException e) {
            Throwable problem = e instanceof InvocationTargetException ? e.getCause() : e;
            throw new ProviderException("cannot administer the broker: problem=" + problem, e);
        }
    }

    @FunctionalInterface
    private interface ReflectiveCall {
        Object run() throws ReflectiveOperationException;
    }
}
