package io.epona.bridge;

import static io.epona.bridge.OpenBatchFaults.COUNT;
import static io.epona.bridge.OpenBatchFaults.MAX_BODY_SIZE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.bridge.OpenBatchFaults.Fault;
import io.epona.bridge.OpenBatchFaults.Injector;
import io.epona.bridge.flow.Flow;
import io.epona.bridge.flow.FlowStatus;
import io.epona.bridge.flow.Guarantee;
import io.epona.bridge.provider.DestinationName;
import io.epona.bridge.provider.MessageFeed;
import io.epona.bridge.provider.Provider;
import io.epona.bridge.provider.ProviderSession;
import io.epona.testing.Full;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The failures of {@link OpenBatchTest} with Artemis as the source, which gets a batch's acknowledgements only at its
 * end.
 */
@Full
class ArtemisOpenBatchSystemTest extends ArtemisCoreFixture {
    private Provider source;

    @BeforeAll
    void loadClient() {
        source = pair.peerProvider("");
    }

    @Test
    void shouldAcknowledgeNothingBeforeTheEndOfABatch() throws Exception {
        Numbers.send(pair.peerFactory(), "burst", 0, COUNT);
        try (ProviderSession connection = source.connect(false, null)) {
            MessageFeed feed = source.consume(connection.session(), DestinationName.queue("burst"), "unused", null);
            for (int i = 0; i < COUNT; i++) {
                assertNotNull(feed.receive(Await.TIMEOUT_MS));
            }
            connection.session().commit();
            assertEquals(COUNT, length("burst"));

            feed.acknowledge();
            connection.session().commit();
            Await.until(() -> length("burst") == 0, Await.TIMEOUT_MS, () -> "messages are left");
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldMoveOrParkEachMessageOnceAndInOrder(Fault fault) throws Exception {
        List<Flow> flows = new ArrayList<>();
        List<AtomicInteger> countdowns = new ArrayList<>();
        // Duplicate detection commits as at-least-once does, and would hide a repeat.
        for (Guarantee guarantee : List.of(Guarantee.XA, Guarantee.AT_LEAST_ONCE)) {
            for (int call = 2; call <= fault.lastCall(); call++) {
                // A failure of the target must cost no delivery attempt.
                String queue = (fault.isAtTarget() ? "strict.once." : "") + fault + "." + guarantee.name() + "." + call;
                fill(queue);
                AtomicInteger callsUntilFault = new AtomicInteger(call);
                countdowns.add(callsUntilFault);
                flows.add(OpenBatchFaults.flow(
                        source, pair.eponaProvider(), queue, guarantee, new Injector(fault, callsUntilFault)));
            }
        }

        Bridge bridge = Bridge.start(flows);
        try {
            for (Flow flow : flows) {
                assertMoved(flow);
            }
        } finally {
            bridge.stop();
        }
        assertTrue(countdowns.stream().allMatch(calls -> calls.get() <= 0));
    }

    private void fill(String queue) throws JMSException {
        try (JMSContext context = pair.peerFactory().createContext(JMSContext.SESSION_TRANSACTED)) {
            for (int i = 0; i < COUNT; i++) {
                if (i == 2) {
                    context.createProducer().send(context.createQueue(queue), new byte[MAX_BODY_SIZE + 1]);
                }
                context.createProducer().send(context.createQueue(queue), Integer.toString(i));
            }
            context.commit();
        }
    }

    private void assertMoved(Flow flow) throws Exception {
        String queue = flow.ends().source().name();
        FlowStatus status = flow.status();
        Await.until(
                () -> status.moved() == COUNT && length(queue) == 0 && length("PARKED." + queue) == 1,
                Await.TIMEOUT_MS,
                () -> queue + " " + status.problem());

        assertTrue(status.failures() > 0, queue);
        Numbers.assertReceived(pair.eponaFactory(), queue, COUNT, () -> queue);
    }
}
