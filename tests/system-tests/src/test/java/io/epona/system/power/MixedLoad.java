package io.epona.system.power;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.harness.ledger.DeliveryLedger;
import io.epona.harness.ledger.ReceivedMessages;
import io.epona.harness.ledger.SendOutcome;
import io.epona.harness.ledger.SentMessages;
import io.epona.harness.ledger.VerificationResult;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.system.fault.ProcessCluster;
import io.epona.testing.production.Login;
import io.epona.testing.production.LoopbackTls;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;

/**
 * Clients that work across all faults, with one ledger: plain sends, transactions, XA, durable subscriptions, and
 * backlogs that stand until the end, which compaction must copy again and again. No client may see an exception.
 * Confined to one thread.
 */
final class MixedLoad {
    /** The clients wait out every outage. The trial has the deadlines. */
    private static final String OPTIONS = "?resumeTimeoutMs=0&requestTimeoutMs=0&sendTimeoutMs=0&prefetchMessages=50";

    private static final List<String> STANDING = List.of("standing.a", "standing.b", "standing.c");
    private static final long FOREVER = Long.MAX_VALUE;
    private static final long SLOW_SUBSCRIPTION_LAG = 300;

    /** The mark lies several pages from either end, so a log that rewrites its last page writes the mark only once. */
    private static final int MARKED_LENGTH = 20_000;

    private static final int BULK_LENGTH = 400_000;
    private static final long PAUSE_MS = 5;
    private static final long QUIET_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long STALL_NS = TimeUnit.SECONDS.toNanos(20);

    private final DeliveryLedger ledger = new DeliveryLedger();
    private final List<Client> senders = new ArrayList<>();
    private final List<Client> receivers = new ArrayList<>();
    private final AtomicInteger pendingMark = new AtomicInteger();
    private final ProcessCluster cluster;
    private final EponaXAConnectionFactory factory;
    private final Random seeds;
    private final SentMessages plain = stream("plain");
    private final SentMessages orders = stream("orders");
    private final SentMessages moved = stream("xa.out");
    private int markCount;
    private volatile boolean isBulky;
    private volatile boolean isResting;
    private volatile boolean isDraining;

    /** Starts the clients. The brokers must be ready. */
    MixedLoad(ProcessCluster cluster, long seed) throws JMSException {
        this.cluster = cluster;
        seeds = new Random(seed);
        factory = new EponaXAConnectionFactory(
                LoopbackTls.secure(cluster.uri() + OPTIONS), Login.APPLICATION.user(), Login.PASSWORD);
        SentMessages events = stream(LedgerMessages.TOPIC);
        SentMessages marked = stream("marked");
        SentMessages bulk = stream("bulk");
        List<SentMessages> standing = STANDING.stream().map(this::stream).toList();

        startReceiver("plain", plain, Session.AUTO_ACKNOWLEDGE, 0);
        startReceiver("orders", orders, Session.SESSION_TRANSACTED, 0);
        startReceiver("prompt", events, Session.AUTO_ACKNOWLEDGE, 0);
        startReceiver("slow", events, Session.SESSION_TRANSACTED, SLOW_SUBSCRIPTION_LAG);
        startReceiver("xa.out", moved, Session.SESSION_TRANSACTED, 0);
        startReceiver("bulk", bulk, Session.AUTO_ACKNOWLEDGE, 0);
        startReceiver("marked", marked, Session.AUTO_ACKNOWLEDGE, FOREVER);
        for (SentMessages stream : standing) {
            startReceiver(stream.destination(), stream, Session.SESSION_TRANSACTED, FOREVER);
        }
        startXaMover("xa.in", moved);
        startPlainSender(marked, bulk);
        startTransactedSender(List.of(orders, events, stream("xa.in")), 12_000, 20);
        startTransactedSender(standing, 500, 150);
    }

    private SentMessages stream(String destination) {
        return ledger.stream("load", destination);
    }

    /** @param lag how many messages it leaves in its queue or subscription until the end */
    private void startReceiver(String name, SentMessages stream, int mode, long lag) throws JMSException {
        XAConnection connection = factory.createXAConnection();
        Session session = connection.createSession(mode);
        MessageConsumer consumer = stream.destination().equals(LedgerMessages.TOPIC)
                ? session.createSharedDurableConsumer(session.createTopic(LedgerMessages.TOPIC), name)
                : session.createConsumer(session.createQueue(name));
        ReceivedMessages received = ledger.log(name, stream.destination());
        BooleanSupplier isDue = () -> isDraining || stream.confirmedCount() - received.consumedCount() >= lag;
        receivers.add(new Client(name, connection, new BacklogReceiver(session, consumer, received, isDue, random())));
    }

