package io.epona.bridge;

import static io.epona.bridge.OpenBatchFaults.COUNT;
import static io.epona.bridge.OpenBatchFaults.MAX_BODY_SIZE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.bridge.OpenBatchFaults.Fault;
import io.epona.bridge.OpenBatchFaults.Injector;
import io.epona.bridge.OpenBatchFaults.Observer;
import io.epona.bridge.flow.Flow;
import io.epona.bridge.flow.FlowStatus;
import io.epona.bridge.flow.Guarantee;
import io.epona.bridge.provider.Provider;
import io.epona.bridge.provider.ProviderSettings;
import io.epona.bridge.provider.Providers;
import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.testing.Extended;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Failures while the target has a part of the batch that the source is still delivering. {@link TwoEponasTest} fails
 * the XA calls.
 */
@Extended
class OpenBatchTest {
    private static EponaBroker east;
    private static EponaBroker west;

    private record Trial(String queue, Flow flow, AtomicInteger callsUntilFault) {}

    @BeforeAll
    static void start() throws Exception {
        east = EponaBroker.builder().inMemory().port(0).start();
        west = EponaBroker.builder().inMemory().port(0).start();
    }

    @AfterAll
    static void stop() {
        east.close();
        west.close();
    }

    @Test
    void shouldSendEachMessageBeforeItReceivesTheNext() throws Exception {
        Numbers.send(factory(east), "plain", 0, COUNT);
        List<String> calls = new CopyOnWriteArrayList<>();
        Flow flow = flow("plain", Guarantee.XA, (method, _, result) -> {
            if (method.equals("receive") && result != null || method.equals("send")) {
                calls.add(method);
            }
        });

        Bridge bridge = Bridge.start(List.of(flow));
        try {
            await(flow.status(), COUNT);
        } finally {
            bridge.stop();
        }

        assertEquals("receivesend".repeat(COUNT), String.join("", calls));
    }

    @ParameterizedTest
    @EnumSource
    void shouldMoveOrParkEachMessageOnceAndInOrder(Fault fault) throws Exception {
        List<Trial> trials = new ArrayList<>();
        for (Guarantee guarantee : List.of(Guarantee.XA, Guarantee.AT_LEAST_ONCE)) {
            for (int call = 2; call <= fault.lastCall(); call++) {
                trials.add(prepare(fault, guarantee, call));
            }
        }

        Bridge bridge = Bridge.start(trials.stream().map(Trial::flow).toList());
        try (EponaAdmin admin = EponaAdmin.connect(east.uri())) {
            for (Trial trial : trials) {
                FlowStatus status = trial.flow().status();
                await(status, COUNT);

                assertTrue(trial.callsUntilFault().get() <= 0 && status.failures() > 0, trial.queue());
                Numbers.assertReceived(factory(west), trial.queue(), COUNT, trial::queue);
                assertEquals(0, admin.queue(trial.queue()).messages(), trial.queue());
                assertEquals(1, admin.queue("PARKED." + trial.queue()).messages(), trial.queue());
            }
        } finally {
            bridge.stop();
        }
    }

    private static Trial prepare(Fault fault, Guarantee guarantee, int call) throws JMSException {
        String queue = fault + "." + guarantee.name() + "." + call;
        // A failure of the target must cost no delivery attempt.
        try (EponaAdmin admin = EponaAdmin.connect(east.uri());
                JMSContext context = factory(east).createContext()) {
            admin.setQueueProperties(
                    queue, true, Map.of("maxDeliveries", fault.isAtTarget() ? "1" : "10", "redeliveryDelayMs", "0"));
            Numbers.send(factory(east), queue, 0, 2);
            context.createProducer().send(context.createQueue(queue), new byte[MAX_BODY_SIZE + 1]);
            Numbers.send(factory(east), queue, 2, COUNT);
        }
        AtomicInteger callsUntilFault = new AtomicInteger(call);
        return new Trial(queue, flow(queue, guarantee, new Injector(fault, callsUntilFault)), callsUntilFault);
    }

    private static void await(FlowStatus status, int movedCount) throws Exception {
        Await.until(
                () -> status.moved() == movedCount,
                Await.TIMEOUT_MS,
                () -> status.problem().toString());
    }

    private static ConnectionFactory factory(EponaBroker broker) {
        return new EponaConnectionFactory(broker.uri());
    }

    private static Flow flow(String queue, Guarantee guarantee, Observer observer) {
        return OpenBatchFaults.flow(provider(east), provider(west), queue, guarantee, observer);
    }

    private static Provider provider(EponaBroker broker) {
        return Providers.of(new ProviderSettings(broker.uri(), null, null, List.of(), Map.of(), null, false));
    }
}
