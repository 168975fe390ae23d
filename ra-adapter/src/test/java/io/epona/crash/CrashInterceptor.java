package io.epona.crash;

import jakarta.interceptor.AroundInvoke;
import jakarta.interceptor.InvocationContext;
import java.util.concurrent.Callable;
import javax.naming.InitialContext;

/**
 * Enlists the crash resource in the transaction of each bean call. With the system property {@code crash.first} it is
 * enlisted before the bean's resources, so that none is committed when it halts the server in {@code commit}; otherwise
 * after them, so that all are prepared.
 */
public class CrashInterceptor {
    private static final String FACTORY = "eis/crash";

    /** Calls the bean. */
    @AroundInvoke
    public Object call(InvocationContext bean) throws Exception {
        boolean isFirst = Boolean.getBoolean("crash.first");
        if (isFirst) {
            takePart();
        }
        Object result = bean.proceed();
        if (!isFirst) {
            takePart();
        }
        return result;
    }

    private static void takePart() throws Exception {
        Callable<?> door = InitialContext.doLookup(FACTORY);
        ((AutoCloseable) door.call()).close();
    }
}
