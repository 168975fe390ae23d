package io.epona.ra;

import io.epona.protocol.ErrorCode;
import jakarta.jms.JMSException;
import jakarta.jms.JMSRuntimeException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the server's log what keeps a bean from its messages: once, and then at the 10th, 100th, 1000th time and so on, not
 * each time. Any thread.
 */
final class Faults {
    private static final Logger LOG = LoggerFactory.getLogger(Faults.class);

    private final String bean;
    private String last;
    private long count;
    private long nextTold;

    Faults(String bean) {
        this.bean = bean;
    }

    /** @param problem constant text: the cause may name times and ports that differ each time */
    synchronized void add(String problem, Exception cause) {
        String fault = problem + " " + kind(cause);
        if (!fault.equals(last)) {
            last = fault;
            count = 0;
            nextTold = 1;
        }
        if (++count >= nextTold) {
            nextTold *= 10;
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

    /** All is well again. */
    synchronized void end() {
        if (last != null) {
            LOG.info("bean gets its messages again: bean={} faults={}", bean, count);
            last = null;
        }
    }
}
