package io.epona.broker.destination.flow;

import static io.epona.broker.destination.flow.CreditedTestProducer.WINDOW;
import static io.epona.broker.destination.flow.CreditedTestProducer.toQueue;
import static io.epona.broker.destination.flow.CreditedTestProducer.toTopic;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.SingleThreadedCore;
import io.epona.broker.WireClient;
import io.epona.protocol.wire.DestinationKind;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Who gets how much credit while a subscriber lags. It consumes one message per step of 10 ms on a simulated clock. */
class LaggingConsumerTest {
    private static final int STEP_MS = 10;
    private static final int ALL = Integer.MAX_VALUE;
    private static final byte[] NEWS = toTopic("news", 1_000);
    private static final byte[] OTHER = toQueue("other", 1_000);

    private SingleThreadedCore core;
    private CreditedTestProducer publisher;
    private SteppedTestConsumer subscriber;
    private long backlog;

    @BeforeEach
    void connect() throws Exception {
        core = new SingleThreadedCore();
        publisher = new CreditedTestProducer(core, 1);
    }

    /** Lets the broker measure a subscriber with a backlog. */
    private void startLagging(String selector) throws IOException {
        subscriber = SteppedTestConsumer.ofTopic(core, "news", selector);
        backlog = publisher.sendUnconfirmed(NEWS, 300);
        step(30);
    }

    private void exhaustWindow() throws IOException {
        startLagging("");
        // The second round uses the credit that was still due for the earlier messages.
        backlog += publisher.sendUnconfirmed(NEWS, ALL) + publisher.sendUnconfirmed(NEWS, ALL);
        assertTrue(publisher.credit() <= 0, "credit=" + publisher.credit());
    }

