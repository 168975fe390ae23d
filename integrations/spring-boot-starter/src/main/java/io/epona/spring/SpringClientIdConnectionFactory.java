package io.epona.spring;

import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.QueueConnection;
import jakarta.jms.TopicConnection;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.jms.connection.DelegatingConnectionFactory;
import org.springframework.jms.connection.SingleConnectionFactory;

/**
 * Lets all listener containers that set the same client id share one connection, since only one connection at a time
 * can have that id. A container without a client id keeps a connection of its own. Thread-safe.
 */
final class SpringClientIdConnectionFactory extends DelegatingConnectionFactory {
    private static final Class<?>[] INTERFACES = {Connection.class, QueueConnection.class, TopicConnection.class};

    private final Map<String, SingleConnectionFactory> shared = new ConcurrentHashMap<>();

    SpringClientIdConnectionFactory(ConnectionFactory target) {
        setTargetConnectionFactory(target);
    }

    @Override
    public Connection createConnection() throws JMSException {
        return (Connection) Proxy.newProxyInstance(
                Connection.class.getClassLoader(), INTERFACES, new Handle(super.createConnection()));
    }

    private SingleConnectionFactory newSharedFactory(String clientId) {
        SingleConnectionFactory factory = new SingleConnectionFactory(getTargetConnectionFactory());
        factory.setClientId(clientId);
        factory.setReconnectOnException(true);
        return factory;
    }

    /** Closes the shared connections. */
    void destroy() {
        shared.values().forEach(SingleConnectionFactory::destroy);
    }

    /** Exchanges its own connection for the shared one when it is given a client id. */
    private final class Handle implements InvocationHandler {
        private volatile Connection connection;

        Handle(Connection own) {
            connection = own;
        }

        @Override
        public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
            if (method.getName().equals("equals")) {
                return proxy == arguments[0];
            } else if (method.getName().equals("hashCode")) {
                return System.identityHashCode(proxy);
            } else if (method.getName().equals("setClientID") && arguments[0] instanceof String clientId) {
                share(clientId);
                return null;
            }
            try {
                return method.invoke(connection, arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        }

        private void share(String clientId) throws JMSException {
            connection.close();
            connection = shared.computeIfAbsent(clientId, SpringClientIdConnectionFactory.this::newSharedFactory)
                    .createConnection();
        }
    }
}
