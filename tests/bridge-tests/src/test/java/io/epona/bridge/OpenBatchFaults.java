package io.epona.bridge;

import io.epona.bridge.flow.Flow;
import io.epona.bridge.flow.FlowEnds;
import io.epona.bridge.flow.FlowSettings;
import io.epona.bridge.flow.Guarantee;
import io.epona.bridge.provider.MessageFeed;
import io.epona.bridge.provider.Provider;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.concurrent.atomic.AtomicInteger;

/** Flows that fail at a chosen call within a batch. */
final class OpenBatchFaults {
    static final int BATCH_SIZE = 4;
    static final int COUNT = 1 + 2 * BATCH_SIZE;
    static final int MAX_BODY_SIZE = 100;

    enum Fault {
        /** A receive fails, and its message is not returned. */
        RECEIVE,
        /** A send fails although the transaction has its message. */
        SEND,
        /** The target's session ends after a send, so that the next send or the commit fails. */
        TARGET_SESSION,
        /** The source fails when the target has the whole batch. */
        ACKNOWLEDGE;

        /**
         * A flow's first batch has one message, so the calls from 2 to this one hit each position in the second, and
         * the third.
         */
        int lastCall() {
            return this == ACKNOWLEDGE ? 3 : BATCH_SIZE + 2;
        }

        boolean isAtTarget() {
            return this == SEND || this == TARGET_SESSION;
        }
    }

    /** Sees each call after it has returned. */
    interface Observer {
        void onReturned(String method, Object[] arguments, Object result) throws JMSException;
    }

    private OpenBatchFaults() {}

    /** The observer sees the source's feed, and the target's provider and producer. */
    static Flow flow(Provider from, Provider to, String queue, Guarantee guarantee, Observer observer) {
        Provider source = observed(Provider.class, from, MessageFeed.class, observer);
        Provider target = observed(Provider.class, to, MessageProducer.class, observer);
        return new Flow(
                new FlowSettings(source, target, null, guarantee, null, BATCH_SIZE, MAX_BODY_SIZE, false, false),
                FlowEnds.parse("queue://" + queue));
    }

    /** @param part the type of the results that are observed too */
    static <T> T observed(Class<T> type, Object real, Class<?> part, Observer observer) {
        return type.cast(Proxy.newProxyInstance(
                OpenBatchFaults.class.getClassLoader(), new Class<?>[] {type}, (_, method, arguments) -> {
                    Object result;
                    try {
                        result = method.invoke(real, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                    if (type == part || part.isInstance(result)) {
                        observer.onReturned(method.getName(), arguments, result);
                    }
                    return part.isInstance(result) ? observed(part, result, part, observer) : result;
                }));
    }

    static final class Injector implements Observer {
        private final Fault fault;
        private final AtomicInteger callsUntilFault;
        private Session targetSession;

        Injector(Fault fault, AtomicInteger callsUntilFault) {
            this.fault = fault;
            this.callsUntilFault = callsUntilFault;
        }

        @Override
        public void onReturned(String method, Object[] arguments, Object result) throws JMSException {
            if (method.equals("producer")) {
                targetSession = (Session) arguments[0];
            } else if (isCounted(method, result) && callsUntilFault.decrementAndGet() == 0) {
                if (fault != Fault.TARGET_SESSION) {
                    throw new JMSException("injected");
                }
                targetSession.close();
            }
        }

        private boolean isCounted(String method, Object result) {
            return switch (fault) {
                case RECEIVE -> method.equals("receive") && result != null;
                case SEND, TARGET_SESSION -> method.equals("send");
                case ACKNOWLEDGE -> method.equals("acknowledge");
            };
        }
    }
}
