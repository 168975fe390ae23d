package io.epona.spring;

import io.epona.jms.EponaConnectionFactory;
import jakarta.jms.ConnectionFactory;
import org.messaginghub.pooled.jms.JmsPoolConnectionFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.jms.connection.CachingConnectionFactory;

/** The factory of an application without JTA: caching by default, plain, or pooled. */
@Configuration(proxyBeanMethods = false)
final class SpringConnectionFactoryConfiguration {
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnMissingBean(ConnectionFactory.class)
    @ConditionalOnBooleanProperty(name = "epona.pool.enabled", havingValue = false, matchIfMissing = true)
    static final class Unpooled {
        /** Binds {@code spring.jms.cache} itself, because {@code JmsProperties} moved in Boot 4. */
        @Bean("jmsConnectionFactory")
        @ConditionalOnBooleanProperty(name = "spring.jms.cache.enabled", matchIfMissing = true)
        CachingConnectionFactory cachingJmsConnectionFactory(
                SpringBrokerConnectionSettings springBrokerConnectionSettings, Environment environment) {
            Binder binder = Binder.get(environment);
            ConnectionFactory target = springBrokerConnectionSettings.factory();
            boolean hasClientId =
                    binder.bind("spring.jms.client-id", String.class).isBound();
            CachingConnectionFactory factory = new SpringCachingConnectionFactory(
                    hasClientId ? new SpringClientIdConnectionFactory(target) : target);
            factory.setCacheConsumers(
                    binder.bind("spring.jms.cache.consumers", Boolean.class).orElse(false));
            binder.bind("spring.jms.cache.producers", Boolean.class).ifBound(factory::setCacheProducers);
            binder.bind("spring.jms.cache.session-cache-size", Integer.class).ifBound(factory::setSessionCacheSize);
            return factory;
        }

        @Bean("jmsConnectionFactory")
        @ConditionalOnBooleanProperty(name = "spring.jms.cache.enabled", havingValue = false)
        EponaConnectionFactory plainJmsConnectionFactory(
                SpringBrokerConnectionSettings springBrokerConnectionSettings) {
            return springBrokerConnectionSettings.factory();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(JmsPoolConnectionFactory.class)
    @ConditionalOnMissingBean(ConnectionFactory.class)
    @ConditionalOnBooleanProperty("epona.pool.enabled")
    static final class Pooled {
        @Bean(destroyMethod = "stop")
        JmsPoolConnectionFactory jmsConnectionFactory(
                SpringBrokerConnectionSettings springBrokerConnectionSettings, EponaProperties properties) {
            EponaProperties.Pool settings = properties.pool();
            JmsPoolConnectionFactory pool = new JmsPoolConnectionFactory();
            pool.setConnectionFactory(springBrokerConnectionSettings.factory());
            pool.setMaxConnections(settings.maxConnections());
            pool.setMaxSessionsPerConnection(settings.maxSessionsPerConnection());
            pool.setBlockIfSessionPoolIsFull(settings.blockIfFull());
            pool.setBlockIfSessionPoolIsFullTimeout(
                    settings.blockIfFullTimeout().toMillis());
            pool.setConnectionIdleTimeout(
                    (int) Math.min(Integer.MAX_VALUE, settings.idleTimeout().toMillis()));
            pool.setConnectionCheckInterval(
                    settings.timeBetweenExpirationCheck().toMillis());
            pool.setUseAnonymousProducers(settings.useAnonymousProducers());
            return pool;
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnMissingClass("org.messaginghub.pooled.jms.JmsPoolConnectionFactory")
    @ConditionalOnMissingBean(ConnectionFactory.class)
    @ConditionalOnBooleanProperty("epona.pool.enabled")
    static final class PoolMissing {
        @Bean
        ConnectionFactory jmsConnectionFactory() {
            throw new SpringConfigurationException(
                    "epona.pool.enabled is true, but the pool is not on the class path",
                    "Add the dependency org.messaginghub:pooled-jms.");
        }
    }
}
