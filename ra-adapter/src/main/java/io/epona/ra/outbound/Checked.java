package io.epona.ra.outbound;

import jakarta.jms.IllegalStateException;
import jakarta.jms.IllegalStateRuntimeException;
import jakarta.jms.JMSException;
import jakarta.jms.JMSRuntimeException;

/** Turns the unchecked exceptions of the simplified API into the checked ones that the classic API throws, and back. */
final class Checked {
    private static final int MAX_CAUSES = 20;

    private Checked() {}

    /** What the classic API asks of the simplified one. */
    interface Call<T> {
        T call() throws JMSException;
    }

    /** Something without a result. */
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

    /** What the client threw in the first place. */
    static JMSException checked(JMSRuntimeException e) {
        return e.getCause() instanceof JMSException original
                ? original
                : withCause(e.getMessage(), e.getErrorCode(), e);
    }

    /** Why a server could not give a connection: what the client said, however often the server has wrapped it. */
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
        return withCause("server gives no connection: cause=" + failure.getMessage(), null, failure);
    }

    static JMSException withCause(String reason, String code, Exception cause) {
        JMSException exception = new JMSException(reason, code);
        exception.setLinkedException(cause);
        exception.initCause(cause);
        return exception;
    }

    /** For what the specification does not allow in a web or EJB container. */
    static IllegalStateException refused(String method) {
        return new IllegalStateException("method is not allowed in a Jakarta EE server: method=" + method);
    }

    /** The same for the simplified API. */
    static IllegalStateRuntimeException refusedUnchecked(String method) {
        return new IllegalStateRuntimeException(refused(method).getMessage());
    }
}
