package io.epona.server;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.LayoutBase;
import io.epona.logging.InertText;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;

/**
 * Formats each log event as one line, {@code time=… level=info logger=Broker thread=main message="…"}, followed by its
 * stack trace if it has one.
 */
final class KeyValueLogLayout extends LayoutBase<ILoggingEvent> {
    @Override
    public String doLayout(ILoggingEvent event) {
        String logger = event.getLoggerName();
        StringBuilder line = new StringBuilder(160);
        line.append("time=").append(Instant.ofEpochMilli(event.getTimeStamp()).truncatedTo(ChronoUnit.MILLIS));
        line.append(" level=").append(event.getLevel().toString().toLowerCase(Locale.ROOT));
        line.append(" logger=").append(logger.substring(logger.lastIndexOf('.') + 1));
        line.append(" thread=").append(quoted(event.getThreadName()));
        line.append(" message=\"").append(escaped(event.getFormattedMessage())).append('"');
        line.append(System.lineSeparator());
        if (event.getThrowableProxy() instanceof ThrowableProxy thrown) {
            line.append(ThrowableProxyUtil.asString(new ThrowableProxy(InertText.escape(thrown.getThrowable()))));
        }
        return line.toString();
    }

    private static String quoted(String value) {
        return value.matches("[\\w.:/-]+") ? value : '"' + escaped(value) + '"';
    }

    /** The only escaping of a line in this process: {@code AsyncLogger} leaves it to the layout. */
    private static String escaped(String text) {
        return InertText.escape(text.replace("\\", "\\\\").replace("\"", "\\\""));
    }
}
