package io.epona.system.jms.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.harness.Ports;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.server.cli.CliProcess;
import io.epona.server.cli.EponaCli;
import io.epona.server.monitor.BrokerStatusSnapshot;
import io.epona.testing.Full;
import jakarta.jms.Destination;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.Topic;
import jakarta.jms.TransactionRolledBackRuntimeException;
import jakarta.jms.XAJMSContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A backlog that fills the heap budget without paging can be received at once and settled in any way, with paging too.
 * The broker exits on an {@link OutOfMemoryError}. {@code -Depona.budgetHeap=128m} runs the test with another heap.
 */
@Full
class FullBacklogSystemTest {
    private static final String HEAP = System.getProperty("epona.budgetHeap", "24m");
    private static final int BATCH = 5_000;
    private static final long TIMEOUT_MS = 60_000;

    @TempDir
    private Path directory;

    private CliProcess broker;
    private String uri;
    private final int port = Ports.next();
    private int count;
    private boolean isPaged;

    private record BranchId(int getFormatId) implements Xid {
        @Override
        public byte[] getGlobalTransactionId() {
            return new byte[] {1};
        }

        @Override
        public byte[] getBranchQualifier() {
            return new byte[] {1};
        }
    }

    private void start() throws IOException, InterruptedException {
        Path config =
                Files.writeString(directory.resolve("epona.conf"), isPaged ? "" : "limits.queueCache=" + (1L << 40));
        broker = CliProcess.startJvm(
                List.of(
                        "-cp",
                        CliProcess.productClassPath(),
                        "-Xmx" + HEAP,
                        "-XX:+UseSerialGC",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-XX:TieredStopAtLevel=1"),
                EponaCli.class.getName(),
                "run",
                "--config",
                config.toString(),
                "--data",
                directory.toString(),
                "--port",
                Integer.toString(port));
        uri = broker.awaitReady();
    }

    @AfterEach
    void kill() {
        broker.close();
        // The JVM reports its own exit on standard output.
        assertTrue(broker.out().stream().noneMatch(line -> line.contains("OutOf")), broker.out()::toString);
        assertTrue(broker.err().stream().noneMatch(line -> line.contains("OutOf")), broker.err()::toString);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRollBackResumeAndDeadLetterAllMessagesOfAQueue(boolean pages) throws Exception {
        isPaged = pages;
        start();
        try (EponaAdmin admin = EponaAdmin.connect(uri);
                JMSContext context = connect(JMSContext.SESSION_TRANSACTED)) {
            admin.setQueueProperties(
                    "deep", true, Map.of("maxDeliveries", "2", "redeliveryDelayMs", "100", "deadLetterQueue", "dead"));
            Queue deep = context.createQueue("deep");
            fill(context, deep, false);
            JMSConsumer consumer = context.createConsumer(deep);
            receiveAll(consumer);
            context.rollback();
            receiveAll(consumer);
            kill();
            start();
            context.rollback();

            receiveAll(context.createConsumer(context.createQueue("dead")));
            context.commit();
            assertEquals(0, admin.queue("deep").messages());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldCloseAndCompleteBranchesWithAllGroupsOfASubscription(boolean pages) throws Exception {
        isPaged = pages;
        start();
        Topic topic;
        try (JMSContext context = connect(JMSContext.SESSION_TRANSACTED)) {
            topic = context.createTopic("deep");
            context.createSharedDurableConsumer(topic, "all").close();
            fill(context, topic, true);
            receiveAll(context.createSharedDurableConsumer(topic, "all"));
        }
        try (XAJMSContext context = new EponaXAConnectionFactory(uri).createXAContext()) {
            XAResource resource = context.getXAResource();
            JMSConsumer consumer = context.createSharedDurableConsumer(topic, "all");
            prepareAll(resource, new BranchId(1), consumer);
            kill();
            start();
            resource.rollback(new BranchId(1));

            prepareAll(resource, new BranchId(2), consumer);
            resource.commit(new BranchId(2), false);
        }
        try (EponaAdmin admin = EponaAdmin.connect(uri)) {
            assertEquals(0, admin.topic("deep").messages());
        }
    }

    private void prepareAll(XAResource resource, Xid xid, JMSConsumer consumer) throws Exception {
        resource.start(xid, XAResource.TMNOFLAGS);
        receiveAll(consumer);
        resource.end(xid, XAResource.TMSUCCESS);
        assertEquals(XAResource.XA_OK, resource.prepare(xid));
    }

    private JMSContext connect(int mode) {
        return new EponaConnectionFactory(uri).createContext(mode);
    }

    /** @param isGrouped whether each message gets a group of its own */
    private void fill(JMSContext context, Destination destination, boolean isGrouped) throws JMSException {
        if (isPaged) {
            fillAsFarAsWithoutPaging(context, destination, isGrouped);
            return;
        }
        Exception rejection = assertThrows(TransactionRolledBackRuntimeException.class, () -> {
            while (true) {
                sendBatch(context, destination, isGrouped);
                context.commit();
                count += BATCH;
            }
        });
        assertTrue(rejection.getMessage().contains("heap budget is exhausted"), rejection::getMessage);
        assertTrue(count > 0);
    }

    private void fillAsFarAsWithoutPaging(JMSContext context, Destination destination, boolean isGrouped)
            throws JMSException {
        try (EponaAdmin admin = EponaAdmin.connect(uri)) {
            long budget = (Long) BrokerStatusSnapshot.status(admin).get("heapBudgetBytes");
            for (; count + BATCH <= budget / (isGrouped ? 96 : 48); count += BATCH) {
                sendBatch(context, destination, isGrouped);
                context.commit();
            }
        }
    }

    private void sendBatch(JMSContext context, Destination destination, boolean isGrouped) throws JMSException {
        for (int i = 0; i < BATCH; i++) {
            Message message = context.createMessage();
            if (isGrouped) {
                message.setStringProperty("JMSXGroupID", "g" + (count + i));
            }
            context.createProducer().setDisableMessageID(true).send(destination, message);
        }
    }

    private void receiveAll(JMSConsumer consumer) {
        for (int i = 0; i < count; i++) {
            assertNotNull(consumer.receive(TIMEOUT_MS), broker.err()::toString);
        }
    }
}
