package io.epona.bridge.provider;

import jakarta.jms.JMSException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Calls the extensions of clients that the bridge is not compiled against. */
final class Reflection {
    /** The public methods without parameters, by name. Cached, because some are called for each message. */
    private static final ClassValue<Map<String, Method>> GETTERS = new ClassValue<>() {
        @Override
        protected Map<String, Method> computeValue(Class<?> type) {
            return Stream.of(type.getMethods())
                    .filter(method -> method.getParameterCount() == 0)
                    .collect(Collectors.toUnmodifiableMap(Method::getName, method -> method, (one, other) -> one));
        }
    };

    private Reflection() {}

    /** Calls the public method of this name that takes these arguments, none of which is null. */
    static Object call(Object target, String name, Object... arguments) throws JMSException {
        Object unwrapped = JavaxAdapter.unwrap(target);
        try {
            Method method =
                    arguments.length == 0 ? GETTERS.get(unwrapped.getClass()).get(name) : null;
            if (method == null) {
                Class<?>[] types =
                        Stream.of(arguments).map(Reflection::parameterType).toArray(Class<?>[]::new);
                method = unwrapped.getClass().getMethod(name, types);
            }
            return method.invoke(unwrapped, arguments);
        } catch (ReflectiveOperationException e) {
            throw failure(e);
        }
    }

    private static Class<?> parameterType(Object argument) {
        if (argument instanceof Integer) {
            return int.class;
        }
        return argument instanceof Boolean ? boolean.class : argument.getClass();
    }

    /** A field that the class of an unwrapped object declares. */
    static Field field(Object target, String name) throws NoSuchFieldException {
        Field field = target.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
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
