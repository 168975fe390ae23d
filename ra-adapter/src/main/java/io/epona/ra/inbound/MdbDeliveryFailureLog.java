package io.epona.ra.inbound;

import io.epona.logging.AsyncLogger;
import io.epona.protocol.ErrorCode;
import jakarta.jms.JMSException;
import jakarta.jms.JMSRuntimeException;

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

    /** @param problem constant text that identifies repetitions; the cause's message may differ each time */
    public synchronized void report(String problem, Exception cause) {
        String fault = problem + " " + kind(cause);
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
        String code = kind(cause);
        if (ErrorCode.CONNECT_FAILED.label().equals(code)) {
            return "; start the broker, or correct url of the resource adapter or the bean";
        } else if (ErrorCode.AUTHENTICATION_FAILED.label().equals(code)
                || ErrorCode.AUTHENTICATION_REQUIRED.label().equals(code)) {
            return "; correct userName and password of the resource adapter or the bean";
        }
        return "";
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
