package io.epona.system.simulation.delivery;

import static io.epona.system.simulation.DeliveryFixture.pass;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.epona.system.simulation.DeliveryFixture;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Session;
import java.util.Enumeration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A new last value replaces the old one even while the queue's index is rebuilt from a slow disk. */
class ColdLastValueTest {
    private static final long HANG_MS = 2_000;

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

            world.admin().move(Jobs.NAME, DeliveryFixture.QUEUE, "", 1, done -> {});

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
        Message message = session.createTextMessage(value);
        message.setStringProperty("key", "price");
        session.createProducer(session.createQueue(Jobs.NAME)).send(message, mode, priority, timeToLiveMs);
    }
}
