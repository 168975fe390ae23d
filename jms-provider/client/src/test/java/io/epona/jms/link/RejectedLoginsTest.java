package io.epona.jms.link;

import static io.epona.jms.link.RejectedLogins.LIMIT;
import static io.epona.jms.link.RejectedLogins.PERIOD_NS;
import static io.epona.jms.link.RejectedLogins.RETRIAL_NS;
import static io.epona.jms.link.RejectedLogins.TRIAL_NS;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.session.ErrorCodeAndText;
import io.epona.protocol.ErrorCode;
import java.util.concurrent.CompletableFuture;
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
    void shouldRepeatItOnceATrialIsOverdue() {
        CompletableFuture<Boolean> isAccepted = new CompletableFuture<>();
        rejections.add("a", WRONG, false, 0);

        assertNull(rejections.beginTrial("a", isAccepted, PERIOD_NS));

        assertNull(rejections.find("a", false, PERIOD_NS + RETRIAL_NS - 1));
        assertNotNull(rejections.find("a", false, PERIOD_NS + RETRIAL_NS));
        assertNull(rejections.find("a", true, PERIOD_NS + RETRIAL_NS));
        isAccepted.complete(true);
        assertNull(rejections.find("a", false, PERIOD_NS + RETRIAL_NS));
    }

    @Test
    void shouldNotReviveAnOldRejection() {
        rejections.add("a", WRONG, false, 0);

        rejections.beginTrial("a", new CompletableFuture<>(), 2 * PERIOD_NS);

        assertNull(rejections.find("a", false, 2 * PERIOD_NS + RETRIAL_NS));
    }

    private boolean mustWait(long nowNs) {
        return rejections.beginTrial("a", new CompletableFuture<>(), nowNs) != null;
    }

    @Test
    void shouldWaitForATrialOnlyForAWhile() {
        assertFalse(mustWait(0));
        assertTrue(mustWait(TRIAL_NS - 1));
        assertFalse(mustWait(TRIAL_NS));
    }

    @Test
    void shouldLetAllGoAfterAnAcceptedTrial() {
        rejections.beginTrial("a", CompletableFuture.completedFuture(true), 0);

        assertFalse(mustWait(1));
        assertFalse(mustWait(1));
    }

    @Test
    void shouldLetOneGoAfterATrialWithoutAVerdict() {
        rejections.beginTrial("a", CompletableFuture.completedFuture(false), 0);

        assertFalse(mustWait(1));
        assertTrue(mustWait(1));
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
