package io.epona.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.harness.ledger.DeliveryLedger;
import io.epona.harness.ledger.VerificationResult;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.testing.production.Login;
import io.epona.testing.production.LoopbackTls;
import io.epona.testing.production.ProductionConditions;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.qpid.jms.JmsConnectionFactory;

/**
 * Qpid JMS or STOMP clients that work across kills of the broker. Their messages take three paths:
 *
 * <ul>
 *   <li>{@code stored} is read by Epona's client, which shows that each send was stored exactly once;
 *   <li>{@code delivered} is read by the gateway's client, which must get each message at least once;
 *   <li>{@code moved} is filled from another queue, in transactions of the gateway's client. Epona's client reads it,
 *       which shows that the receives and sends of a transaction take effect together, even if the response to its
 *       commit was lost.
 * </ul>
 */
public final class GatewayLedgerLoad implements AutoCloseable {
    static final String TO_MOVE = "to-move";
    static final String MOVED = "queue://moved";

    private static final int BODY_SIZE = 256;
    private static final int BATCH = 9;
    private static final long SEND_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(3);
    /** More messages than can be in flight, so that some of them were sent after the wait began. */
    private static final int PROGRESS = 10 * BATCH;

    private static final long PROGRESS_TIMEOUT_MS = 60_000;

    private static final String STORED = "queue://stored";
    private static final String DELIVERED = "queue://delivered";
    private static final List<String> QUEUES = List.of(STORED, DELIVERED, MOVED);

    private final DeliveryLedger ledger = new DeliveryLedger();
    private final WorkerGroup workers = new WorkerGroup(ledger);
    private final RepeatedDeliveries repeats = new RepeatedDeliveries();
    private final String uri;
    private final boolean isSecured;

    /** The clients' protocol. */
    public enum Protocol {
        AMQP,
        STOMP
    }

    /**
     * Returns when all workers have started.
     *
     * @param ports the gateway's port on each node
     * @param isSecured whether the brokers have the users and TLS of {@link ProductionConditions}
     */
    public GatewayLedgerLoad(Protocol protocol, String eponaUri, List<Integer> ports, boolean isSecured)
            throws InterruptedException {
        String user = isSecured ? Login.APPLICATION.user() : null;
        String password = isSecured ? Login.PASSWORD : null;
        String base = isSecured ? LoopbackTls.secure(eponaUri) : eponaUri;
        // The first TLS handshakes of two cold JVMs take seconds on a busy machine.
        this.uri = base + (base.contains("?") ? "&" : "?") + "connectTimeoutMs=" + PROGRESS_TIMEOUT_MS;
        this.isSecured = isSecured;
        DemoWorkload epona = workload(new EponaConnectionFactory(uri, user, password));
        workers.startConsumer("stored", new AutoAcknowledgeConsumer(epona, STORED));
        workers.startConsumer("moved", new AutoAcknowledgeConsumer(epona, MOVED));
        if (protocol == Protocol.AMQP) {
            startAmqp(new JmsConnectionFactory(user, password, failoverUri(ports, isSecured)));
        } else {
            startStomp(epona, new StompWorkers(epona, repeats, ports, isSecured));
        }
        workers.awaitBegun();
    }

    private static String failoverUri(List<Integer> ports, boolean isSecured) {
        return ports.stream()
                .map(port -> (isSecured ? "amqps" : "amqp") + "://127.0.0.1:" + port)
                .collect(Collectors.joining(
                        ",", "failover:(", ")?failover.maxReconnectDelay=100&failover.warnAfterReconnectAttempts=0"));
    }

    private void startAmqp(JmsConnectionFactory qpid) {
        qpid.setSslContext(LoopbackTls.clientContext());
        DemoWorkload amqp = workload(qpid);
        AmqpConsumers consumers = new AmqpConsumers(amqp, repeats);
        workers.startConsumer("delivered", consumers.autoAcknowledging(DELIVERED));
        workers.startConsumer("mover", consumers::move);
        workers.startProducer("blocking", new AmqpProducer(amqp, amqp.streams("blocking", QUEUES))::sendBlocking);
        workers.startProducer("batches", new AmqpProducer(amqp, amqp.streams("batches", QUEUES))::sendInTransactions);
    }

    private void startStomp(DemoWorkload load, StompWorkers stomp) {
        workers.startConsumer("delivered", stomp.acknowledgingLate(DELIVERED));
        workers.startConsumer("mover", stomp.moving());
        workers.startProducer("pipelined", stomp.pipelining(load.streams("pipelined", QUEUES)));
        workers.startProducer("batches", stomp.sendingInTransactions(load.streams("batches", QUEUES)));
    }

    private DemoWorkload workload(ConnectionFactory factory) {
        OutageTimer outage = new OutageTimer();
        return new DemoWorkload(factory, ledger, outage, new SendLatencies(outage), BODY_SIZE, SEND_INTERVAL_NS, BATCH);
    }

    /** Call this before a kill. */
    public void beginOutage() {
        repeats.setOutage(true);
    }

    /** Waits until new messages were confirmed and consumed, which ends an outage. */
    public void awaitProgress() throws InterruptedException {
        long confirmed = ledger.confirmedCount() + PROGRESS;
        long consumed = ledger.consumedCount() + PROGRESS;
        boolean isInTime = ConditionPoller.await(
                () -> workers.hasFailed() || ledger.confirmedCount() > confirmed && ledger.consumedCount() > consumed,
                PROGRESS_TIMEOUT_MS);
        assertEquals(List.of(), workers.failures(), "clients have failed");
        assertTrue(isInTime, "clients make no progress");
        repeats.setOutage(false);
    }

    /** Stops the producers, consumes the rest, checks the ledger, and returns its totals. */
    public String finish() throws InterruptedException, JMSException {
        workers.stopProducers();
        awaitEmptyQueues();
        workers.drain();
        workers.stopConsumers();
        VerificationResult findings = ledger.check();
        String totals = findings + " " + repeats;
        assertEquals(List.of(), workers.failures(), () -> "clients have failed: " + totals);
        assertTrue(findings.isClean(), () -> "ledger does not balance: " + totals);
        assertEquals(0, repeats.unflaggedRepeats(), () -> "repeats are not marked as redelivered: " + totals);
        return totals;
    }

    /**
     * The ledger's totals cannot tell when all is consumed, since they include sends with an unknown outcome. What
     * remains after the timeout is reported as lost.
     */
    private void awaitEmptyQueues() throws InterruptedException, JMSException {
        try (EponaAdmin admin =
                isSecured ? EponaAdmin.connect(uri, Login.OPERATOR.user(), Login.PASSWORD) : EponaAdmin.connect(uri)) {
            ConditionPoller.await(() -> workers.hasFailed() || isEmpty(admin), PROGRESS_TIMEOUT_MS);
        }
    }

    private static boolean isEmpty(EponaAdmin admin) {
        try {
            return admin.queue(TO_MOVE).messages() == 0
                    && admin.destinations("#").stream().allMatch(queue -> queue.messages() == 0);
        } catch (JMSException e) {
            throw new IllegalStateException("queues cannot be listed", e);
        }
    }

    /** Stops the workers without checking the ledger. */
    @Override
    public void close() {
        try {
            workers.stopProducers();
            workers.stopConsumers();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