    private void step(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            core.pass(STEP_MS);
            backlog -= subscriber.consume(1);
        }
    }

    @Test
    void shouldRepayOneMessageForEveryTwoConsumed() throws Exception {
        exhaustWindow();

        for (int i = 0; i < 100; i++) {
            step(2);
            assertEquals(1, publisher.sendUnconfirmed(NEWS, ALL), "round=" + i);
        }
    }

    @Test
    void shouldThrottleFromTheSubscribersFirstAcknowledgement() throws Exception {
        subscriber = SteppedTestConsumer.ofTopic(core, "news", "");
        publisher.sendUnconfirmed(NEWS, 300);
        step(1);

        int sent = 0;
        for (int i = 0; i < 10; i++) {
            sent += publisher.sendUnconfirmed(NEWS, ALL);
        }

        assertTrue(sent <= WINDOW / NEWS.length + 1, "sent=" + sent);
    }

    @Test
    void shouldKeepTheBacklogShortAndTheSubscriberBusy() throws Exception {
        exhaustWindow();
        while (backlog > SubscriberBacklog.MIN_ALLOWED) {
            step(2);
            backlog += publisher.sendUnconfirmed(NEWS, ALL);
        }

        for (int i = 0; i < 2_000; i++) {
            step(1);
            backlog += publisher.sendUnconfirmed(NEWS, ALL);
            assertTrue(backlog > 0 && backlog < 3 * SubscriberBacklog.MIN_ALLOWED, "backlog=" + backlog);
        }
    }

    @Test
    void shouldNotMakeALargeMessageWaitForAsManyBytesOfSmallOnes() throws Exception {
        exhaustWindow();
        step(2);
        assertEquals(1, publisher.sendUnconfirmed(toTopic("news", 1_000_000), ALL));

        step(2);

        assertTrue(publisher.credit() > 0, "credit=" + publisher.credit());
    }

    @Test
    void shouldRepayPublishersInTurn() throws Exception {
        exhaustWindow();
        CreditedTestProducer second = new CreditedTestProducer(core, 2);
        second.sendUnconfirmed(NEWS, ALL);

        for (int i = 0; i < 10; i++) {
            step(4);
            assertEquals(1, publisher.sendUnconfirmed(NEWS, ALL), "round=" + i);
            assertEquals(1, second.sendUnconfirmed(NEWS, ALL), "round=" + i);
        }
    }

    @Test
    void shouldNotSlowDownAnotherSessionsDestination() throws Exception {
        exhaustWindow();

        assertUnthrottled(new CreditedTestProducer(core, 2), OTHER);
    }

    @Test
    void shouldNotSlowDownMessagesThatTheSubscriberDoesNotSelect() throws Exception {
        startLagging("JMSXGroupID IS NULL");

        assertUnthrottled(publisher, WireClient.message(DestinationKind.TOPIC, "news", "x".repeat(1_000), 0, "group"));
    }

    @Test
    void shouldWithholdOnlyTheCreditOfMessagesToTheLaggingTopic() throws Exception {
        startLagging("");

        for (int i = 0; i < 3 * WINDOW / OTHER.length / 100; i++) {
            assertEquals(99, publisher.sendUnconfirmed(OTHER, 99));
            assertEquals(1, publisher.sendUnconfirmed(NEWS, 1));
        }
    }

    @Test
    void shouldRestoreTheWindowOfASessionThatTurnsToAnotherDestination() throws Exception {
        exhaustWindow();
        step(2);

        for (int i = 0; i < 10; i++) {
            assertTrue(publisher.sendUnconfirmed(OTHER, ALL) > 0, "round=" + i);
        }
        for (int doubling = 0; doubling < 6; doubling++) {
            step(50);
            publisher.sendUnconfirmed(OTHER, ALL);
        }

        assertTrue(backlog > 1_000, "backlog=" + backlog);
        assertUnthrottled(publisher, OTHER);
    }

    @Test
    void shouldReleaseThePublisherWhenTheSubscriberStops() throws Exception {
        exhaustWindow();

        for (int i = 0; i < 2; i++) {
            core.pass(250);
            publisher.credit();
        }

        for (int i = 0; i < 10; i++) {
            assertTrue(publisher.sendUnconfirmed(NEWS, ALL) > 50, "round=" + i);
        }
    }

    @Test
    void shouldIgnoreAFarSlowerSubscriberEvenAfterTheFastOneWasIdle() throws Exception {
        subscriber = SteppedTestConsumer.ofTopic(core, "news", "");
        SteppedTestConsumer fast = SteppedTestConsumer.ofTopic(core, "news", "");
        for (int i = 0; i < 30; i++) {
            publisher.sendUnconfirmed(NEWS, 50);
            fast.consume(50);
            step(1);
        }
        step(200);

        for (int i = 0; i < 2 * WINDOW / NEWS.length / 50; i++) {
            assertEquals(50, publisher.sendUnconfirmed(NEWS, 50), "round=" + i);
            fast.consume(50);
            step(1);
        }
    }

    @Test
    void shouldNotStopSmallMessagesWhileASubscriberCatchesUpOnLargeOnes() throws Exception {
        SteppedTestConsumer catchingUp = SteppedTestConsumer.ofDurableSubscription(core, "shop.#");
        byte[] scan = toTopic("shop.scans", 65_536);
        for (int i = 0; i < 40; i++) {
            assertEquals(10, publisher.sendConfirmed(scan, 10));
        }
        byte[] click = toTopic("shop.clicks", 100);
        catchingUp.consume(3, 3 * scan.length, true);
        publisher.sendConfirmed(click, ALL);

        for (int i = 0; i < 50; i++) {
            core.pass(STEP_MS);
            catchingUp.consume(3, 3 * scan.length, true);
            int sent = publisher.sendConfirmed(click, ALL);
            assertEquals(3.0 * scan.length / 2 / click.length, sent, 1, "round=" + i);
        }
    }

    private static void assertUnthrottled(CreditedTestProducer producer, byte[] message) throws IOException {
        for (int i = 0; i < 3; i++) {
            int sent = producer.sendUnconfirmed(message, ALL);
            assertTrue(sent > WINDOW / 2 / message.length, "round=" + i + " sent=" + sent);
        }
    }
}
