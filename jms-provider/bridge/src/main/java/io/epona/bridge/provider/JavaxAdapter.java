package io.epona.bridge.provider;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Enumeration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Presents an object of {@code javax.jms} through the interfaces of {@code jakarta.jms}, or the other way round. The
 * two APIs differ only in their package. Arguments, results and exceptions are adapted in turn.
 */
final class JavaxAdapter implements InvocationHandler {
    private static final String JAVAX = "javax.jms.";
    private static final String JAKARTA = "jakarta.jms.";

    /** By class, the counterparts of its {@code javax.jms} interfaces. */
    private static final ClassValue<Class<?>[]> JAKARTA_INTERFACES = new ClassValue<>() {
        @Override
        protected Class<?>[] computeValue(Class<?> type) {
            return supertypes(type)
                    .filter(each -> each.isInterface() && each.getName().startsWith(JAVAX))
                    .distinct()
                    .map(each -> counterpart(each, JavaxAdapter.class.getClassLoader()))
                    .toArray(Class<?>[]::new);
        }
    };

    /** By class, the methods that implement those of the other API. */
    private static final ClassValue<Map<Method, Method>> METHODS = new ClassValue<>() {
        @Override
        protected Map<Method, Method> computeValue(Class<?> type) {
            return new ConcurrentHashMap<>();
        }
    };

    private final Object target;

    private JavaxAdapter(Object target) {
        this.target = target;
    }

    /** Returns the object itself unless it implements an interface of {@code javax.jms}. */
    static Object toJakarta(Object object) {
        Class<?>[] interfaces = object == null ? new Class<?>[0] : JAKARTA_INTERFACES.get(object.getClass());
        return interfaces.length == 0
                ? object
                : Proxy.newProxyInstance(JavaxAdapter.class.getClassLoader(), interfaces, new JavaxAdapter(object));
    }

    /** The provider's own object. */
    static Object unwrap(Object object) {
        return object != null
                        && Proxy.isProxyClass(object.getClass())
                        && Proxy.getInvocationHandler(object) instanceof JavaxAdapter adapter
                ? adapter.target
                : object;
    }

    private static Stream<Class<?>> supertypes(Class<?> type) {
        return type == null
                ? Stream.empty()
                : Stream.concat(
                        Stream.of(type),
                        Stream.concat(
                                Stream.of(type.getInterfaces()).flatMap(JavaxAdapter::supertypes),
                                supertypes(type.getSuperclass())));
    }

    /** The type of the same name in the other API; any other type is its own counterpart. */
    private static Class<?> counterpart(Class<?> type, ClassLoader loader) {
        String name = type.getName();
        if (!name.startsWith(JAVAX) && !name.startsWith(JAKARTA)) {
            return type;
        }
        try {
            return loader.loadClass(
                    name.startsWith(JAVAX) ? name.replace(JAVAX, JAKARTA) : name.replace(JAKARTA, JAVAX));
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException("type is missing in one JMS API: type=" + name, e);
        }
    }

    @Override
    public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        Method implementation = METHODS.get(target.getClass()).computeIfAbsent(method, this::find);
        Object[] adapted = new Object[method.getParameterCount()];
        for (int i = 0; i < adapted.length; i++) {
            adapted[i] = adapt(arguments[i], implementation.getParameterTypes()[i]);
        }
        try {
            return adaptResult(implementation.invoke(target, adapted), method.getReturnType());
        } catch (InvocationTargetException e) {
            throw toJakartaException(e.getCause());
        }
    }

    /** The declared type decides, since one object may have several roles: Classic's browser is its own enumeration. */
    private static Object adaptResult(Object result, Class<?> type) {
        if (result != null && type == Enumeration.class) {
            return adapt((Enumeration<?>) result);
        }
        return type.getName().startsWith(JAKARTA) ? toJakarta(result) : result;
    }

    private static Enumeration<Object> adapt(Enumeration<?> elements) {
        return new Enumeration<>() {
            @Override
            public boolean hasMoreElements() {
                return elements.hasMoreElements();
            }

            @Override
            public Object nextElement() {
                return toJakarta(elements.nextElement());
            }
        };
    }

    private Method find(Method method) {
        ClassLoader loader = target.getClass().getClassLoader();
        Class<?>[] parameters = Stream.of(method.getParameterTypes())
                .map(type -> counterpart(type, loader))
                .toArray(Class<?>[]::new);
        try {
            return counterpart(method.getDeclaringClass(), loader).getMethod(method.getName(), parameters);
        } catch (NoSuchMethodException e) {
            throw new UnsupportedOperationException("JMS 1.1 has no such method: method=" + method, e);
        }
    }

    private static Object adapt(Object argument, Class<?> type) throws ReflectiveOperationException {
        Object unwrapped = unwrap(argument);
        if (unwrapped == null || type.isPrimitive() || type.isInstance(unwrapped)) {
            return unwrapped;
        } else if (unwrapped instanceof Throwable failure) {
            return toJakartaException(failure);
        }
        // A listener.
        return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, new JavaxAdapter(unwrapped));
    }

    private static Throwable toJakartaException(Throwable failure) throws ReflectiveOperationException {
        Class<?> type = supertypes(failure.getClass())
                .filter(each -> each.getName().startsWith(JAVAX))
                .findFirst()
                .orElse(null);
        if (type == null) {
            return failure;
        }
        Throwable adapted = (Throwable) counterpart(type, JavaxAdapter.class.getClassLoader())
                .getConstructor(String.class, String.class)
                .newInstance(
                        failure.getMessage(), type.getMethod("getErrorCode").invoke(failure));
        return adapted.initCause(failure);
    }
}
