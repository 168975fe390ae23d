package io.epona.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.bridge.provider.DestinationName;
import io.epona.testing.Full;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.Message;
import jakarta.jms.TextMessage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.qpid.proton.Proton;
import org.apache.qpid.proton.amqp.Binary;
import org.apache.qpid.proton.amqp.messaging.AmqpSequence;
import org.apache.qpid.proton.amqp.messaging.AmqpValue;
import org.apache.qpid.proton.amqp.messaging.Data;
import org.apache.qpid.proton.amqp.messaging.Section;
import org.junit.jupiter.api.Test;

/** What Epona's consumers get of the messages that have entered Artemis with AMQP or STOMP. */
@Full
class ArtemisProtocolsSystemTest extends ArtemisCoreFixture {
    private static final String JSON = "{\"a\":\"\u00e9\"}";
    private static final Binary BINARY = new Binary(new byte[] {0x1f, -117, 0});
    private static final Set<String> BRIDGE_PROPERTIES =
            Set.of("EponaBridgePath", "EponaBridgeTimestamp", "JMS_Epona_DuplicateId", "JMS_Epona_DuplicateTrail");

    /** Each part may be null. */
    private record Content(Section body, String type, String encoding) {
        byte[] encode() {
            org.apache.qpid.proton.message.Message message = Proton.message();
            message.setDurable(true);
            message.setBody(body);
            message.setContentType(type);
            message.setContentEncoding(encoding);
            byte[] bytes = new byte[1024];
            return Arrays.copyOf(bytes, message.encode(bytes, 0, bytes.length));
        }
    }

    @Test
    void shouldKeepTheBodySectionAndTheContentTypeForAmqpConsumers() throws Exception {
        List<Content> all = List.of(
                new Content(new Data(new Binary(JSON.getBytes(UTF_8))), "application/json", null),
                new Content(new Data(BINARY), "application/json", "gzip"),
                new Content(new Data(BINARY), null, null),
                new Content(new AmqpValue("text"), "text/plain", null),
                new Content(new AmqpValue(BINARY), null, null),
                new Content(new AmqpValue(42), null, null),
                new Content(new AmqpValue(null), null, null),
                new Content(new AmqpValue(List.of(1, "a")), null, null),
                new Content(new AmqpValue(Map.of("a", 1L)), null, null),
                new Content(new AmqpSequence(List.of(1, "a")), null, null),
                new Content(null, null, null),
                new Content(null, "text/plain", null));
        try (AmqpLink sender = new AmqpLink(pair.port, "sections", true)) {
            for (Content content : all) {
                sender.send(content.encode());
            }
        }

        Migrate.run(pair.inwards(), "queue://sections").expect(0, " moved=" + all.size());

        try (JMSContext context = pair.eponaFactory().createContext()) {
            Enumeration<?> browsed =
                    context.createBrowser(context.createQueue("sections")).getEnumeration();
            assertEquals(JSON, ((TextMessage) browsed.nextElement()).getText());
        }
        List<Content> received = new ArrayList<>();
        try (AmqpLink receiver = new AmqpLink(pair.epona.amqpPort(), "sections", false)) {
            while (received.size() < all.size()) {
                byte[] sections = receiver.receive();
                org.apache.qpid.proton.message.Message message = Proton.message();
                message.decode(sections, 0, sections.length);
                received.add(new Content(message.getBody(), message.getContentType(), message.getContentEncoding()));
                assertEquals(
                        BRIDGE_PROPERTIES,
                        message.getApplicationProperties().getValue().keySet());
            }
        }
        // The sections have no equals.
        assertEquals(all.toString(), received.toString());
    }

    @Test
    void shouldLeaveOutTheHeadersOfAStompFrameButNotAJmsPropertyOfTheirName() throws Exception {
        try (JMSContext context = pair.peerFactory().createContext()) {
            context.createProducer()
                    .setProperty("destination", "frames")
                    .setProperty("receipt", "R-1")
                    .send(context.createQueue("frames"), "from JMS");
        }
        Origin.STOMP.send(Peer.ARTEMIS, pair.port, DestinationName.queue("frames"));

        Migrate.run(pair.inwards(), "queue://frames").expect(0, " parked=0 left=0");

        try (JMSContext context = pair.eponaFactory().createContext()) {
            JMSConsumer consumer = context.createConsumer(context.createQueue("frames"));
            assertEquals(Set.of("destination", "receipt"), ownProperties(consumer.receive(Await.TIMEOUT_MS)));
            assertEquals(
                    Set.of(Sample.NAME, "x-trace-id", "JMS_AMQP_CONTENT_TYPE"),
                    ownProperties(consumer.receive(Await.TIMEOUT_MS)));
        }
    }

    private static Set<String> ownProperties(Message message) throws Exception {
        Enumeration<?> names = message.getPropertyNames();
        return Collections.list(names).stream()
                .map(Object::toString)
                .filter(name -> !name.matches("EponaBridge.*|JMS_Epona_.*|JMSX.*"))
                .collect(Collectors.toSet());
    }
}
