package io.epona.bridge;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.jms.admin.EponaAdmin;
import io.epona.testing.Full;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

@Full
class ArtemisSystemTest extends PeerTest {
    @Override
    Peer peer() {
        return Peer.ARTEMIS;
    }

    @Test
    void shouldUseAClientForJavax() throws Exception {
        assertRoundTrip(
                "javax",
                Stream.concat(
                                Stream.of("target/javax"),
                                peer().classPath().stream().filter(jar -> !jar.contains("artemis-jakarta")))
                        .toList());
    }

    @Test
    void shouldMoveTheBacklogOfASubscription() throws Exception {
        try (JMSContext context = peerFactory().createContext()) {
            context.createSharedDurableConsumer(context.createTopic("prices"), "billing")
                    .close();
            context.createProducer().send(context.createTopic("prices"), "0");
        }

        Migrate.run(inwards(peer().classPath()), "queue://prices::billing=queue://billing")
                .expect(0, " 1 0 0");

        Numbers.assertReceived(eponaFactory(), "billing", 1, () -> "");
    }

    @Test
    void shouldMoveADelayedMessageInAndOutWithItsDueTimeOnlyOnRequest() throws Exception {
        long dueMs = Clock.systemUTC().millis() + TimeUnit.HOURS.toMillis(1);
        try (JMSContext context = peerFactory().createContext()) {
            context.createProducer()
                    .setDeliveryDelay(TimeUnit.HOURS.toMillis(1))
                    .send(context.createQueue("later"), "m");
        }

        Migrate.run(inwards(peer().classPath()), "--dry-run", "queue://later").expect(4, " 0 0 1");

        Migrate.run(inwards(peer().classPath()), "--delayed", "queue://later").expect(0, " 1 0 0");
        assertDelayedInEpona("later", dueMs);
        Migrate.run(outwards(peer().classPath()), "--delayed", "queue://later=queue://back")
                .expect(0, " 1 0 0");
        Migrate.run(inwards(peer().classPath()), "--delayed", "--guarantee", "xa", "queue://back")
                .expect(0, " 1 0 0");
        assertDelayedInEpona("back", dueMs);
    }

    private void assertDelayedInEpona(String queue, long sentDueMs) throws JMSException {
        try (EponaAdmin admin = EponaAdmin.connect(eponaUrl())) {
            List<Long> duesMs = new ArrayList<>();
            admin.delayed(queue).forEach(row -> duesMs.add((Long) row.get("dueMs")));
            assertEquals(1, duesMs.size());
            assertEquals(sentDueMs, duesMs.getFirst(), Await.TIMEOUT_MS);
        }
    }
}
