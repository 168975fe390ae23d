package io.epona.spring;

import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.ExceptionListener;
import jakarta.jms.JMSException;
import org.springframework.core.InfrastructureProxy;
import org.springframework.jms.connection.CachingConnectionFactory;

/**
 * A caching factory whose templates join the transaction of the listener that calls them.
 *
 * <p>Boot gives listener containers the target of a caching factory, so that they recover on their own. A container
 * binds its session to the thread under that target, whereas a template looks under the caching factory. Spring unwraps
 * an {@link InfrastructureProxy} before it uses it as such a key, so both have the same one.
 *
 * <p>Not final, because tracing libraries and tests wrap this bean in a subclass.
 */
class SpringCachingConnectionFactory extends CachingConnectionFactory implements InfrastructureProxy {
    private final ConnectionFactory target;

    SpringCachingConnectionFactory(ConnectionFactory target) {
        super(target);
        this.target = target;
    }

    @Override
    public Object getWrappedObject() {
        return target;
    }

    /**
     * Does nothing. Boot makes this bean the exception listener of all listener containers, and a reset for one of
     * their failures would close the sessions in which templates are sending.
     */
    @Override
    public void onException(JMSException e) {
        // Only a failure of the shared connection itself resets it: see prepareConnection.
    }

    @Override
    protected void prepareConnection(Connection connection) throws JMSException {
        super.prepareConnection(connection);
        if (isReconnectOnException()) {
            ExceptionListener others = connection.getExceptionListener();
            connection.setExceptionListener(e -> {
                super.onException(e);
                others.onException(e);
            });
        }
    }

    @Override
    public void destroy() {
        super.destroy();
        if (target instanceof SpringClientIdConnectionFactory shared) {
            shared.destroy();
        }
    }
}
