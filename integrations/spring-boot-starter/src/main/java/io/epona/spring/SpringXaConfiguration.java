package io.epona.spring;

import io.epona.jms.EponaConnectionFactory;
import jakarta.jms.ConnectionFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.jms.XAConnectionFactoryWrapper;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;

/**
 * The factories of an application with a JTA transaction manager, under the bean names of Boot's other JMS providers.
 */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(XAConnectionFactoryWrapper.class)
@ConditionalOnBean(XAConnectionFactoryWrapper.class)
final class SpringXaConfiguration {
    @Primary
    @Bean({"jmsConnectionFactory", "xaJmsConnectionFactory"})
    ConnectionFactory jmsConnectionFactory(
            XAConnectionFactoryWrapper wrapper, SpringBrokerConnectionSettings settings, EponaProperties properties)
            throws Exception {
        if (properties.pool().enabled()) {
            throw new SpringConfigurationException(
                    "epona.pool does not apply to XA connections, which the transaction manager pools",
                    "Remove epona.pool.enabled and configure that pool, for example narayana.messaginghub.enabled=true.");
        }
        return wrapper.wrapConnectionFactory(settings.xaFactory());
    }

    @Bean
    EponaConnectionFactory nonXaJmsConnectionFactory(SpringBrokerConnectionSettings settings) {
        return settings.factory();
    }
}
