package io.epona.system.simulation.delivery;

import static io.epona.system.simulation.DeliveryFixture.pass;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.system.simulation.DeliveryFixture;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.time.Instant;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A new last value replaces the old one even while the queue's index waits for a slow disk. */
class ColdLastValueTest {
    private static final long HANG_MS = 2_000;
    private static final long TIME_TO_LIVE_MS = 5_000;

    private final DeliveryFixture world = new DeliveryFixture();
    private Session session;

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    void shouldBrowseOnlyTheNewValue() {
        world.run(() -> {
            replaceDuringRebuild(0);

            Enumeration<?> messages =
                    session.createBrowser(session.createQueue(Jobs.NAME)).getEnumeration();

            assertEquals("2", ((Message) messages.nextElement()).getBody(String.class));
            assertFalse(messages.hasMoreElements());
        });
    }

    @Test
    void shouldMoveOnlyTheNewValue() {
        world.run(() -> {
            replaceDuringRebuild(0);

            world.admin().move(Jobs.NAME, DeliveryFixture.QUEUE, "", 1, _ -> {});

            assertEquals(List.of(2), Jobs.takeAll(world, DeliveryFixture.QUEUE));
        });
    }

    @Test
    void shouldReplaceTheOldValueByOneThatExpires() {
        world.run(() -> {
            replaceDuringRebuild(HANG_MS / 2);

            pass(2 * HANG_MS);

            assertEquals(0, world.admin().queue(Jobs.NAME).messages());
        });
    }

    @Test
    void shouldReplaceARescheduledValueByOneThatIsSentWhileItIsRead() {
        world.run(() -> {
            world.set(Jobs.NAME, "lastValueKey", "key");
            session = world.session(Session.AUTO_ACKNOWLEDGE, "");
            MessageProducer delaying = session.createProducer(session.createQueue(Jobs.NAME));
            delaying.setDeliveryDelay(TimeUnit.DAYS.toMillis(1));
            delaying.send(value("1"));
            hangColdReads();

            world.admin().delayed(Jobs.NAME).reschedule("", Instant.EPOCH.plusSeconds(1), 1, _ -> {});
            send("2", DeliveryMode.PERSISTENT, 4, 0);
            assertTrue(world.broker().readers().heldCount() > 0);
            world.broker().readers().hold(false);

            assertEquals(List.of(2), Jobs.takeAll(world, Jobs.NAME));
        });
    }

    @Test
    void shouldMoveAReplacedValueThatExpiresInAPrefetchToTheExpiryQueue() {
        world.run(() -> {
            world.set(Jobs.NAME, "lastValueKey", "key");
            world.set(Jobs.NAME, "expiryQueue", "expired");
            session = world.session(Session.AUTO_ACKNOWLEDGE, "");
            MessageConsumer consumer = Jobs.open(world, "");
            assertNull(consumer.receive(100));
            send("1", DeliveryMode.PERSISTENT, 4, TIME_TO_LIVE_MS);
            pass(100);
            send("2", DeliveryMode.PERSISTENT, 4, 0);
            hangColdReads();
            pass(TIME_TO_LIVE_MS);

            assertEquals("2", consumer.receive(1_000).getBody(String.class));
            pass(100);
            world.broker().readers().hold(false);

            assertEquals(List.of(1), Jobs.takeAll(world, "expired"));
        });
    }

    /** Other messages first displace the values from the tail's buffers and the read cache. */
    private void hangColdReads() throws JMSException {
        Queue other = session.createQueue("other");
        for (int i = 0; i < 20; i++) {
            session.createProducer(other).send(session.createTextMessage("x".repeat(30_000)));
        }
        Collections.list((Enumeration<?>) session.createBrowser(other).getEnumeration());
        world.broker().readers().hold(true);
    }

    /** The index reads the oldest value first, and hangs. The others have a higher priority, and are in memory. */
    private void replaceDuringRebuild(long timeToLiveMs) throws JMSException {
        world.set(Jobs.NAME, "lastValueKey", "key");
        session = world.session(Session.AUTO_ACKNOWLEDGE, "");
        send("0", DeliveryMode.PERSISTENT, 0, 0);
        world.broker().readers().hold(true);
        world.restartBroker();
        session = world.session(Session.AUTO_ACKNOWLEDGE, "");
        send("1", DeliveryMode.NON_PERSISTENT, 4, 0);
        send("2", DeliveryMode.NON_PERSISTENT, 4, timeToLiveMs);
        pass(100);
        world.scheduler()
                .after(
                        TimeUnit.MILLISECONDS.toNanos(HANG_MS),
                        () -> world.broker().readers().hold(false));
    }

    private void send(String value, int mode, int priority, long timeToLiveMs) throws JMSException {
        session.createProducer(session.createQueue(Jobs.NAME)).send(value(value), mode, priority, timeToLiveMs);
    }

    private Message value(String text) throws JMSException {
        Message message = session.createTextMessage(text);
        message.setStringProperty("key", "price");
        return message;
    }
}
