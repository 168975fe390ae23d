package io.epona.server;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.LayoutBase;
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
        IThrowableProxy thrown = event.getThrowableProxy();
        if (thrown != null) {
            line.append(ThrowableProxyUtil.asString(thrown));
        }
        return line.toString();
    }

    private static String quoted(String value) {
        return value.matches("[\\w.:/-]+") ? value : '"' + escaped(value) + '"';
    }

    /** Line breaks are escaped, because client input could otherwise forge log lines. */
    private static String escaped(String text) {
        return text.replace("\\", "\\\\")
                .replace("\"", "\\\"")
                .replace("\n", "\\n")
                .replace("\r", "\\r");
    }
}
