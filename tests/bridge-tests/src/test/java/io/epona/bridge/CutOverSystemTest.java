package io.epona.bridge;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.epona.bridge.OldBroker.Product;
import io.epona.harness.Ports;
import io.epona.jms.EponaConnectionFactory;
import io.epona.server.cli.EponaCli;
import io.epona.testing.Full;
import io.epona.testing.ManualBlock;
import io.epona.testing.production.Login;
import io.epona.testing.production.LoopbackTls;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the commands of the cut-over page. Only the brokers' addresses and Classic's dead-letter queue are replaced. */
@Full
class CutOverSystemTest {
    private static final String PAGE = "../migration/cut-over.md";
    private static final String CONNECT = "Connect to both brokers";
    private static final String QUEUE = "Move a queue";
    private static final String BACK = "Go back";
    private static final String TOPIC = "Move durable subscriptions";

    private final int eponaPort = Ports.next();
    private final List<ManualBlock> unused = new ArrayList<>();

    @TempDir
    private Path directory;

    private Product product;
    private OldBroker old;
    private ChildJvm epona;
    private String preamble = "";

    @AfterEach
    void stopBrokers() {
        old.close();
        epona.close();
    }

    @ParameterizedTest
    @EnumSource
    void shouldMoveAQueueThereAndBackAndThenASubscription(Product oldProduct) throws Exception {
        product = oldProduct;
        unused.addAll(ManualBlock.readAll(PAGE));
        startBrokers();
        run(block(CONNECT, 1), 0);
        List<String> urls = List.of(block(CONNECT, 2), block(CONNECT, 3));
        preamble = urls.get(product == Product.ARTEMIS ? 0 : 1) + "\n" + block(CONNECT, 4) + "\n";

        Numbers.send(old.factory(), "orders", 0, 20);
        run(block(QUEUE, 1), 0, "queue://orders queue://orders 20 0 0");
        bridge(block(QUEUE, 2), old.factory(), eponaFactory(), 20, 30);

        bridge(block(BACK, 1), eponaFactory(), old.factory(), 30, 40);
        Numbers.send(eponaFactory(), "orders", 40, 45);
        run(block(BACK, 2), 0, "balance: source=queue://orders found=5 moved=5 parked=0 left=0\n");

        Numbers.send(old.factory(), deadLetters(), 0, 2);
        run(
                block(QUEUE, 3),
                0,
                "balance: source=queue://orders found=45 moved=45 parked=0 left=0\n",
                "balance: source=queue://" + deadLetters() + " found=2 moved=2 parked=0 left=0\n");
        Numbers.assertReceived(eponaFactory(), "orders", 45, () -> "");
        Numbers.assertReceived(eponaFactory(), deadLetters(), 2, () -> "");

        moveSubscription();
        assertEquals(List.of(), unused, "commands of the manual that the test has not run");
    }

    private void moveSubscription() throws Exception {
        assertSubscriberGets(old.factory());
        publish(old.factory(), 11, 5, 12);
        String moveBacklog = block(TOPIC, 2);
        if (product == Product.ARTEMIS) {
            run(moveBacklog, 1, "has no subscription", "found=2 moved=0 parked=0 left=2\n");
        }
        run(block(TOPIC, 1), 0);
        if (product == Product.ARTEMIS) {
            run(moveBacklog, 0, "balance: source=queue://prices::shop\\.eu.high found=2 moved=2 parked=0 left=0\n");
            publish(eponaFactory(), 6, 13);
            assertSubscriberGets(old.factory());
            assertSubscriberGets(eponaFactory(), 11, 12, 13);
        } else {
            publish(eponaFactory(), 6, 13);
            assertSubscriberGets(old.factory(), 11, 12);
            assertSubscriberGets(eponaFactory(), 13);
        }
    }

    private void startBrokers() throws Exception {
        old = new OldBroker(product, directory);
        Path users = Files.writeString(directory.resolve("users.txt"), "mover " + Login.VERIFIER + " movers");
        Path rights = Files.writeString(
                directory.resolve("rights.txt"),
                "allow movers create,send,receive,browse,administer queue://# topic://#");
        Path config = Files.write(
                directory.resolve("epona.properties"),
                List.of("users=" + users, "rights=" + rights, "tls.certificate=" + LoopbackTls.certificateAndKey()));
        String data = directory.resolve("epona").toString();
        epona = new ChildJvm(
                directory.resolve("epona.log"),
                "ready in",
                EponaCli.class,
                List.of("run", "--config", config.toString(), "--data", data, "--port", Integer.toString(eponaPort)));
        Files.writeString(directory.resolve("new.password"), Login.PASSWORD);
        Files.copy(LoopbackTls.trust(), directory.resolve("old-ca.pem"));
        Files.copy(LoopbackTls.trust(), directory.resolve("new-ca.pem"));
        Path lib =
                Files.createDirectories(directory.resolve(product == Product.ARTEMIS ? "artemis/lib" : "activemq/lib"));
        for (String jar : old.jars()) {
            Files.copy(Path.of(jar), lib.resolve(Path.of(jar).getFileName()), StandardCopyOption.REPLACE_EXISTING);
        }
        old.awaitReady();
        epona.awaitReady();
    }

    private String deadLetters() {
        return product == Product.ARTEMIS ? "DLQ" : "ActiveMQ.DLQ";
    }

    private ConnectionFactory eponaFactory() {
        return new EponaConnectionFactory(
                LoopbackTls.secure("epona://localhost:" + eponaPort), "mover", Login.PASSWORD);
    }

    /** @param number counts the section's code blocks from 1 */
    private String block(String heading, int number) throws IOException {
        ManualBlock block = ManualBlock.readAll(PAGE).stream()
                .filter(each -> each.section().endsWith("#" + heading))
                .toList()
                .get(number - 1);
        unused.remove(block);
        return block.text()
                .replace("old:61617", "localhost:" + old.tlsPort())
                .replace("new:7667", "localhost:" + eponaPort)
                .replace("queue://DLQ", "queue://" + deadLetters());
    }

    private void run(String script, int exitCode, String... texts) throws Exception {
        try (ManualShell shell = new ManualShell(directory, preamble + script)) {
            shell.expect(exitCode, texts);
        }
    }

    /** Runs a bridge while a producer sends further numbers, until the target has all. */
    private void bridge(String script, ConnectionFactory source, ConnectionFactory target, int from, int to)
            throws Exception {
        try (ManualShell shell = new ManualShell(directory, preamble + script)) {
            Numbers.awaitQueued(target, "orders", from, shell::output);
            Numbers.send(source, "orders", from, to);
            Numbers.awaitQueued(target, "orders", to, shell::output);
            shell.interrupt();
        }
    }

    private static void publish(ConnectionFactory factory, int... prices) throws JMSException {
        try (Connection connection = factory.createConnection()) {
            Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            for (int price : prices) {
                Message message = session.createMessage();
                message.setIntProperty("price", price);
                session.createProducer(session.createTopic("prices")).send(message);
            }
        }
    }

    private static void assertSubscriberGets(ConnectionFactory factory, int... prices) throws JMSException {
        try (Connection connection = factory.createConnection()) {
            connection.setClientID("shop.eu");
            connection.start();
            Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            MessageConsumer consumer =
                    session.createDurableSubscriber(session.createTopic("prices"), "high", "price > 10", false);
            for (int price : prices) {
                assertEquals(price, consumer.receive(Await.TIMEOUT_MS).getIntProperty("price"));
            }
            assertNull(consumer.receiveNoWait());
        }
    }
}
