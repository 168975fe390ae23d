package io.epona.system.jms.integrity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaConnectionFactory;
import io.epona.protocol.wire.BrowsedDecoder;
import io.epona.protocol.wire.DeliveryBatchDecoder;
import io.epona.protocol.wire.DeliveryDecoder;
import io.epona.protocol.wire.SendBatchDecoder;
import io.epona.protocol.wire.SendDecoder;
import io.epona.system.jms.JmsTest;
import io.epona.system.proxy.FrameProxy;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSRuntimeException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A proxy flips a bit in the bodies that start with "pay". */
class TransitDamageTest extends JmsTest {
    private static final List<String> BODIES = List.of("first", "pay 100", "last");

    /** The frame type of which each batch type is made. */
    private static final Map<Integer, Integer> BATCHED = Map.of(
            SendBatchDecoder.TEMPLATE_ID, SendDecoder.TEMPLATE_ID,
            DeliveryBatchDecoder.TEMPLATE_ID, DeliveryDecoder.TEMPLATE_ID);

    private final Map<String, Integer> passages = new ConcurrentHashMap<>();
    private FrameProxy proxy;

    @BeforeEach
    void openProxy() throws Exception {
        proxy = new FrameProxy(URI.create(uri()).getPort());
    }

    @AfterEach
    void closeProxy() throws Exception {
        proxy.close();
    }

    /** Corrupts each such body the first few times that it passes in a given frame type. */
    private void damage(int damagedTemplate, int times) {
        proxy.rule((_, template, frame) -> {
            String text = new String(frame.array(), StandardCharsets.ISO_8859_1);
            int at = BATCHED.getOrDefault(template, template) == damagedTemplate ? text.indexOf("pay ") : -1;
            if (at >= 0
                    && passages.merge(text.substring(at).replaceFirst("(?s)(pay \\d{1,3}).*", "$1"), 1, Integer::sum)
                            <= times) {
                frame.array()[at + 4] ^= 8;
            }
            return frame.limit();
        });
    }

    private JMSContext proxied(int mode) {
        return new EponaConnectionFactory(proxy.uri()).createContext(mode);
    }

    private static Queue queue(JMSContext context) {
        return context.createQueue("q");
    }

    private static void send(JMSContext context, List<String> bodies) {
        bodies.forEach(body -> context.createProducer().send(queue(context), body));
    }

    private List<String> stored() throws Exception {
        try (JMSContext context = new EponaConnectionFactory(uri()).createContext()) {
            return browse(context);
        }
    }

    private static List<String> browse(JMSContext context) throws Exception {
        List<String> bodies = new ArrayList<>();
        for (Enumeration<?> all = context.createBrowser(queue(context)).getEnumeration(); all.hasMoreElements(); ) {
            bodies.add(((Message) all.nextElement()).getBody(String.class));
        }
        return bodies;
    }

    @ParameterizedTest
    @ValueSource(ints = {JMSContext.AUTO_ACKNOWLEDGE, JMSContext.SESSION_TRANSACTED})
    void shouldResendOnceAndInOrderAfterCorruptionInTransit(int mode) throws Exception {
        damage(SendDecoder.TEMPLATE_ID, 4);

        try (JMSContext context = proxied(mode)) {
            send(context, BODIES);
            if (context.getTransacted()) {
                context.commit();
            }
        }

        assertEquals(BODIES, stored());
        assertEquals(5, passages.get("pay 100"));
    }

    @Test
    void shouldKeepGoingOnANoisyLinkThatMakesProgress() throws Exception {
        List<String> bodies = IntStream.range(0, 12).mapToObj(i -> "pay " + i).toList();
        damage(SendDecoder.TEMPLATE_ID, 1);

        try (JMSContext context = proxied(JMSContext.AUTO_ACKNOWLEDGE)) {
            send(context, bodies);
        }

        assertEquals(bodies, stored());
    }

    @Test
    void shouldFailASendThatIsAlwaysDamaged() throws Exception {
        damage(SendDecoder.TEMPLATE_ID, Integer.MAX_VALUE);

        try (JMSContext context = proxied(JMSContext.AUTO_ACKNOWLEDGE)) {
            JMSRuntimeException e = assertThrows(JMSRuntimeException.class, () -> send(context, BODIES));
            assertTrue(e.getMessage().contains("failed its checksum"), e.getMessage());
        }

        assertEquals(List.of("first"), stored());
        assertEquals(5, passages.get("pay 100"));
    }

    @Test
    void shouldDropOnlyTheDamagedOneOfUnconfirmedSends() throws Exception {
        damage(SendDecoder.TEMPLATE_ID, 1);

        try (JMSContext context = proxied(JMSContext.AUTO_ACKNOWLEDGE)) {
            for (String body : BODIES) {
                context.createProducer()
                        .setDeliveryMode(DeliveryMode.NON_PERSISTENT)
                        .send(queue(context), body);
            }

            assertEquals(List.of("first", "last"), browse(context));
        }
    }

    @Test
    void shouldRedeliverOnceAndInOrderAfterCorruptionInTransit() throws Exception {
        damage(DeliveryDecoder.TEMPLATE_ID, 2);

        try (JMSContext context = proxied(JMSContext.AUTO_ACKNOWLEDGE)) {
            send(context, BODIES);
            JMSConsumer consumer = context.createConsumer(queue(context));
            for (String body : BODIES) {
                Message message = consumer.receive(TIMEOUT_MS);
                assertEquals(body, message.getBody(String.class));
                assertFalse(message.getJMSRedelivered());
            }
        }

        assertEquals(List.of(), stored());
        assertEquals(3, passages.get("pay 100"));
    }

    @Test
    void shouldFailAReceiveThatIsAlwaysDamagedAndKeepItsMessage() throws Exception {
        damage(DeliveryDecoder.TEMPLATE_ID, Integer.MAX_VALUE);

        try (JMSContext context = proxied(JMSContext.AUTO_ACKNOWLEDGE)) {
            send(context, List.of("pay 100"));
            JMSConsumer consumer = context.createConsumer(queue(context));
            JMSRuntimeException e = assertThrows(JMSRuntimeException.class, () -> consumer.receive(TIMEOUT_MS));
            assertEquals("EPONA-1018", e.getErrorCode());
        }

        assertEquals(List.of("pay 100"), stored());
    }

    @Test
    void shouldBrowseAgainAfterCorruptionInTransit() throws Exception {
        damage(BrowsedDecoder.TEMPLATE_ID, 1);

        try (JMSContext context = proxied(JMSContext.AUTO_ACKNOWLEDGE)) {
            send(context, BODIES);

            assertEquals(BODIES, browse(context));
        }
        assertEquals(2, passages.get("pay 100"));
    }
}
