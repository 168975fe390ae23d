package io.epona.perf.cli;

import io.epona.jms.EponaConnectionFactory;
import jakarta.jms.CompletionListener;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;

/** A client that delivers every message, but confirms each send before the broker has. */
public final class HastyConnectionFactory implements ConnectionFactory {
    private final ConnectionFactory real;

    public HastyConnectionFactory(String url) {
        real = new EponaConnectionFactory(url);
    }

    private static <T> T wrap(Class<T> type, Object target) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (_, method, arguments) -> call(target, method, arguments)));
    }

    private static Object call(Object target, Method method, Object[] arguments) throws Throwable {
        if (target instanceof MessageProducer producer && method.getName().equals("send")) {
            // Epona does not wait for a non-persistent send.
            producer.send((Message) arguments[0], DeliveryMode.NON_PERSISTENT, Message.DEFAULT_PRIORITY, 0);
            if (arguments[arguments.length - 1] instanceof CompletionListener listener) {
                listener.onCompletion((Message) arguments[0]);
            }
            return null;
        }
        try {
            Object result = method.invoke(target, arguments);
            Class<?> type = method.getReturnType();
            return type == Session.class || type == MessageProducer.class ? wrap(type, result) : result;
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    @Override
    public Connection createConnection() throws JMSException {
        return wrap(Connection.class, real.createConnection());
    }

    @Override
    public Connection createConnection(String userName, String password) {
        throw new UnsupportedOperationException();
    }

    @Override
    public JMSContext createContext() {
        throw new UnsupportedOperationException();
    }

    @Override
    public JMSContext createContext(String userName, String password) {
        throw new UnsupportedOperationException();
    }

    @Override
    public JMSContext createContext(String userName, String password, int sessionMode) {
        throw new UnsupportedOperationException();
    }

    @Override
    public JMSContext createContext(int sessionMode) {
        throw new UnsupportedOperationException();
    }
}
