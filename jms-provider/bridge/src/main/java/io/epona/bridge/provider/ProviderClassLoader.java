package io.epona.bridge.provider;

import io.epona.files.FileStatus;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Loads another provider's client. It shares only the JDK, the Jakarta Messaging API and the logging API with the
 * bridge, so that their libraries do not conflict.
 */
final class ProviderClassLoader extends URLClassLoader {
    private static final List<String> SHARED = List.of("jakarta.jms.", "org.slf4j.");

    static {
        registerAsParallelCapable();
    }

    /** @param classPath jars, and directories, which stand for their classes and their jars */
    ProviderClassLoader(List<Path> classPath) throws IOException {
        super(new URL[0], ClassLoader.getPlatformClassLoader());
        for (Path entry : classPath) {
            addURL(entry.toRealPath().toUri().toURL());
            if (FileStatus.isDirectory(entry)) {
                try (Stream<Path> files = Files.list(entry)) {
                    for (Path jar : files.filter(file -> file.toString().endsWith(".jar"))
                            .sorted()
                            .toList()) {
                        addURL(jar.toUri().toURL());
                    }
                }
            }
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        ClassLoader bridge = ProviderClassLoader.class.getClassLoader();
        // A client may bring more of SLF4J than the bridge has, such as org.slf4j.bridge.
        boolean isShared = SHARED.stream().anyMatch(name::startsWith)
                && bridge.getResource(name.replace('.', '/') + ".class") != null;
        return isShared ? bridge.loadClass(name) : super.loadClass(name, resolve);
    }
}
