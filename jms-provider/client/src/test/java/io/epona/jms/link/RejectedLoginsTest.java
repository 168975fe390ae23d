package io.epona.jms.link;

import static io.epona.jms.link.RejectedLogins.LIMIT;
import static io.epona.jms.link.RejectedLogins.PERIOD_NS;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.epona.jms.session.ErrorCodeAndText;
import io.epona.protocol.ErrorCode;
import org.junit.jupiter.api.Test;

class RejectedLoginsTest {
    private static final ErrorCodeAndText WRONG = new ErrorCodeAndText(ErrorCode.AUTHENTICATION_FAILED, "wrong");

    private final RejectedLogins rejections = new RejectedLogins();

    @Test
    void shouldRepeatARejectionForOnePeriod() {
        rejections.add("a", WRONG, false, 0);

        assertNull(rejections.find("b", false, 0));
        assertNotNull(rejections.find("a", false, PERIOD_NS - 1));
        assertNull(rejections.find("a", false, PERIOD_NS));
    }

    @Test
    void shouldRepeatItWhileOneLoginAsksAgain() {
        rejections.add("a", WRONG, false, 0);

        rejections.onAttempt("a", PERIOD_NS);

        assertNotNull(rejections.find("a", false, PERIOD_NS + 1));
        rejections.forget("a");
        assertNull(rejections.find("a", false, PERIOD_NS + 1));
    }

    @Test
    void shouldNotReviveAnOldRejection() {
        rejections.add("a", WRONG, false, 0);

        rejections.onAttempt("a", 2 * PERIOD_NS);

        assertNull(rejections.find("a", false, 2 * PERIOD_NS));
    }

    @Test
    void shouldFailAReconnectOnlyAfterAnotherReconnect() {
        rejections.add("a", WRONG, false, 0);
        assertNull(rejections.find("a", true, 0));

        rejections.add("a", WRONG, true, 0);
        assertNotNull(rejections.find("a", true, 0));
        assertNotNull(rejections.find("a", false, 0));
    }

    @Test
    void shouldDropTheOldestBeyondItsLimit() {
        for (int i = 0; i < LIMIT; i++) {
            rejections.add("login" + i, WRONG, false, 0);
        }
        assertNotNull(rejections.find("login0", false, 0));

        rejections.add("further", WRONG, false, 0);

        assertNull(rejections.find("login0", false, 0));
        assertNotNull(rejections.find("login1", false, 0));
    }
}
