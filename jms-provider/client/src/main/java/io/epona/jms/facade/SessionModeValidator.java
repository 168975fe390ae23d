package io.epona.jms.facade;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.protocol.ErrorCode;
import jakarta.jms.JMSException;
import jakarta.jms.Session;

/** Validates the session mode that an application requests. */
public final class SessionModeValidator {
    /** The mode that acknowledges messages one by one. */
    public static final int INDIVIDUAL_ACKNOWLEDGE = 101;

    private SessionModeValidator() {}

    static int untransacted(int mode) throws JMSException {
        if (mode == Session.SESSION_TRANSACTED) {
            throw JmsExceptionFactory.of(ErrorCode.ILLEGAL_STATE, "mode contradicts transacted=false: mode=" + mode);
        }
        return mode;
    }

    /** @throws JMSException if the mode is invalid */
    static void requireMode(int mode) throws JMSException {
        boolean isStandard = mode >= Session.SESSION_TRANSACTED && mode <= Session.DUPS_OK_ACKNOWLEDGE;
        if (!isStandard && mode != INDIVIDUAL_ACKNOWLEDGE) {
            throw JmsExceptionFactory.of(
                    ErrorCode.ILLEGAL_STATE,
                    "invalid session mode: mode=" + mode + " allowed=0..3," + INDIVIDUAL_ACKNOWLEDGE);
        }
    }
}
