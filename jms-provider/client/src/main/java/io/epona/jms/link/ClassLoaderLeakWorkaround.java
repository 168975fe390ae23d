package io.epona.jms.link;

import io.epona.logging.AsyncLogger;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.runtime.ObjectMethods;
import java.util.List;

/**
 * Works around a class loader leak. The JDK retains the last record class for which it generated {@code equals}, {@code
 * hashCode} or {@code toString}, and with it the loader of an undeployed application (JDK-8078641; later versions
 * retain it until memory is low).
 */
final class ClassLoaderLeakWorkaround {
    private static final AsyncLogger LOG = AsyncLogger.of(ClassLoaderLeakWorkaround.class);
    private static final List<String> METHODS = List.of("equals", "hashCode", "toString");

    /** Whether the client's classes belong to the JVM itself, and so are never undeployed. */
    static boolean isOnClassPath() {
        return ClassLoaderLeakWorkaround.class.getClassLoader() == ClassLoader.getSystemClassLoader();
    }

    /** Makes the JDK retain one of its own classes instead. */
    void clear() {
        if (isOnClassPath()) {
            return;
        }
        try {
            MethodHandles.Lookup lookup = MethodHandles.lookup();
            MethodHandle getter = lookup.findVirtual(Thread.class, "getName", MethodType.methodType(String.class));
            for (String method : METHODS) {
                ObjectMethods.bootstrap(lookup, method, MethodHandle.class, Thread.class, "name", getter);
            }
        } catch (Throwable e) {
            LOG.debug("the JDK may retain a record class, and with it a class loader", e);
        }
    }
}
