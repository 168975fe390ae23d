package io.epona.system.jms.integrity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.settings.DestinationSettings;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.Durability;
import io.epona.server.monitor.BrokerStatusSnapshot;
import io.epona.system.jms.SmallSegmentsTest;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** A broker that keeps little of its log in memory, so that a test can damage the file under it. */
abstract class DamagedJournalTest extends SmallSegmentsTest {
    static final String VICTIM = "the-victim";
    static final String QUARANTINE = DestinationSettings.QUARANTINE_QUEUE;
    static final List<String> SURVIVORS = List.of("before", "after");

    JMSContext context;
    EponaAdmin admin;

    @Override
    protected BrokerBuilder store(BrokerBuilder builder) {
        return builder.dataDirectory(directory)
                .durability(Durability.OS)
                .scrubRate(0)
                .journal(config ->
                        config.segmentLength(256 * 1024).writeBufferLength(4096).hotTailLength(0));
    }

    @Override
    protected boolean canHaveTwin() {
        return false;
    }

    @BeforeEach
    void openClients() throws JMSException {
        context = new EponaConnectionFactory(uri()).createContext();
        admin = EponaAdmin.connect(uri());
    }

    @AfterEach
    void closeClients() {
        context.close();
        admin.close();
    }

    /** Sends the message to be corrupted between two intact ones, and returns its id. */
    static String sendAll(JMSContext sender, jakarta.jms.Destination destination) throws JMSException {
        Message victim = sender.createTextMessage(VICTIM);
        sender.createProducer()
                .send(destination, "before")
                .send(destination, victim)
                .send(destination, "after");
        return victim.getJMSMessageID();
    }

    void damage(DiskDamage damage) throws IOException {
        evictFromMemory();
        damage.apply(directory, VICTIM);
    }

    void evictFromMemory() {
        for (int i = 0; i < 4; i++) {
            // Pushes that message out of the write buffers.
            context.createProducer().send(context.createQueue("other"), "-".repeat(20_000));
        }
    }

    List<Message> browse(String queue, String selector) throws JMSException {
        List<Message> messages = new ArrayList<>();
        Enumeration<?> all =
                context.createBrowser(context.createQueue(queue), selector).getEnumeration();
        all.asIterator().forEachRemaining(message -> messages.add((Message) message));
        return messages;
    }

    List<String> bodies(String queue) throws JMSException {
        List<String> bodies = new ArrayList<>();
        for (Message message : browse(queue, null)) {
            bodies.add(message.getBody(String.class));
        }
        return bodies;
    }

    long status(String field) throws JMSException {
        return (Long) BrokerStatusSnapshot.status(admin).get(field);
    }

    void awaitStatus(String field, long least) throws JMSException {
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(3 * TIMEOUT_MS);
        while (status(field) < least) {
            assertTrue(System.nanoTime() < deadlineNs, field + " reaches " + least);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
    }

    /** Waits for the only quarantined message and returns it. */
    Message awaitQuarantined() throws JMSException {
        awaitStatus("quarantined", 1);
        List<Message> all = browse(QUARANTINE, null);
        assertEquals(1, all.size());
        return all.getFirst();
    }
}
