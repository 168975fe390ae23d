package io.epona.perf.provider;

import jakarta.jms.ConnectionFactory;
import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Administers Epona. Uses reflection, because the harness is not compiled against any provider. */
public final class ReflectiveEponaAdmin implements AutoCloseable {
    private static final String ADMIN_PACKAGE = "io.epona.jms.admin.";

    private final Object admin;
    private final Object shards;
    private final Object moveOptions;

    private ReflectiveEponaAdmin(ClassLoader loader, String url, Object user, Object password)
            throws ProviderException {
        moveOptions = call(() -> loader.loadClass(ADMIN_PACKAGE + "MoveOptions")
                .getField("DEFAULT")
                .get(null));
        admin = call(() -> loader.loadClass(ADMIN_PACKAGE + "EponaAdmin")
                .getMethod("connect", String.class, String.class, String.class)
                .invoke(null, url, user, password));
        shards = get(admin, "shards");
    }

    /** Connects to the broker of this factory, as the user of its connections. */
    public static ReflectiveEponaAdmin connect(ConnectionFactorySpec spec) throws ProviderException {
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

    void add(String url) throws ProviderException {
        call(() -> shards.getClass()
                .getMethod("add", String.class, moveOptions.getClass())
                .invoke(shards, url, moveOptions));
    }

    /** Moves all queues to these shards, and returns when their backlog has been handed over. */
    public void moveQueues(List<Integer> targets) throws ProviderException {
        call(() -> shards.getClass()
                .getMethod("move", String.class, Collection.class, boolean.class, moveOptions.getClass())
                .invoke(shards, "queue://#", targets, false, moveOptions));
    }

    /** The number of messages on each shard, in the order of their numbers. */
    public List<Long> messageCounts() throws ProviderException {
        List<Long> counts = new ArrayList<>();
        for (Object shard : (List<?>) get(get(shards, "status"), "shards")) {
            counts.add((Long) get(shard, "messages"));
        }
        return counts;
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
