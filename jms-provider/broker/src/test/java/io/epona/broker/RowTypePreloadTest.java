package io.epona.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.epona.protocol.report.Merged;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A broker with its own copy of all classes, as in a new JVM, reads the annotations of the rows before any report. */
class RowTypePreloadTest {
    private final CompletableFuture<Thread> annotationReader = new CompletableFuture<>();

    /** Runs in the new class loader. */
    public static final class Starter implements Callable<AutoCloseable> {
        @Override
        public AutoCloseable call() throws BrokerStartException {
            return EponaBroker.builder().inMemory().port(0).start();
        }
    }

    @Test
    void shouldReflectOnAThreadThatEndsWithTheBroker() throws Exception {
        try (URLClassLoader loader = newLoader()) {
            Callable<?> starter = (Callable<?>)
                    loader.loadClass(Starter.class.getName()).getConstructor().newInstance();
            AutoCloseable broker = (AutoCloseable) starter.call();
            try (broker) {
                assertEquals(
                        "epona-report-types",
                        annotationReader.get(30, TimeUnit.SECONDS).getName());
            }
            assertFalse(annotationReader.get().isAlive());
        }
    }

    private URLClassLoader newLoader() throws Exception {
        String[] path = System.getProperty("java.class.path").split(File.pathSeparator);
        URL[] urls = new URL[path.length];
        for (int i = 0; i < path.length; i++) {
            urls[i] = new File(path[i]).toURI().toURL();
        }
        return new URLClassLoader(urls, ClassLoader.getPlatformClassLoader()) {
            @Override
            protected Class<?> findClass(String name) throws ClassNotFoundException {
                if (name.equals(Merged.class.getName())) {
                    annotationReader.complete(Thread.currentThread());
                }
                return super.findClass(name);
            }
        };
    }
}
