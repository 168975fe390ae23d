package io.epona.perf.provider;

import java.lang.reflect.InvocationTargetException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Administers Epona's shards. Uses reflection, because the harness is not compiled against any provider. */
public final class EponaShardAdmin implements AutoCloseable {
    private static final String ADMIN_PACKAGE = "io.epona.jms.admin.";

    private final Object admin;
    private final Object shards;
    private final Object moveOptions;

    EponaShardAdmin(List<Path> jars, String url) throws ProviderException {
        ClassLoader loader = ProviderClassLoader.of(jars);
        moveOptions = call(() -> loader.loadClass(ADMIN_PACKAGE + "MoveOptions")
                .getField("DEFAULT")
                .get(null));
        admin = call(() -> loader.loadClass(ADMIN_PACKAGE + "EponaAdmin")
                .getMethod("connect", String.class)
                .invoke(null, url));
        shards = get(admin, "shards");
    }

    /** Connects to the deployment that the factory's URL leads to. */
    public static EponaShardAdmin connect(ConnectionFactorySpec factory) throws ProviderException {
        return new EponaShardAdmin(factory.jars(), factory.url());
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
            throw new ProviderException("cannot administer the shards: problem=" + problem, e);
        }
    }

    @FunctionalInterface
    private interface ReflectiveCall {
        Object run() throws ReflectiveOperationException;
    }
}
