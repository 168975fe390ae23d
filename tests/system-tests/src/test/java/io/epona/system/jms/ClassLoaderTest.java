package io.epona.system.jms;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaConnectionFactory;
import io.epona.testing.Extended;
import jakarta.jms.JMSContext;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.WeakReference;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.LongBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

/** An application's class loader can be garbage-collected after undeployment, as application servers require. */
@Extended
class ClassLoaderTest extends JmsTest {
    private static URL url(String entry) {
        try {
            return new File(entry).toURI().toURL();
        } catch (MalformedURLException e) {
            throw new IllegalArgumentException(e);
        }
    }

    /** A loader with its own copy of all non-JDK classes, like an application that bundles Epona. */
    private static URLClassLoader newWhole() {
        String[] path = System.getProperty("java.class.path").split(File.pathSeparator);
        return new URLClassLoader(
                Arrays.stream(path).map(ClassLoaderTest::url).toArray(URL[]::new),
                ClassLoader.getPlatformClassLoader());
    }

    /** A loader with its own application classes that shares Epona, like an application in a server. */
    private static URLClassLoader newPart() {
        return new URLClassLoader(new URL[0], ClassLoaderTest.class.getClassLoader()) {
            @Override
            protected Class<?> loadClass(String name, boolean isToResolve) throws ClassNotFoundException {
                if (!name.startsWith(ClassLoaderSample.class.getName())) {
                    return super.loadClass(name, isToResolve);
                }
                synchronized (getClassLoadingLock(name)) {
                    Class<?> known = findLoadedClass(name);
                    return known == null ? define(name) : known;
                }
            }

            private Class<?> define(String name) throws ClassNotFoundException {
                try (InputStream bytes = getResourceAsStream(name.replace('.', '/') + ".class")) {
                    byte[] all = bytes.readAllBytes();
                    return defineClass(name, all, 0, all.length);
                } catch (IOException e) {
                    throw new ClassNotFoundException(name, e);
                }
            }
        };
    }

    /** Runs the sample on a long-lived thread, as a server does, and returns a weak reference to its class loader. */
    private static WeakReference<ClassLoader> use(
            ExecutorService server,
            URLClassLoader loader,
            Class<?> application,
            Runnable whileConnected,
            String... uris)
            throws Exception {
        WeakReference<ClassLoader> trace = new WeakReference<>(loader);
        server.submit(() -> {
                    Thread.currentThread().setContextClassLoader(loader);
                    try (loader) {
                        @SuppressWarnings("unchecked")
                        BiConsumer<String, Runnable> sample =
                                (BiConsumer<String, Runnable>) loader.loadClass(application.getName())
                                        .getConstructor()
                                        .newInstance();
                        for (String uri : uris) {
                            sample.accept(uri, whileConnected);
                        }
                    } finally {
                        Thread.currentThread().setContextClassLoader(null);
                    }
                    return null;
                })
                .get(60, TimeUnit.SECONDS);
        return trace;
    }

    /**
     * Collects garbage as a JVM does before it runs out of memory. JDK 25 refers softly to the class of the last record
     * whose {@code equals} it has linked, which is no leak.
     */
    private static void clearSoftReferences() {
        int wholeHeap = Math.toIntExact(Runtime.getRuntime().maxMemory() / Long.BYTES);
        assertThrows(OutOfMemoryError.class, () -> LongBuffer.allocate(wholeHeap));
    }

    private static void assertGone(WeakReference<ClassLoader> trace) throws InterruptedException {
        for (int i = 0; i < 100 && trace.get() != null; i++) {
            clearSoftReferences();
            TimeUnit.MILLISECONDS.sleep(50);
        }
        assertNull(trace.get(), "something refers to the class loader");
    }

    @Test
    void shouldLeakNothingAfterTheLastClose() throws Exception {
        ExecutorService server = Executors.newSingleThreadExecutor();
        try {
            server.submit(() -> {}).get();
            Set<Thread> before = Thread.getAllStackTraces().keySet();
            WeakReference<ClassLoader> trace = use(server, newWhole(), ClassLoaderSample.class, () -> {}, uri(), uri());
            Set<Thread> more = new HashSet<>(Thread.getAllStackTraces().keySet());
            more.removeAll(before);
            more.removeIf(thread ->
                    !thread.getName().startsWith("epona") && !thread.getName().contains("vent"));
            // The test's broker runs in this JVM too, and starts these threads when it needs them.
            more.removeIf(thread -> thread.getName().equals("epona-journal-reader"));
            assertEquals(Set.of(), more);
            assertGone(trace);
        } finally {
            server.shutdown();
        }
    }

    @Test
    void shouldNotLeakAnApplicationWhileOthersKeepRunning() throws Exception {
        ExecutorService server = Executors.newSingleThreadExecutor();
        // The application that connects first is the one undeployed.
        try (JMSContext other = shareWith(server)) {
            assertGone(use(server, newPart(), ClassLoaderSample.class, () -> {}, uri(), vmUri()));
            other.createProducer().send(other.createQueue("other"), "still there");
            assertEquals(
                    "still there",
                    other.createConsumer(other.createQueue("other")).receiveBody(String.class, TIMEOUT_MS));
        } finally {
            server.shutdown();
        }
    }

    private JMSContext shareWith(ExecutorService server) throws Exception {
        JMSContext[] other = new JMSContext[1];
        Runnable connect = () -> {
            // Another application calls through this one.
            Thread.currentThread().setContextClassLoader(ClassLoaderTest.class.getClassLoader());
            other[0] = new EponaConnectionFactory(uri()).createContext();
        };
        assertGone(use(server, newPart(), ClassLoaderSample.class, connect, uri()));
        return other[0];
    }

    @Test
    void shouldReleaseBranchesThatCanNoLongerBeEnded() throws Exception {
        ExecutorService server = Executors.newSingleThreadExecutor();
        try {
            assertGone(use(server, newPart(), ClassLoaderSample.Interrupted.class, () -> {}, uri()));
        } finally {
            server.shutdown();
        }
    }

    @Test
    void shouldNotLeakUnclosedConnectionsOnceTheirRuntimeIsClosed() throws Exception {
        ExecutorService server = Executors.newSingleThreadExecutor();
        try {
            assertGone(use(server, newWhole(), ClassLoaderSample.Forgetting.class, () -> {}, uri()));
        } finally {
            server.shutdown();
        }
    }

    @Test
    void shouldNotLeakAnEmbeddedBroker() throws Exception {
        ExecutorService server = Executors.newSingleThreadExecutor();
        try {
            assertGone(use(server, newWhole(), ClassLoaderSample.Embedding.class, () -> {}, uri()));
        } finally {
            server.shutdown();
        }
    }

    @Test
    void shouldConnectWhileTheLastConnectionCloses() throws Exception {
        ExecutorService applications = Executors.newFixedThreadPool(3);
        try {
            List<Future<?>> all = List.of(
                    applications.submit(() -> openAndClose(uri())),
                    applications.submit(() -> openAndClose(uri())),
                    applications.submit(() -> openAndClose(vmUri())));
            for (Future<?> each : all) {
                each.get(60, TimeUnit.SECONDS);
            }
        } finally {
            applications.shutdown();
        }
    }

    private static void openAndClose(String uri) {
        EponaConnectionFactory factory = new EponaConnectionFactory(uri);
        for (int i = 0; i < 200; i++) {
            try (JMSContext context = factory.createContext()) {
                assertTrue(context.getAutoStart());
                context.createProducer().send(context.createTemporaryQueue(), "text");
            }
        }
    }
}
