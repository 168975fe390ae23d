package io.epona.bridge;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.bridge.flow.Flow;
import io.epona.testing.Full;
import jakarta.jms.JMSContext;
import java.util.List;
import java.util.function.Supplier;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sources that Artemis purges when their last consumer leaves. */
@Full
class ArtemisPurgeSystemTest extends ArtemisCoreFixture {
    private static final String REASON = "purge-on-no-consumers";

    @ParameterizedTest
    @ValueSource(strings = {"backlog", "news::reader"})
    void shouldLeaveTheBacklogUntilPurgingIsTurnedOff(String queue) throws Exception {
        boolean isSubscription = queue.contains("::");
        QueueConfiguration source = QueueConfiguration.of(queue)
                .setRoutingType(isSubscription ? RoutingType.MULTICAST : RoutingType.ANYCAST)
                .setMaxConsumers(isSubscription ? 1 : -1);
        core.createQueue(source);
        for (String color : List.of("red", "blue")) {
            core.createProducer(source.getAddress())
                    .send(core.createMessage(true).putStringProperty("color", color));
        }
        setPurgeOnNoConsumers(queue, true);
        String ends = "queue://" + queue + "=queue://moved";

        // A dry run only browses, and so does the count with a selector.
        Migrate dryRun = Migrate.run(pair.inwards(), "--dry-run", ends);
        Migrate selective = Migrate.run(pair.inwards(), "--selector", "color = 'red'", ends);
        Migrate whole = Migrate.run(pair.inwards(), ends);

        assertEquals(2, length(queue));
        dryRun.expect(1, REASON);
        selective.expect(INCOMPLETE, REASON);
        whole.expect(INCOMPLETE, REASON);
        whole.expect(INCOMPLETE, "found=2 moved=0 parked=0 left=2");
        setPurgeOnNoConsumers(queue, false);
        Migrate.run(pair.inwards(), ends).expect(0, "found=2 moved=2 parked=0 left=0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"queue", "topic"})
    void shouldNotCreateASourceThatWouldBePurged(String kind) throws Exception {
        String address = "purging.new." + kind;

        runUntilRefused(kind + "://" + address);

        assertEquals(List.of(), queuesOf(address));
    }

    @ParameterizedTest
    @ValueSource(strings = {"queue", "topic"})
    void shouldNotAttachAgainToItsSourceOnceThatIsPurged(String kind) throws Exception {
        String address = "changed." + kind;
        Bridge bridge = Bridge.start(List.of(flow(kind + "://" + address)));
        String queue;
        try {
            Await.until(() -> !queuesOf(address).isEmpty(), Await.TIMEOUT_MS, () -> "no queue");
            queue = queuesOf(address).getFirst().toString();
        } finally {
            bridge.stop();
        }
        try (JMSContext context = pair.peerFactory().createContext()) {
            context.createProducer()
                    .send(kind.equals("topic") ? context.createTopic(address) : context.createQueue(address), "kept");
        }
        setPurgeOnNoConsumers(queue, true);

        runUntilRefused(kind + "://" + address);

        assertEquals(1, length(queue));
    }

    private void runUntilRefused(String ends) throws Exception {
        Flow flow = flow(ends);
        Bridge bridge = Bridge.start(List.of(flow));
        try {
            Supplier<String> problem = () -> flow.status().problem().orElse("none");
            Await.until(
                    () -> problem.get().contains(REASON) || problem.get().equals("none"), Await.TIMEOUT_MS, problem);
            assertTrue(problem.get().contains(REASON), problem);
        } finally {
            bridge.stop();
        }
    }

    private List<SimpleString> queuesOf(String address) throws Exception {
        return core.addressQuery(SimpleString.of(address)).getQueueNames();
    }
}
