package io.epona.server;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LogbackServiceProvider;
import ch.qos.logback.core.CoreConstants;

/**
 * Starts Logback with {@link LogConfigurator} directly, because the service lookup takes a tenth of the broker's
 * startup time. The launcher selects this provider with the property {@code slf4j.provider}; without it, Logback finds
 * the same configuration by lookup.
 */
public final class LogProvider extends LogbackServiceProvider {
    /** Called by SLF4J. */
    public LogProvider() {}

    @Override
    public void initialize() {
        LoggerContext context = (LoggerContext) getLoggerFactory();
        context.setName(CoreConstants.DEFAULT_CONTEXT_NAME);
        context.setMDCAdapter(getMDCAdapter());
        new LogConfigurator().configure(context);
        context.start();
    }
}
