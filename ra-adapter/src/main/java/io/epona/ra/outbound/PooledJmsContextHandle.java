package io.epona.ra.outbound;

import io.epona.jms.errors.JmsExceptionFactory;
import jakarta.jms.Destination;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSProducer;
import jakarta.jms.QueueBrowser;
import jakarta.jms.XAJMSContext;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.function.Function;

/**
 * The simplified API on a pooled connection: proxies of a context and its producers and consumers, which delegate to
 * the client and reject the methods that the specification forbids in a server. Single-threaded, like a context.
 */
final class PooledJmsContextHandle {
    private static final Set<String> FORBIDDEN = Set.of(
            "createContext",
            "setClientID",
            "setExceptionListener",
            "stop",
            "setAsync",
            "setMessageListener",
            "getMessageListener");

    private final PooledConnectionHandle connection;
    private final PooledSessionHandle session;
    private volatile boolean isAutoStarting = true;

    /** Handles the methods that are neither rejected nor those of {@link Object}. */
    private interface Handler {
        Object invoke(Object proxy, Method method, Object[] arguments) throws JMSException;
    }

    private PooledJmsContextHandle(PooledConnectionHandle connection, PooledSessionHandle session) {
        this.connection = connection;
        this.session = session;
    }

    static XAJMSContext of(PooledConnectionHandle connection, PooledSessionHandle session) {
        return proxy(XAJMSContext.class, new PooledJmsContextHandle(connection, session)::ofContext);
    }

    private static <T> T proxy(Class<T> type, Handler handler) {
        ClassLoader loader = PooledJmsContextHandle.class.getClassLoader();
        return type.cast(Proxy.newProxyInstance(loader, new Class<?>[] {type}, (proxy, method, arguments) -> {
            String name = method.getName();
            if (FORBIDDEN.contains(name)) {
                throw JmsExceptionTranslator.forbiddenUnchecked(
                        method.getDeclaringClass().getSimpleName() + "." + name);
            }
            try {
                return switch (name) {
                    case "equals" -> proxy == arguments[0];
                    case "hashCode" -> System.identityHashCode(proxy);
                    case "toString" -> "pooled " + type.getSimpleName();
                    default -> handler.invoke(proxy, method, arguments);
                };
            } catch (JMSException e) {
                throw JmsExceptionFactory.unchecked(e);
            }
        }));
    }

    private static Object call(Object target, Method method, Object[] arguments) {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            // The simplified API has no checked exceptions.
            throw (RuntimeException) e.getCause();
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("method of the JMS API is not accessible: method=" + method, e);
        }
    }

    private static Object run(JmsExceptionTranslator.Action action) throws JMSException {
        action.run();
        return null;
    }

    private Object ofContext(Object proxy, Method method, Object[] arguments) throws JMSException {
        if (method.getName().equals("close")) {
            return run(connection::close);
        }
        session.checkOpen();
        return switch (method.getName()) {
            case "getContext" -> proxy;
            case "getXAResource" -> session.getXAResource();
            case "start" -> run(connection::start);
            case "commit" -> run(session::commit);
            case "rollback" -> run(session::rollback);
            case "recover" -> run(session::recover);
            case "acknowledge" -> run(session.mode()::acknowledge);
            case "getTransacted" -> session.getTransacted();
            case "getSessionMode" -> session.getAcknowledgeMode();
            case "getAutoStart" -> isAutoStarting;
            case "setAutoStart" -> run(() -> isAutoStarting = (boolean) arguments[0]);
            case "createTemporaryQueue" -> session.createTemporaryQueue();
            case "createTemporaryTopic" -> session.createTemporaryTopic();
            case "createProducer" -> producer(new RebindingPooledProducer(session.binding(), session.mode()));
            case "createBrowser" -> browser((QueueBrowser) call(session.pinnedContext(), method, arguments));
            default ->
                method.getReturnType() == JMSConsumer.class
                        ? consumer(openConsumer(method, arguments))
                        : call(session.context(), method, arguments);
        };
    }

    private static JMSProducer producer(RebindingPooledProducer producer) {
        return proxy(JMSProducer.class, (proxy, method, arguments) -> {
            JMSProducer target = method.getName().equals("send") ? producer.enlisted() : producer.settings();
            Object result = call(target, method, arguments);
            return result == target ? proxy : result;
        });
    }

    private QueueBrowser browser(QueueBrowser browser) {
        session.opened(browser);
        return browser;
    }

    private RebindingPooledConsumer openConsumer(Method method, Object[] arguments) throws JMSException {
        boolean isDurable = method.getName().endsWith("DurableConsumer");
        Function<JMSContext, JMSConsumer> opener = context -> (JMSConsumer) call(context, method, arguments);
        return new RebindingPooledConsumer(session, (Destination) arguments[0], isDurable, opener);
    }

    private JMSConsumer consumer(RebindingPooledConsumer consumer) throws JMSException {
        if (isAutoStarting) {
            connection.start();
        }
        return proxy(JMSConsumer.class, (proxy, method, arguments) -> switch (method.getName()) {
            case "close" -> run(consumer::close);
            case "getMessageSelector" -> call(consumer.settings(), method, arguments);
            default -> call(consumer.enlisted(), method, arguments);
        });
    }
}