    private void startXaMover(String source, SentMessages target) throws JMSException {
        XAConnection connection = factory.createXAConnection();
        ReceivedMessages received = ledger.log(source, source);
        XaMover mover = new XaMover(connection, source, received, ledger.sentTransaction(), target, random());
        receivers.add(new Client("xa-mover", connection, mover));
    }

    private void startTransactedSender(List<SentMessages> targets, int maxLength, long pauseMs) throws JMSException {
        XAConnection connection = factory.createXAConnection();
        TransactedSender sender =
                new TransactedSender(connection, ledger.sentTransaction(), targets, maxLength, pauseMs, random());
        startSender(targets.getFirst().destination() + "-sender", connection, sender);
    }

    private void startPlainSender(SentMessages marked, SentMessages bulk) throws JMSException {
        XAConnection connection = factory.createXAConnection();
        Session session = connection.createSession();
        MessageProducer producer = session.createProducer(null);
        Random random = random();
        startSender("plain-sender", connection, () -> {
            int mark = pendingMark.getAndSet(0);
            SentMessages stream = mark != 0 ? marked : isBulky && random.nextBoolean() ? bulk : plain;
            int length = stream == marked ? MARKED_LENGTH : 1 + random.nextInt(stream == bulk ? BULK_LENGTH : 3_000);
            int sequence = stream.next();
            LedgerMessages.sendMarked(session, producer, stream, sequence, length, mark);
            stream.settle(sequence, SendOutcome.CONFIRMED);
            Client.pause(PAUSE_MS);
        });
    }

    private void startSender(String name, XAConnection connection, Client.Step step) throws JMSException {
        senders.add(new Client(name, connection, () -> {
            if (isResting) {
                Client.pause(PAUSE_MS);
            } else {
                step.run();
            }
        }));
    }

    private Random random() {
        return new Random(seeds.nextLong());
    }

    /** The text in the message of the next {@link #sendMarked}. */
    String nextMarkText() {
        return LedgerMessages.markText(markCount + 1);
    }

    /** Requests that a marked message is sent to a backlog, and does not wait for it. */
    void sendMarked() {
        pendingMark.set(++markCount);
    }

    /** Adds or removes large messages, some larger than a segment, which fill the logs quickly. */
    void setBulky(boolean isOn) {
        isBulky = isOn;
    }

    /** Fails at the deadline, or as soon as a client fails or a node exits unexpectedly. */
    void await(String what, BooleanSupplier condition) {
        cluster.await(what, () -> {
            Stream.concat(senders.stream(), receivers.stream()).forEach(Client::check);
            return condition.getAsBoolean();
        });
    }

    /** Waits until sends and transactions that began after this call are confirmed. */
    void awaitProgress() {
        long plainCount = plain.count();
        long orderCount = orders.confirmedCount();
        await(
                "clients make progress",
                () -> plain.confirmedCount() > plainCount + 10 && orders.confirmedCount() > orderCount + 30);
    }

    /** Waits until all brokers are healthy. The senders rest meanwhile, so that a node on a slow disk can catch up. */
    void awaitRejoin() {
        isResting = true;
        cluster.awaitRejoin();
        isResting = false;
    }

    /** Stops the senders, consumes all backlogs, and checks the ledger. */
    VerificationResult finish() throws JMSException, XAException {
        stop(senders);
        isDraining = true;
        drain();
        stop(receivers);
        VerificationResult result = ledger.check();
        assertTrue(result.isClean(), () -> "ledger does not balance: " + result);
        assertTrue(moved.confirmedCount() > 0, "no XA branch was committed");
        try (XAConnection connection = factory.createXAConnection()) {
            XAResource resource = connection.createXASession().getXAResource();
            assertEquals(0, resource.recover(XAResource.TMSTARTRSCAN | XAResource.TMENDRSCAN).length, "in doubt");
        }
        return result;
    }

    private void stop(List<Client> clients) {
        clients.forEach(Client::stop);
        await("clients have ended", () -> clients.stream().allMatch(Client::hasEnded));
        clients.forEach(Client::check);
    }

    /** Waits until nothing more arrives; for longer while messages are missing, which the ledger then names. */
    private void drain() {
        long count;
        do {
            long before = ledger.settlementCount();
            long startNs = System.nanoTime();
            await(
                    "consumers go on or are idle",
                    () -> ledger.settlementCount() != before
                            || System.nanoTime() - startNs > (ledger.isDrained() ? QUIET_NS : STALL_NS));
            count = ledger.settlementCount() - before;
        } while (count > 0);
    }
}
