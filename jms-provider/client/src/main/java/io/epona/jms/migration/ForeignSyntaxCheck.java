package io.epona.jms.migration;

import io.epona.jms.destination.EponaDestination;
import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.message.EponaMessage;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.EponaUri;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.ForeignDestinationSyntax;
import io.epona.protocol.UriText;
import io.epona.protocol.message.ForeignPropertySyntax;
import jakarta.jms.JMSException;
import java.util.Collections;
import java.util.Set;

/**
 * Applies a connection's {@link UriText#FOREIGN_SYNTAX} option. The names and properties in question mean nothing
 * special in Epona, so by default they are rejected. Thread-safe.
 */
public final class ForeignSyntaxCheck {
    private static final AsyncLogger LOG = AsyncLogger.of(ForeignSyntaxCheck.class);
    /** Bounds the log and the memory if an application generates such names. */
    private static final int WARNING_LIMIT = 100;

    private final boolean isAllowed;
    private final boolean isRejected;
    private final Set<String> warned;

    /**
     * @param warned a concurrent set of what has been logged. Connections share it, since some frameworks open one for
     *     each message
     */
    public ForeignSyntaxCheck(EponaUri uri, Set<String> warned) {
        this.isAllowed = "allow".equals(uri.text(UriText.FOREIGN_SYNTAX));
        this.isRejected = !isAllowed && !"warn".equals(uri.text(UriText.FOREIGN_SYNTAX));
        this.warned = warned;
    }

    /** Checks a destination that the application sends to, consumes from or browses. */
    public void check(EponaDestination destination) throws JMSException {
        ForeignDestinationSyntax syntax =
                isAllowed ? null : ForeignDestinationSyntax.of(destination.name(), destination.isQueue());
        if (syntax != null && isReported(destination.toString())) {
            report(ErrorCode.INVALID_DESTINATION, syntax.problem(destination.toString()), syntax.remedy());
        }
    }

    /** Checks the properties that the application has set on a message that it sends. */
    public void check(EponaMessage message) throws JMSException {
        if (isAllowed || !message.hasActiveMqProperty()) {
            return;
        }
        for (String name : Collections.list(message.getPropertyNames())) {
            ForeignPropertySyntax syntax = ForeignPropertySyntax.of(name);
            if (syntax != null && isReported(name)) {
                report(ErrorCode.INVALID_MESSAGE, syntax.problem(), syntax.remedy());
            }
        }
    }

    private boolean isReported(String subject) {
        return isRejected || warned.size() < WARNING_LIMIT && warned.add(subject);
    }

    private void report(ErrorCode code, String problem, String remedy) throws JMSException {
        String text = problem + " remedy=\"" + remedy + "\" option=" + UriText.FOREIGN_SYNTAX.key();
        if (isRejected) {
            throw JmsExceptionFactory.of(code, text);
        }
        LOG.warn("{}", text);
    }
}
