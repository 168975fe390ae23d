package io.epona.ra.inbound;

import io.epona.logging.AsyncLogger;
import io.epona.protocol.ErrorCode;
import jakarta.jms.JMSException;
import jakarta.jms.JMSRuntimeException;
import jakarta.jms.JMSSecurityException;
import jakarta.resource.spi.UnavailableException;
import java.util.Arrays;

/**
 * Logs the failures that prevent delivery to a bean, throttled to the 1st, 10th, 100th, ... repetition. Thread-safe.
 */
public final class MdbDeliveryFailureLog {
    private static final AsyncLogger LOG = AsyncLogger.of(MdbDeliveryFailureLog.class);

    private final String bean;
    private String last;
    private long count;
    private long nextLoggedCount;

    public MdbDeliveryFailureLog(String bean) {
        this.bean = bean;
    }

    String bean() {
        return bean;
    }

    /** @param problem constant text that identifies repetitions; the cause's message may differ each time */
    public synchronized void report(String problem, Exception cause) {
        // Another missing permission needs another remedy.
        String fault = problem + " " + (cause instanceof JMSSecurityException ? cause.getMessage() : kind(cause));
        if (!fault.equals(last)) {
            last = fault;
            count = 0;
            nextLoggedCount = 1;
        }
        if (++count >= nextLoggedCount) {
            nextLoggedCount *= 10;
            LOG.warn("{}: bean={} times={} cause={}{}", problem, bean, count, cause.getMessage(), remedy(cause));
        }
    }

    private static String remedy(Exception cause) {
        if (cause instanceof UnavailableException) {
            return "; enlarge the server's pool of message-driven beans, or start the bean's delivery";
        }
        return Arrays.stream(ErrorCode.values())
                .filter(code -> code.label().equals(kind(cause)))
                .map(MdbDeliveryFailureLog::remedy)
                .findFirst()
                .orElse("");
    }

    private static String remedy(ErrorCode code) {
        return switch (code) {
            case CONNECT_FAILED, NOT_EPONA -> "; start the broker, or correct url of the resource adapter or the bean";
            case TLS_FAILED -> "; correct the scheme and the TLS options in url of the resource adapter or the bean";
            case AUTHENTICATION_FAILED, AUTHENTICATION_REQUIRED ->
                "; correct userName and password of the resource adapter or the bean";
            case NOT_AUTHORIZED -> "; allow it in the broker's permissions file, or give the bean another userName";
            case NO_SUCH_DESTINATION -> "; run epona destinations create, or correct the bean's destination";
            case CLIENT_ID_IN_USE -> "; give each bean its own clientId, or set shareSubscriptions=true";
            case SUBSCRIPTION_IN_USE, SUBSCRIPTION_MISMATCH ->
                "; give the bean another subscriptionName, or the topic and selector of the other subscribers";
            case INVALID_SELECTOR -> "; correct messageSelector of the bean";
            case INVALID_PROPERTY -> "; correct maxDeliveries, redeliveryDelayMs or deadLetterQueue of the bean";
            case QUOTA_EXCEEDED -> "; raise the user's quota, or lower maxSessions of the bean";
            default -> "";
        };
    }

    private static String kind(Exception cause) {
        if (cause instanceof JMSException jms) {
            return jms.getErrorCode();
        } else if (cause instanceof JMSRuntimeException jms) {
            return jms.getErrorCode();
        }
        return cause.getClass().getName();
    }

    /** Logs that delivery has resumed, if a failure was logged before. */
    synchronized void reportResumed() {
        if (last != null) {
            LOG.info("delivery to bean has resumed: bean={} faults={}", bean, count);
            last = null;
        }
    }
}
