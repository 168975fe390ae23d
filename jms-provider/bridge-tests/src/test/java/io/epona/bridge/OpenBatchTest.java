package io.epona.bridge;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.bridge.flow.Flow;
import io.epona.bridge.flow.FlowEnds;
import io.epona.bridge.flow.FlowSettings;
import io.epona.bridge.flow.FlowStatus;
import io.epona.bridge.flow.Guarantee;
import io.epona.bridge.provider.MessageFeed;
import io.epona.bridge.provider.Provider;
import io.epona.bridge.provider.ProviderSettings;
import io.epona.bridge.provider.Providers;
import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Failures while the target has a part of the batch that the source is still delivering. {@link TwoEponasTest} fails the XA calls. */
@Tag("slow")
class OpenBatchTest {
    private static final int BATCH_SIZE = 4;
    private static final int COUNT = 1 + 2 * BATCH_SIZE;
    private static final int MAX_BODY_SIZE = 100;

    private static EponaBroker east;
    private static EponaBroker west;

    private enum Fault {
        /** A receive fails, and its message is not returned. */
        RECEIVE,
        /** A send fails although the transaction has its message. */
        SEND,
        /** The target's session ends after a send, so that the next send or the commit fails. */
        TARGET_SESSION,
        /** The source fails when the target has the whole batch. */
        ACKNOWLEDGE
    }

    /** Sees each call after it has returned. */
    private interface Observer {
        void onReturned(String method, Object[] arguments, Object result) throws JMSException;
    }

    private record Run(String queue, Flow flow, AtomicInteger callsUntilFault) {}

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
        Flow flow = flow("plain", Guarantee.XA, (method, arguments, result) -> {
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

    /** A flow's first batch has one message, so the faults hit each position in the second, and the start of the third. */
    @ParameterizedTest
    @EnumSource
    void shouldMoveOrParkEachMessageOnceAndInOrder(Fault fault) throws Exception {
        List<Run> runs = new ArrayList<>();
        for (Guarantee guarantee : List.of(Guarantee.XA, Guarantee.AT_LEAST_ONCE)) {
            for (int call = 2; call <= (fault == Fault.ACKNOWLEDGE ? 3 : BATCH_SIZE + 2); call++) {
                runs.add(prepare(fault, guarantee, call));
            }
        }

        Bridge bridge = Bridge.start(runs.stream().map(Run::flow).toList());
        try (EponaAdmin admin = EponaAdmin.connect(east.uri())) {
            for (Run run : runs) {
                FlowStatus status = run.flow().status();
                await(status, COUNT);

                assertTrue(run.callsUntilFault().get() <= 0 && status.failures() > 0, run.queue());
                Numbers.assertReceived(factory(west), run.queue(), COUNT, run::queue);
                assertEquals(0, admin.queue(run.queue()).messages(), run.queue());
                assertEquals(1, admin.queue("PARKED." + run.queue()).messages(), run.queue());
            }
        } finally {
            bridge.stop();
        }
    }

    private static Run prepare(Fault fault, Guarantee guarantee, int call) throws JMSException {
        String queue = fault + "." + guarantee.name() + "." + call;
        // A failure of the target must cost no delivery attempt.
        boolean isAtTarget = fault == Fault.SEND || fault == Fault.TARGET_SESSION;
        try (EponaAdmin admin = EponaAdmin.connect(east.uri());
                JMSContext context = factory(east).createContext()) {
            admin.setQueueProperties(
                    queue, true, Map.of("maxDeliveries", isAtTarget ? "1" : "10", "redeliveryDelayMs", "0"));
            Numbers.send(factory(east), queue, 0, 2);
            context.createProducer().send(context.createQueue(queue), new byte[MAX_BODY_SIZE + 1]);
            Numbers.send(factory(east), queue, 2, COUNT);
        }
        AtomicInteger callsUntilFault = new AtomicInteger(call);
        return new Run(queue, flow(queue, guarantee, new Injector(fault, callsUntilFault)), callsUntilFault);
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

    /** The observer sees the source's feed, and the target's provider and producer. */
    private static Flow flow(String queue, Guarantee guarantee, Observer observer) {
        Provider source = observed(Provider.class, provider(east), MessageFeed.class, observer);
        Provider target = observed(Provider.class, provider(west), MessageProducer.class, observer);
        return new Flow(
                new FlowSettings(source, target, null, guarantee, null, BATCH_SIZE, MAX_BODY_SIZE, false, false),
                FlowEnds.parse("queue://" + queue));
    }

    private static Provider provider(EponaBroker broker) {
        return Providers.of(new ProviderSettings(broker.uri(), null, null, List.of(), Map.of(), null, false));
    }

    /** @param part the type of the results that are observed too */
    private static <T> T observed(Class<T> type, Object real, Class<?> part, Observer observer) {
        return type.cast(Proxy.newProxyInstance(
                OpenBatchTest.class.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    Object result;
                    try {
                        result = method.invoke(real, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                    if (type == part || part.isInstance(result)) {
                        observer.onReturned(method.getName(), arguments, result);
                    }
                    return part.isInstance(result) ? observed(part, result, part, observer) : result;
                }));
    }

    private static final class Injector implements Observer {
        private final Fault fault;
        private final AtomicInteger callsUntilFault;
        private Session targetSession;

        Injector(Fault fault, AtomicInteger callsUntilFault) {
            this.fault = fault;
            this.callsUntilFault = callsUntilFault;
        }

        @Override
        public void onReturned(String method, Object[] arguments, Object result) throws JMSException {
            if (method.equals("producer")) {
                targetSession = (Session) arguments[0];
            } else if (isCounted(method, result) && callsUntilFault.decrementAndGet() == 0) {
                if (fault != Fault.TARGET_SESSION) {
                    throw new JMSException("injected");
                }
                targetSession.close();
            }
        }

        private boolean isCounted(String method, Object result) {
            return switch (fault) {
                case RECEIVE -> method.equals("receive") && result != null;
                case SEND, TARGET_SESSION -> method.equals("send");
                case ACKNOWLEDGE -> method.equals("acknowledge");
            };
        }
    }
}
