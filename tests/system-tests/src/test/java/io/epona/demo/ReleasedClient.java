package io.epona.demo;

import jakarta.jms.ConnectionFactory;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;

/** Loads the client of a past build: its own classes, and the test class path for all others. */
public final class ReleasedClient extends URLClassLoader {
    private static final String OWN = "io.epona.";

    /** @param jars of the release */
    public ReleasedClient(List<Path> jars) throws IOException {
        super(new URL[0], ReleasedClient.class.getClassLoader());
        for (Path jar : jars) {
            addURL(jar.toUri().toURL());
        }
    }

    public ConnectionFactory factory(String uri) throws ReflectiveOperationException {
        return (ConnectionFactory) loadClass("io.epona.jms.EponaConnectionFactory")
                .getConstructor(String.class)
                .newInstance(uri);
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(OWN)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }
    }
}
