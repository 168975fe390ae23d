package io.epona.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.protocol.ErrorCode;
import jakarta.jms.JMSException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A caller may take 400 for proof that its request was wrong, and has changed nothing. */
class ErrorStatusTest {
    @ParameterizedTest
    @CsvSource({"INVALID_SELECTOR, 400", "CLOSED, 503", "OUTCOME_UNKNOWN, 504"})
    void shouldTellAnInvalidRequestFromAnInterruptedOne(ErrorCode code, int status) {
        JMSException failure = new JMSException("failed", code.label());

        assertEquals(
                status, HttpUserConnectionCache.toHttpException(failure, true).status());
    }
}
