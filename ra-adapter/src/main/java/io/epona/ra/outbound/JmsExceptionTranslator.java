package io.epona.ra.outbound;

import jakarta.jms.IllegalStateException;
import jakarta.jms.IllegalStateRuntimeException;
import jakarta.jms.JMSException;
import jakarta.jms.JMSRuntimeException;

/** Converts between the unchecked exceptions of the simplified API and the checked ones of the classic API. */
final class JmsExceptionTranslator {
    private static final int MAX_CAUSES = 20;

    private JmsExceptionTranslator() {}

    /** A call that the classic API delegates to the simplified API. */
    interface Call<T> {
        T call() throws JMSException;
    }

    /** A call without a result. */
    interface Action {
        void run() throws JMSException;
    }

    static <T> T get(Call<T> call) throws JMSException {
        try {
            return call.call();
        } catch (JMSRuntimeException e) {
            throw checked(e);
        }
    }

    static void run(Action action) throws JMSException {
        get(() -> {
            action.run();
            return null;
        });
    }

    /** Returns the client's original checked exception, or wraps {@code e} if there is none. */
    static JMSException checked(JMSRuntimeException e) {
        return e.getCause() instanceof JMSException original
                ? original
                : withCause(e.getMessage(), e.getErrorCode(), e);
    }

    /** Finds the client's exception among the causes of a server's failure to allocate a connection. */
    static JMSException unwrapped(Exception failure) {
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++) {
            if (cause instanceof JMSException jms) {
                return jms;
            } else if (cause instanceof JMSRuntimeException jms) {
                return checked(jms);
            }
            cause = cause.getCause();
        }
        return withCause("server could not allocate a connection: cause=" + failure.getMessage(), null, failure);
    }

    static JMSException withCause(String reason, String code, Exception cause) {
        JMSException exception = new JMSException(reason, code);
        exception.setLinkedException(cause);
        exception.initCause(cause);
        return exception;
    }

    /** The exception for a method that the specification forbids in a web or EJB container. */
    static IllegalStateException forbidden(String method) {
        return new IllegalStateException("method is not allowed in a Jakarta EE server: method=" + method);
    }

    /** The same for the simplified API. */
    static IllegalStateRuntimeException forbiddenUnchecked(String method) {
        return new IllegalStateRuntimeException(forbidden(method).getMessage());
    }
}
