package io.epona.spring;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.BrokerStartException;
import io.epona.broker.EponaBroker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.StringUtils;

/**
 * Connects to a broker in the application's JVM. The endpoint depends on the broker, so Spring closes that after its
 * clients.
 */
@Configuration(proxyBeanMethods = false)
@ConditionalOnProperty(name = "epona.embedded.enabled", matchIfMissing = true)
@Conditional(SpringEmbeddedBrokerConfiguration.NoUrlButABroker.class)
final class SpringEmbeddedBrokerConfiguration {
    private static final Logger LOG = LoggerFactory.getLogger(SpringEmbeddedBrokerConfiguration.class);

    @Bean
    @ConditionalOnMissingBean
    EponaBroker eponaBroker(EponaProperties properties) {
        EponaProperties.Embedded settings = properties.embedded();
        // A unique name, because Spring's test framework keeps several contexts alive at once.
        BrokerBuilder builder = EponaBroker.builder().vmName("spring-" + UUID.randomUUID());
        if (settings.port() == null) {
            builder.withoutTcp();
        } else {
            builder.port(settings.port());
        }
        addGateways(settings, builder);
        if (StringUtils.hasText(settings.dataDirectory())) {
            builder.dataDirectory(Path.of(settings.dataDirectory()));
        } else {
            builder.inMemory();
            LOG.warn("the embedded broker is in memory and loses its messages at shutdown:"
                    + " outside tests, set epona.url or epona.embedded.data-directory");
        }
        try {
            EponaBroker broker = builder.start();
            LOG.info("embedded broker started: url={}", broker.uri());
            if (broker.amqpPort() != 0 || broker.stompPort() != 0) {
                LOG.info("gateways started: amqpPort={} stompPort={}", broker.amqpPort(), broker.stompPort());
            }
            return broker;
        } catch (BrokerStartException e) {
            throw new SpringConfigurationException(
                    "cannot start the embedded broker: " + e.getMessage(),
                    "Check epona.embedded.data-directory and the ports under epona.embedded, or set epona.url to use a running broker.",
                    e);
        }
    }

    private static void addGateways(EponaProperties.Embedded settings, BrokerBuilder builder) {
        if (settings.amqpPort() != null) {
            builder.amqpPort(settings.amqpPort());
        }
        if (settings.stompPort() != null) {
            builder.stompPort(settings.stompPort());
        }
        try {
            builder.stompOrigins(settings.stompOrigins());
        } catch (IllegalArgumentException e) {
            throw new SpringConfigurationException(e.getMessage(), "Correct epona.embedded.stomp-origins.", e);
        }
        setTimeout("amqp-idle-timeout", settings.amqpIdleTimeout(), builder::amqpIdleTimeout);
        setTimeout("stomp-idle-timeout", settings.stompIdleTimeout(), builder::stompIdleTimeout);
        setTimeout("gateway-keep-alive", settings.gatewayKeepAlive(), builder::gatewayKeepAlive);
    }

    private static void setTimeout(String property, Duration timeout, Consumer<Duration> setter) {
        try {
            if (timeout != null) {
                setter.accept(timeout);
            }
        } catch (IllegalArgumentException e) {
            throw new SpringConfigurationException(e.getMessage(), "Correct epona.embedded." + property + ".", e);
        }
    }

    /** A broker without users rejects credentials, and tests often inherit those of the real broker. */
    @Bean
    SpringBrokerConnectionSettings eponaEmbeddedEndpoint(
            EponaBroker broker, EponaProperties properties, Environment environment) {
        String url = SpringBrokerConnectionSettings.named(broker.uri(), environment);
        return broker.users().isConfigured()
                ? new SpringBrokerConnectionSettings(url, properties.user(), properties.password())
                : new SpringBrokerConnectionSettings(url, null, null);
    }

    /**
     * An empty URL counts as none, so that a test can override the application's. {@code ConditionalOnClass} would
     * take a broker that this JVM is too old for as absent, and the application would connect to the default URL.
     */
    static final class NoUrlButABroker implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return !StringUtils.hasText(context.getEnvironment().getProperty("epona.url"))
                    && hasBroker(context.getClassLoader());
        }

        private static boolean hasBroker(ClassLoader loader) {
            try {
                Class.forName("io.epona.broker.EponaBroker", false, loader);
                return true;
            } catch (ClassNotFoundException | NoClassDefFoundError e) {
                return false;
            } catch (UnsupportedClassVersionError e) {
                throw new SpringConfigurationException(
                        "the embedded broker needs Java 25 or later: found="
                                + Runtime.version().feature(),
                        "Use a newer Java, or set epona.url to use a running broker.",
                        e);
            }
        }
    }
}
