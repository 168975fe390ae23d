package io.epona.spring;

import jakarta.jms.ConnectionFactory;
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

    @Override
    public void destroy() {
        super.destroy();
        if (target instanceof SpringClientIdConnectionFactory shared) {
            shared.destroy();
        }
    }
}
