package io.epona.jms;

import io.epona.jms.errors.JmsExceptionFactory;
import jakarta.jms.JMSException;

/** Calls the classic API and converts its checked exceptions to the simplified API's runtime exceptions. */
final class UncheckedJmsCalls {
    private UncheckedJmsCalls() {}

    /** A call that returns a value. */
    interface Call<T> {
        T call() throws JMSException;
    }

    /** A call that returns nothing. */
    interface Action {
        void run() throws JMSException;
    }

    static <T> T get(Call<T> call) {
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
