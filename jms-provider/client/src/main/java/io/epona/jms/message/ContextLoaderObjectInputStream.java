package io.epona.jms.message;

import java.io.IOException;
import java.io.InputStream;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectStreamClass;

/** Deserializes with the thread's context class loader, which sees application classes that this library may not. */
final class ContextLoaderObjectInputStream extends ObjectInputStream {
    private final DeserializationFilter.Check check;

    /** @param check applies beside the filter of the JVM, such as {@code jdk.serialFilter}; null for none */
    ContextLoaderObjectInputStream(InputStream in, DeserializationFilter.Check check) throws IOException {
        super(in);
        this.check = check;
        if (check != null) {
            setObjectInputFilter(ObjectInputFilter.merge(check, getObjectInputFilter()));
            enableResolveObject(true);
        }
    }

    @Override
    protected Object resolveObject(Object object) throws IOException {
        check.checkObject(object);
        return object;
    }

    @Override
    protected Class<?> resolveClass(ObjectStreamClass description) throws IOException, ClassNotFoundException {
        // In a container this class is loaded by the container's loader, which does not see the application's classes.
        ClassLoader application = Thread.currentThread().getContextClassLoader();
        if (application != null) {
            try {
                return Class.forName(description.getName(), false, application);
            } catch (ClassNotFoundException e) {
                // The default lookup finds primitive types, and classes that the calling code has loaded itself.
                return super.resolveClass(description);
            }
        }
        return super.resolveClass(description);
    }
}
