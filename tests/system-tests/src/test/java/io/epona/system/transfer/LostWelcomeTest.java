package io.epona.system.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.demo.ConditionPoller;
import io.epona.harness.Ports;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.wire.WelcomeDecoder;
import io.epona.system.proxy.FrameProxy;
import io.epona.testing.Extended;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** The first attempt to resume after the grace period ends before the client has the broker's response. */
@Extended
class LostWelcomeTest {
    private static final long TIMEOUT_MS = 30_000;

    private static boolean isKnown(EponaBroker broker, String name) {
        List<Object> names = new ArrayList<>();
        try (EponaAdmin admin = EponaAdmin.connect(broker.uri())) {
            admin.forEachRow("connections", "", row -> names.add(row.get("name")));
        } catch (JMSException e) {
            throw new AssertionError(e);
        }
        return names.contains(name);
    }

    @Test
    void shouldStillReportTheInterruptedSubscription() throws Exception {
        try (EponaBroker broker = EponaBroker.builder()
                        .inMemory()
                        .port(0)
                        .resumeGraceMs(1_000)
                        .start();
                FrameProxy proxy = new FrameProxy(broker.port());
                JMSContext context =
                        new EponaConnectionFactory(proxy.uri() + "?connectionName=subscriber").createContext()) {
            CompletableFuture<JMSException> reported = new CompletableFuture<>();
            context.setExceptionListener(reported::complete);
            context.createConsumer(context.createTopic("changes"));
            proxy.leadTo(Ports.next());
            proxy.cut();
            ConditionPoller.expect("grace period has ended", () -> !isKnown(broker, "subscriber"), TIMEOUT_MS);
            AtomicBoolean isLost = new AtomicBoolean();

            proxy.rule((_, template, frame) ->
                    template == WelcomeDecoder.TEMPLATE_ID && isLost.compareAndSet(false, true) ? 0 : frame.limit());
            proxy.leadTo(broker.port());

            assertEquals(
                    "EPONA-3007",
                    reported.get(TIMEOUT_MS, TimeUnit.MILLISECONDS).getErrorCode());
            assertTrue(isLost.get());
        }
    }
}
