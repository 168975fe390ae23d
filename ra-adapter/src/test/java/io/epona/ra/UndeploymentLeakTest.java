package io.epona.ra;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaConnectionFactory;
import jakarta.jms.JMSContext;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Checks that repeatedly undeploying an application and the adapter leaks no threads. */
class UndeploymentLeakTest {
    private static final int ROUNDS = 20;
    private static final Pattern NAMES = Pattern.compile("epona-(client|listener|exception|bean)");
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(20);

    private static Set<Thread> threads(Set<Thread> others) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !others.contains(thread))
                .filter(thread -> NAMES.matcher(thread.getName()).lookingAt())
                .collect(Collectors.toSet());
    }

    private static void round(String uri) throws Exception {
        BlockingQueue<String> received = new LinkedBlockingQueue<>();
        EponaActivationSpec spec = new EponaActivationSpec();
        spec.setDestination("in");
        try (FakeApplicationServer server = FakeApplicationServer.start(uri)) {
            FakeEndpointFactory bean = new FakeEndpointFactory(
                    server.transactions(), 5, message -> received.add(message.getBody(String.class)));
            server.adapter().endpointActivation(bean, spec);
            try (JMSContext context = new EponaConnectionFactory(uri).createContext()) {
                context.createProducer().send(context.createQueue("in"), "1");
            }
            assertEquals("1", received.poll(TIMEOUT_NS, TimeUnit.NANOSECONDS));
            server.adapter().endpointDeactivation(bean, spec);
            assertEquals(0, bean.instances());
        }
    }

    @Test
    void shouldLeaveNoThreadBehindWhenBeansAndAdapterAreUndeployed() throws Exception {
        Set<Thread> others = threads(Set.of());
        try (LocalBroker broker = LocalBroker.inMemory(0)) {
            for (int i = 0; i < ROUNDS; i++) {
                round(broker.uri());
            }
            long deadlineNs = System.nanoTime() + TIMEOUT_NS;
            while (!threads(others).isEmpty()) {
                assertTrue(System.nanoTime() < deadlineNs, () -> "threads are left: " + threads(others));
                Thread.onSpinWait();
            }
        }
    }
}
