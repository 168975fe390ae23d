package io.epona.spring;

import io.epona.protocol.EponaUri;
import jakarta.jms.ConnectionFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/** Configures a {@link ConnectionFactory} from {@link EponaProperties}, unless the application defines its own. */
@AutoConfiguration(
        beforeName = {
            EponaAutoConfiguration.BOOT_3_JMS,
            EponaAutoConfiguration.BOOT_4_JMS,
            "org.springframework.boot.actuate.autoconfigure.jms.JmsHealthContributorAutoConfiguration",
            "org.springframework.boot.jms.autoconfigure.health.JmsHealthContributorAutoConfiguration"
        },
        // The starters of transaction managers register their XAConnectionFactoryWrapper before JtaAutoConfiguration.
        afterName = {
            "org.springframework.boot.autoconfigure.jms.JndiConnectionFactoryAutoConfiguration",
            "org.springframework.boot.jms.autoconfigure.JndiConnectionFactoryAutoConfiguration",
            "org.springframework.boot.autoconfigure.transaction.jta.JtaAutoConfiguration",
            "org.springframework.boot.transaction.jta.autoconfigure.JtaAutoConfiguration"
        })
@ConditionalOnMissingBean(ConnectionFactory.class)
@EnableConfigurationProperties(EponaProperties.class)
@Import({
    SpringEmbeddedBrokerConfiguration.class,
    SpringXaConfiguration.class,
    SpringConnectionFactoryConfiguration.class,
    Boot3HealthConfiguration.class,
    Boot4HealthConfiguration.class
})
public final class EponaAutoConfiguration {
    static final String BOOT_3_JMS = "org.springframework.boot.autoconfigure.jms.JmsAutoConfiguration";
    static final String BOOT_4_JMS = "org.springframework.boot.jms.autoconfigure.JmsAutoConfiguration";

    private static final Logger LOG = LoggerFactory.getLogger(EponaAutoConfiguration.class);

    EponaAutoConfiguration(ApplicationContext context) {
        ClassLoader loader = context.getClassLoader();
        if (!ClassUtils.isPresent(BOOT_3_JMS, loader) && !ClassUtils.isPresent(BOOT_4_JMS, loader)) {
            throw new SpringConfigurationException(
                    "Spring Boot 4 has its JMS support in a separate module; without it @JmsListener is ignored",
                    "Add the dependency org.springframework.boot:spring-boot-starter-jms.");
        }
    }

    @Bean
    @ConditionalOnMissingBean
    SpringBrokerConnectionSettings eponaEndpoint(
            EponaProperties properties, ObjectProvider<SslBundles> bundles, Environment environment) {
        String url = StringUtils.hasText(properties.url()) ? properties.url().strip() : EponaUri.DEFAULT;
        SpringBrokerConnectionSettings settings = new SpringBrokerConnectionSettings(
                SpringBrokerConnectionSettings.named(url, environment), properties.user(), properties.password());
        if (StringUtils.hasText(properties.ssl().bundle())) {
            followBundle(bundles.getObject(), properties.ssl().bundle(), settings);
        }
        return settings;
    }

    private static void followBundle(SslBundles bundles, String name, SpringBrokerConnectionSettings settings) {
        SslBundle bundle;
        try {
            bundle = bundles.getBundle(name);
        } catch (NoSuchSslBundleException e) {
            throw new SpringConfigurationException(
                    "SSL bundle is not defined: bundle=" + name,
                    "Define it under spring.ssl.bundle, or correct epona.ssl.bundle.",
                    e);
        }
        if (bundle.getOptions().isSpecified()) {
            LOG.warn("ciphers and enabled protocols of the SSL bundle do not apply to Epona: bundle={}", name);
        }
        settings.useSslContext(bundle.createSslContext());
        bundles.addBundleUpdateHandler(name, updated -> settings.useSslContext(updated.createSslContext()));
    }

    /** Eager, so that a wrong password fails startup once, instead of each listener every few seconds. */
    @Bean
    @Lazy(false)
    SpringBrokerHealthMonitor eponaConnectionMonitor(
            SpringBrokerConnectionSettings settings, EponaProperties properties) {
        SpringBrokerHealthMonitor monitor = new SpringBrokerHealthMonitor(settings);
        monitor.checkAtStartup(properties.failFast());
        return monitor;
    }

    @Bean
    @Lazy(false)
    SpringShutdownWatchdog eponaShutdownWatchdog(ApplicationContext context, SpringBrokerConnectionSettings settings) {
        return new SpringShutdownWatchdog(context, settings);
    }
}
