package io.epona.jms.facade;

import io.epona.jms.errors.JmsExceptionFactory;
import jakarta.jms.JMSException;

/** Calls the classic API and converts its checked exceptions to the simplified API's runtime exceptions. */
public final class UncheckedJmsCalls {
    private UncheckedJmsCalls() {}

    /** A call that returns a value. */
    public interface Call<T> {
        T call() throws JMSException;
    }

    /** A call that returns nothing. */
    interface Action {
        void run() throws JMSException;
    }

    public static <T> T get(Call<T> call) {
        try {
            return call.call();
        } catch (JMSException e) {
            throw JmsExceptionFactory.unchecked(e);
        }
    }

    static void run(Action action) {
        try {
            action.run();
        } catch (JMSException e) {
            throw JmsExceptionFactory.unchecked(e);
        }
    }
}
