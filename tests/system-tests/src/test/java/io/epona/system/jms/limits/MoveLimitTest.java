package io.epona.system.jms.limits;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MessageCount;
import io.epona.jms.admin.MessagesHandled;
import io.epona.system.jms.SmallSegmentsTest;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.ResourceAllocationException;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A move evicts nothing from its target, and a count changes nothing. */
class MoveLimitTest extends SmallSegmentsTest {
    private EponaAdmin admin;
    private JMSContext context;

    @BeforeEach
    void open() throws Exception {
        admin = EponaAdmin.connect(uri());
        context = new EponaConnectionFactory(uri()).createContext(JMSContext.SESSION_TRANSACTED);
    }

    @AfterEach
    void close() throws Exception {
        context.close();
        admin.close();
    }

    private void fill(String queue, int count, long delayMs) {
        for (int i = 0; i < count; i++) {
            context.createProducer()
                    .setDeliveryDelay(delayMs)
                    .setProperty("n", i)
                    .send(context.createQueue(queue), "x");
        }
        context.commit();
    }

    private MessagesHandled move(String target) throws JMSException {
        return admin.move("a", target, "", EponaAdmin.NO_LIMIT, _ -> {});
    }

    private void assertStops(String target, String ending) {
        String reason = assertThrows(ResourceAllocationException.class, () -> move(target))
                .getMessage();
        assertTrue(reason.endsWith(ending), reason);
    }

    @ParameterizedTest
    @CsvSource({"dropOldest,4", "dropOldest,5", "deadLetter,4", "block,2", "refuse,2"})
    void shouldMoveAllIfNothingIsEvicted(String atLimit, String maxMessages) throws Exception {
        admin.setQueueProperties("b", true, Map.of("maxMessages", maxMessages, "atLimit", atLimit));
        fill("b", 1, 0);
        fill("a", 3, 0);

        assertEquals(new MessagesHandled(3, 0), move("b"));

        assertEquals(4, admin.queue("b").messages());
    }

    @ParameterizedTest
    @CsvSource({"dropOldest,1,0", "dropOldest,3,0", "deadLetter,3,0", "dropOldest,3,3600000"})
    void shouldStopAtTheLimit(String atLimit, int maxMessages, long delayMs) throws Exception {
        admin.setQueueProperties("b", true, Map.of("maxMessages", "" + maxMessages, "atLimit", atLimit));
        fill("b", 1, delayMs);
        fill("a", 3, delayMs);

        assertStops("b", " moved=" + (maxMessages - 1) + " remaining=" + (4 - maxMessages));

        assertEquals(maxMessages, admin.queue("b").messages());
        assertEquals(
                4 - maxMessages, admin.count("a", "n >= " + (maxMessages - 1)).messages());
    }

    @Test
    void shouldMeasureAMessageWithTheNameOfItsTarget() throws Exception {
        String target = "b".repeat(200);
        fill("a", 3, 0);
        long maxBytes = admin.queue("a").bytes() + 2 * target.length();
        admin.setQueueProperties(target, true, Map.of("maxBytes", "" + maxBytes, "atLimit", "dropOldest"));

        assertStops(target, " moved=2 remaining=1");

        assertEquals(2, admin.queue(target).messages());
    }

    @Test
    void shouldMoveOneMessageThatAloneExceedsTheLimit() throws Exception {
        fill("a", 2, 0);
        admin.setQueueProperties("b", true, Map.of("maxBytes", "1", "atLimit", "dropOldest"));

        assertStops("b", " moved=1 remaining=1");
    }

    @Test
    void shouldCountWhatAPurgeWouldRemoveAndSkip() throws Exception {
        fill("a", 2_500, 0);
        fill("a", 3, 3_600_000);
        context.createConsumer(context.createQueue("a"), "n = 1000").receive(TIMEOUT_MS);

        MessageCount found = admin.count("a", "n > 0");

        assertEquals(2_500, found.messages());
        assertEquals(1, found.inFlight());
        assertEquals(2_503, admin.queue("a").messages());
        assertEquals(new MessagesHandled(2_500, 1), admin.purge("a", "n > 0", EponaAdmin.NO_LIMIT, _ -> {}));
    }
}
