package io.epona.perf.provider;

import io.epona.perf.driver.BenchmarkDriver;
import io.epona.perf.workload.BenchmarkWorkload;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Isolates a provider's client from the harness and its libraries to avoid version conflicts. Only {@code jakarta.jms}
 * and the driver interface are shared.
 */
final class ProviderClassLoader extends URLClassLoader {
    private static final Set<String> SHARED =
            Set.of("jakarta.jms", BenchmarkDriver.class.getPackageName(), BenchmarkWorkload.class.getPackageName());

    private static final Map<List<Path>, ProviderClassLoader> LOADERS = new ConcurrentHashMap<>();

    private final ClassLoader harness = ProviderClassLoader.class.getClassLoader();

    private ProviderClassLoader(List<Path> jars) {
        super("provider", urls(jars), ClassLoader.getPlatformClassLoader());
    }

    /**
     * Returns the cached loader for these jars, so that connecting to the next broker does not load the client again.
     */
    static ProviderClassLoader of(List<Path> jars) {
        return LOADERS.computeIfAbsent(List.copyOf(jars), ProviderClassLoader::new);
    }

    @Override
    protected Class<?> loadClass(String name, boolean isResolved) throws ClassNotFoundException {
        String packageName = name.substring(0, Math.max(0, name.lastIndexOf('.')));
        return SHARED.contains(packageName) ? harness.loadClass(name) : super.loadClass(name, isResolved);
    }

    private static URL[] urls(List<Path> jars) {
        URL[] urls = new URL[jars.size()];
        for (int i = 0; i < urls.length; i++) {
            try {
                urls[i] = jars.get(i).toUri().toURL();
            } catch (MalformedURLException e) {
                throw new IllegalArgumentException("not a path of a jar: path=" + jars.get(i), e);
            }
        }
        return urls;
    }
}
