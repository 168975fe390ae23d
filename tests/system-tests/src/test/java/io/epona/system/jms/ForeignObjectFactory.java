package io.epona.system.jms;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;

/** Creates objects of "another provider": they behave like Epona's, but are not instances of its classes. */
final class ForeignObjectFactory {
    private ForeignObjectFactory() {}

    static <T> T of(Class<T> type, T own) {
        return type.cast(Proxy.newProxyInstance(
                ForeignObjectFactory.class.getClassLoader(), new Class<?>[] {type}, (_, method, args) -> {
                    try {
                        return method.invoke(own, args);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }
}
