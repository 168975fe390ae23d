package io.epona.stomp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.settings.DestinationSettings;
import io.epona.jms.admin.EponaAdmin;
import io.epona.stomp.RawClient.Reply;
import io.epona.testing.Extended;
import io.epona.testing.production.Login;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A job has the same fate however its worker exits. */
@Extended
class WorkerExitTest {
    private static final int MAX_DELIVERIES = 2;

    @RegisterExtension
    static final TestBroker BROKER = new TestBroker(builder -> builder.destinations(
            DestinationSettings.DEFAULT.with("#", new DeliveryPolicy(MAX_DELIVERIES, 0, 2, 0, 0, "DLQ.*", ""))));

    enum Exit {
        DISCONNECT,
        UNSUBSCRIBE,
        KILLED,
        PROTOCOL_ERROR;

        void of(RawClient worker) throws IOException {
            switch (this) {
                case DISCONNECT -> worker.call("DISCONNECT");
                case UNSUBSCRIBE -> worker.call("UNSUBSCRIBE", "id:0");
                case KILLED -> worker.close();
                default -> worker.post("COMMIT", "transaction:none").expect("ERROR");
            }
        }
    }

    /** Starts a worker, which prefetches these jobs. */
    private static List<Reply> prefetch(RawClient worker, String... jobs) throws IOException {
        worker.subscribe(BROKER.queue(), "ack:client-individual");
        Reply[] received = new Reply[jobs.length];
        for (int i = 0; i < jobs.length; i++) {
            received[i] = worker.message(jobs[i]);
        }
        return List.of(received);
    }

    private static String id(Reply message) {
        return "id:" + message.header("ack");
    }

    private static void awaitRequeued() throws JMSException {
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(RawClient.WAIT_MS);
        try (EponaAdmin admin = EponaAdmin.connect(BROKER.uri(), Login.OPERATOR.user(), Login.PASSWORD)) {
            while (admin.queue(BROKER.name()).inFlight() > 0) {
                assertTrue(System.nanoTime() < deadlineNs, "messages are still in flight");
            }
        }
    }

    private static void assertDeadLetter(String body) throws Exception {
        Message dead = BROKER.receive("DLQ." + BROKER.name());
        assertEquals(body, dead.getBody(String.class));
        assertEquals(MAX_DELIVERIES, dead.getIntProperty("JMS_Epona_DeliveryCount"));
    }

    @ParameterizedTest
    @EnumSource
    void shouldDeadLetterAPoisonMessageAndOnlyMarkThoseBehindIt(Exit exit) throws Exception {
        BROKER.fill("poison", "good");
        for (int incarnation = 0; incarnation < MAX_DELIVERIES; incarnation++) {
            RawClient worker = BROKER.connect();
            Reply good = prefetch(worker, "poison", "good").get(1);
            assertEquals(String.valueOf(incarnation > 0), good.header("redelivered"));
            exit.of(worker);
        }

        assertDeadLetter("poison");
        assertEquals(2, BROKER.receive(BROKER.name()).getIntProperty("JMSXDeliveryCount"));
    }

    @ParameterizedTest
    @EnumSource
    void shouldDeadLetterAMessageWhoseTransactionIsLeftOpen(Exit exit) throws Exception {
        BROKER.fill("poison", "good");
        for (int incarnation = 0; incarnation < MAX_DELIVERIES; incarnation++) {
            RawClient worker = BROKER.connect();
            Reply poison = prefetch(worker, "poison", "good").getFirst();
            worker.call("BEGIN", "transaction:t").call("ACK", id(poison), "transaction:t");
            exit.of(worker);
            if (exit == Exit.UNSUBSCRIBE) {
                worker.call("DISCONNECT");
            }
            awaitRequeued();
        }

        assertDeadLetter("poison");
        assertEquals(List.of("good"), BROKER.drain());
    }

    @ParameterizedTest
    @EnumSource
    void shouldDeadLetterAMessageThatItsWorkerSkips(Exit exit) throws Exception {
        BROKER.fill("poison");
        for (int incarnation = 0; incarnation < MAX_DELIVERIES; incarnation++) {
            BROKER.fill("good");
            RawClient worker = BROKER.connect();
            worker.call("ACK", id(prefetch(worker, "poison", "good").get(1)));
            exit.of(worker);
            awaitRequeued();
        }

        assertDeadLetter("poison");
    }

    @ParameterizedTest
    @EnumSource
    void shouldCompleteAllJobsInOrderWithOnePerIncarnation(Exit exit) throws Exception {
        String[] jobs = IntStream.range(0, 8).mapToObj(String::valueOf).toArray(String[]::new);
        BROKER.fill(jobs);
        for (int incarnation = 0; incarnation < jobs.length; incarnation++) {
            RawClient worker = BROKER.connect();
            Reply job = prefetch(
                            worker,
                            List.of(jobs).subList(incarnation, jobs.length).toArray(String[]::new))
                    .getFirst();
            assertTrue(Integer.parseInt(job.header("JMSXDeliveryCount")) <= 2);
            worker.call("ACK", id(job));
            exit.of(worker);
        }

        assertEquals(List.of(), BROKER.drain());
    }

    @ParameterizedTest
    @EnumSource(names = {"DISCONNECT", "PROTOCOL_ERROR"})
    void shouldNotBlameAJobOfOneQueueWhileTheWorkerServesAnother(Exit exit) throws Exception {
        String urgent = "destination:" + BROKER.queue() + ".urgent";
        BROKER.fill("waiting");
        for (int incarnation = 0; incarnation <= MAX_DELIVERIES; incarnation++) {
            RawClient worker = BROKER.connect();
            prefetch(worker, "waiting");
            worker.call("SUBSCRIBE", "id:1", urgent, "ack:client-individual");
            BROKER.jms().createProducer().send(BROKER.jms().createQueue(BROKER.name() + ".urgent"), "urgent");
            worker.call("ACK", id(worker.message("urgent")));
            exit.of(worker);
            BROKER.awaitBacklog(1);
        }

        assertEquals(2, BROKER.receive(BROKER.name()).getIntProperty("JMSXDeliveryCount"));
    }
}
