package io.epona.perf.provider;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Reads the lag of Epona's standby from its primary. Uses reflection, because the harness is not compiled against any
 * provider.
 */
public final class SiteLagReader implements AutoCloseable {
    private final Object admin;

    public SiteLagReader(ConnectionFactorySpec factory) throws ProviderException, ReflectiveOperationException {
        admin = ProviderClassLoader.of(factory.jars())
                .loadClass("io.epona.jms.admin.EponaAdmin")
                .getMethod("connect", String.class)
                .invoke(null, factory.url());
    }

    /** The age of the oldest mark that the standby has not acknowledged. */
    public long lagMs() throws ReflectiveOperationException {
        List<Map<String, Object>> rows = new ArrayList<>();
        Consumer<Map<String, Object>> collector = rows::add;
        admin.getClass()
                .getMethod("forEachRow", String.class, String.class, Consumer.class)
                .invoke(admin, "site", "", collector);
        return (Long) rows.getFirst().get("lagMs");
    }

    @Override
    public void close() throws ReflectiveOperationException {
        admin.getClass().getMethod("close").invoke(admin);
    }
}
