package io.epona.bridge.provider;

import jakarta.jms.JMSException;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Calls the extensions of clients that the bridge is not compiled against. */
final class Reflection {
    /** The public methods, by name. Cached, because some are called for each message. */
    private static final ClassValue<Map<String, List<Signature>>> METHODS = new ClassValue<>() {
        @Override
        protected Map<String, List<Signature>> computeValue(Class<?> type) {
            return Stream.of(type.getMethods())
                    .collect(Collectors.groupingBy(
                            Method::getName, Collectors.mapping(Signature::new, Collectors.toList())));
        }
    };

    /** @param parameters with wrappers in place of primitive types */
    private record Signature(Executable executable, List<Class<?>> parameters) {
        Signature(Executable executable) {
            this(
                    executable,
                    MethodType.methodType(void.class, executable.getParameterTypes())
                            .wrap()
                            .parameterList());
        }

        boolean accepts(Object[] arguments) {
            boolean accepts = parameters.size() == arguments.length;
            for (int i = 0; accepts && i < arguments.length; i++) {
                accepts = arguments[i] == null || parameters.get(i).isInstance(arguments[i]);
            }
            return accepts;
        }
    }

    private Reflection() {}

    /**
     * Calls the public method of this name that takes these arguments.
     *
     * @param target a class, for a static method
     */
    static Object call(Object target, String name, Object... arguments) throws JMSException {
        Object unwrapped = JavaxAdapter.unwrap(target);
        Class<?> type = unwrapped instanceof Class<?> declaring ? declaring : unwrapped.getClass();
        try {
            return ((Method) find(METHODS.get(type).getOrDefault(name, List.of()), name, arguments))
                    .invoke(unwrapped, arguments);
        } catch (ReflectiveOperationException e) {
            throw failure(e);
        }
    }

    /** Calls the public constructor that takes these arguments. */
    static Object create(Class<?> type, Object... arguments) throws JMSException {
        List<Signature> all =
                Stream.of(type.getConstructors()).map(Signature::new).toList();
        try {
            return ((Constructor<?>) find(all, type.getName(), arguments)).newInstance(arguments);
        } catch (ReflectiveOperationException e) {
            throw failure(e);
        }
    }

    private static Executable find(List<Signature> overloads, String name, Object[] arguments)
            throws NoSuchMethodException {
        for (Signature overload : overloads) {
            if (overload.accepts(arguments)) {
                return overload.executable();
            }
        }
        throw new NoSuchMethodException(name);
    }

    /** A class of the client that an object belongs to. */
    static Class<?> load(Object sibling, String name) throws JMSException {
        try {
            return Class.forName(
                    name, false, JavaxAdapter.unwrap(sibling).getClass().getClassLoader());
        } catch (ClassNotFoundException e) {
            throw failure(e);
        }
    }

    /** The value of a field that the object's class or a superclass declares. */
    static Object get(Object target, String name) throws JMSException {
        Object unwrapped = JavaxAdapter.unwrap(target);
        try {
            return field(unwrapped.getClass(), name).get(unwrapped);
        } catch (ReflectiveOperationException e) {
            throw failure(e);
        }
    }

    static void set(Object target, String name, Object value) throws JMSException {
        Object unwrapped = JavaxAdapter.unwrap(target);
        try {
            field(unwrapped.getClass(), name).set(unwrapped, value);
        } catch (ReflectiveOperationException e) {
            throw failure(e);
        }
    }

    private static Field field(Class<?> type, String name) throws NoSuchFieldException {
        try {
            Field field = type.getDeclaredField(name);
            field.setAccessible(true);
            return field;
        } catch (NoSuchFieldException e) {
            if (type.getSuperclass() == null) {
                throw e;
            }
            return field(type.getSuperclass(), name);
        }
    }

    static JMSException failure(Throwable thrown) {
        Throwable cause = thrown instanceof InvocationTargetException ? thrown.getCause() : thrown;
        if (cause instanceof JMSException known) {
            return known;
        }
        JMSException failure = new JMSException(cause.toString());
        failure.initCause(cause);
        return failure;
    }
}
