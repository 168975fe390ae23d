package io.epona.amqp;

import static io.epona.amqp.RawClient.frame;
import static io.epona.amqp.RawClient.receiver;
import static io.epona.amqp.RawClient.sender;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.amqp.RawClient.Delivery;
import io.epona.broker.EponaBroker;
import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.settings.DestinationSettings;
import io.epona.protocol.Durability;
import io.epona.testing.Extended;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.Modified;
import org.apache.qpid.protonj2.types.messaging.Released;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.Close;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.apache.qpid.protonj2.types.transport.Detach;
import org.apache.qpid.protonj2.types.transport.End;
import org.apache.qpid.protonj2.types.transport.ErrorCondition;
import org.apache.qpid.protonj2.types.transport.Transfer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A job has the same fate however its worker exits, and whatever its library does with the deliveries that it holds.
 */
@Extended
class WorkerExitTest {
    private static final int MAX_DELIVERIES = 2;
    private static final int LINK = 0;
    private static final Modified FAILED = new Modified(true, false);

    private static EponaBroker broker;

    private final String queue = "q." + UUID.randomUUID();

    enum Exit {
        DETACH,
        DETACH_WITH_ERROR,
        END,
        CLOSE,
        END_OF_INPUT;

        byte[] frames() {
            return switch (this) {
                case DETACH -> frame(new Detach().setHandle(LINK).setClosed(true));
                case DETACH_WITH_ERROR ->
                    frame(new Detach().setHandle(LINK).setError(new ErrorCondition(AmqpError.INTERNAL_ERROR, "")));
                case END -> frame(new End());
                case CLOSE -> frame(new Close());
                case END_OF_INPUT -> new byte[0];
            };
        }
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        broker = TestBrokers.builder()
                .dataDirectory(directory)
                .durability(Durability.OS)
                .destinations(DestinationSettings.DEFAULT.with(
                        "#", new DeliveryPolicy(MAX_DELIVERIES, 0, 2, 0, 0, "DLQ.*", "")))
                .start();
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    static Stream<Arguments> exits() {
        return Stream.of(Exit.values())
                .flatMap(exit -> Stream.of(null, Released.getInstance(), new Modified(false, false), FAILED)
                        .map(outcome -> Arguments.of(exit, outcome)));
    }

    @ParameterizedTest
    @MethodSource("exits")
    void shouldDeadLetterAPoisonMessageAndOnlyMarkThoseBehindIt(Exit exit, DeliveryState outcome) throws IOException {
        fill("poison", "good");
        for (int incarnation = 0; incarnation < MAX_DELIVERIES; incarnation++) {
            try (RawClient worker = open(queue)) {
                exit(worker, prefetch(worker, "poison", "good"), outcome, exit);
            }
        }

        assertEquals("poison", take("DLQ." + queue).value());
        assertEquals(1, take(queue).failedDeliveries());
    }

    @ParameterizedTest
    @MethodSource("exits")
    void shouldKeepTheJobsThatAHealthyWorkerLeavesBehind(Exit exit, DeliveryState outcome) throws IOException {
        List<String> jobs = List.of("a", "b", "c", "d", "e");
        fill(jobs.toArray(String[]::new));
        for (int incarnation = 0; incarnation <= MAX_DELIVERIES; incarnation++) {
            try (RawClient worker = open(queue)) {
                List<Delivery> held =
                        prefetch(worker, jobs.subList(incarnation, jobs.size()).toArray(String[]::new));
                assertTrue(held.stream().allMatch(job -> job.failedDeliveries() <= 1));
                worker.settle(held.removeFirst(), Accepted.getInstance());
                exit(worker, held, outcome, exit);
            }
        }

        assertEquals("d", take(queue).value());
    }

    @Test
    void shouldCountASingleFailureThatIsReportedJustBeforeTheExit() throws IOException {
        fill("good", "poison");
        try (RawClient worker = open(queue)) {
            worker.settle(worker.receive(LINK), Accepted.getInstance());
            worker.settle(worker.receive(LINK), FAILED);

            exit(worker, List.of(worker.receive(LINK)), FAILED, Exit.CLOSE);
        }

        assertEquals("poison", take("DLQ." + queue).value());
    }

    @Test
    void shouldRedeliverAReleasedMessageBeforeTheNextOne() throws IOException {
        fill("first", "second");
        try (RawClient worker = open(queue)) {
            worker.settle(worker.receive(LINK), Released.getInstance());

            Delivery again = worker.drain(LINK);

            assertEquals(List.of("first", 0L), List.of(again.value(), again.failedDeliveries()));
            assertEquals("second", worker.drain(LINK).value());
            assertNull(worker.drain(LINK));
        }
    }

    /** Qpid JMS drains before a rollback, releases what it has prefetched, and may drain again at once. */
    @ParameterizedTest
    @CsvSource({"true, 2, false", "true, 2, true", "false, 2, true", "false, 1, false", "true, 1, false"})
    void shouldRedeliverAReleasedMessageFirstWhateverFlowsSurroundIt(
            boolean drainsBefore, int lastCredit, boolean drainsAfter) throws IOException {
        fill("first", "second");
        try (RawClient worker = open(queue)) {
            Delivery first = drainsBefore ? worker.drain(LINK) : worker.receive(LINK);
            ByteArrayOutputStream frames = new ByteArrayOutputStream();
            frames.writeBytes(frame(RawClient.disposition(first, Released.getInstance())));
            frames.writeBytes(frame(worker.flow(LINK, 2)));
            frames.writeBytes(frame(worker.flow(LINK, lastCredit).setDrain(drainsAfter)));

            worker.writeBytes(frames.toByteArray());

            assertEquals("first", worker.delivery(worker.expect(Transfer.class)).value());
        }
    }

    private void fill(String... bodies) throws IOException {
        try (RawClient producer = RawClient.open(broker.amqpPort())) {
            producer.attach(sender(LINK, queue));
            for (String body : bodies) {
                producer.sendText(LINK, body);
            }
        }
    }

    private static RawClient open(String address) throws IOException {
        RawClient client = RawClient.open(broker.amqpPort());
        client.attach(receiver(LINK, address));
        return client;
    }

    private static Delivery take(String address) throws IOException {
        try (RawClient client = open(address)) {
            return client.receive(LINK);
        }
    }

    private static List<Delivery> prefetch(RawClient worker, String... jobs) throws IOException {
        List<Delivery> held = new ArrayList<>();
        for (String job : jobs) {
            held.add(worker.receive(LINK));
            assertEquals(job, held.getLast().value());
        }
        return held;
    }

    /**
     * Leaves as a library does that renews its credit with each outcome, and waits until the broker has noticed.
     *
     * @param outcome null for none
     */
    private static void exit(RawClient worker, List<Delivery> held, DeliveryState outcome, Exit exit)
            throws IOException {
        ByteArrayOutputStream frames = new ByteArrayOutputStream();
        for (Delivery delivery : outcome == null ? List.<Delivery>of() : held) {
            frames.writeBytes(frame(RawClient.disposition(delivery, outcome)));
            frames.writeBytes(frame(worker.flow(LINK, 1)));
        }
        frames.writeBytes(exit.frames());
        worker.writeBytes(frames.toByteArray());
        worker.endOutput();
        worker.awaitEnd();
    }
}
