package io.epona.demo.appserver;

import io.epona.demo.ConditionPoller;
import io.epona.demo.DemoBrokerProcess;
import io.epona.demo.DirectoryTreeOperations;
import io.epona.harness.Ports;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.protocol.WaitTimeouts;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSProducer;
import jakarta.jms.Queue;
import jakarta.jms.XAJMSContext;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the sample application in an application server, with a broker and a database: a message-driven bean stores each
 * order and replies to it in one XA transaction. Server and broker can be killed and restarted at any time; in the end
 * each order must have one row and one reply.
 *
 * <p>Confined to one thread, except for {@link #close}.
 */
public final class OrderProcessingScenario implements Closeable {
    private static final Logger LOGGER = LoggerFactory.getLogger(OrderProcessingScenario.class);

    /** The system property with a directory in which each scenario leaves its logs. */
    private static final String LOGS = "epona.server.logs";

    private static final long REPLY_TIMEOUT_MS = 60_000;
    private static final long RECOVERY_LIMIT_MS = 60_000;
    private static final long RECOVERY_POLL_MS = 1_000;
    private static final Pattern ROWS = Pattern.compile("rows=(\\d+) orders=(\\d+) in doubt=(\\d+)");
    private static final String COUNT = "SELECT 'rows=' || COUNT(*) || ' orders=' || COUNT(DISTINCT id) || ' in doubt='"
            + " || (SELECT COUNT(*) FROM INFORMATION_SCHEMA.IN_DOUBT) FROM orders";

    private final ApplicationServerDemoSettings settings;
    private final Path directory;
    private final WildFlyServer server;
    private final int port;
    private final Map<String, Integer> replies = new HashMap<>();
    private volatile DemoBrokerProcess broker;

    /** @throws IOException if there is no room for a temporary directory, or no free port */
    public OrderProcessingScenario(ApplicationServerDemoSettings settings) throws IOException {
        this.settings = settings;
        port = Ports.next();
        directory = Files.createTempDirectory("epona-demo-");
        server = new WildFlyServer(settings.home(), Files.createDirectory(serverDirectory()));
    }

    /** Where the server has all its files. */
    public Path serverDirectory() {
        return directory.resolve("server");
    }

    /** Configures the server, and makes the database. */
    public void prepare() throws IOException, InterruptedException {
        server.prepare(settings);
        server.database().create();
    }

    /** Starts the broker, also again, on the same port. */
    public void startBroker() throws IOException, InterruptedException {
        broker = DemoBrokerProcess.start(
                        new DemoBrokerProcess.Launch(
                                settings.mainClass(), directory.resolve("broker"), port, List.of()),
                        directory.resolve("broker.log"))
                .awaitReady();
    }

    /** Kills the broker with SIGKILL. */
    public void killBroker() {
        broker.kill();
    }

    /** The broker's. */
    public String uri() {
        return broker.uri();
    }

    /**
     * Starts the server, also again, and returns when the application runs.
     *
     * @param options further ones of its JVM
     */
    public void startServer(String... options) throws IOException, InterruptedException {
        server.start(broker.uri(), List.of(options));
    }

    /** Kills the server with SIGKILL. */
    public void killServer() throws InterruptedException {
        server.process().kill();
    }

    /** Sends all orders at once, so that the server has enough to do. */
    public void send() {
        try (JMSContext context =
                new EponaConnectionFactory(broker.uri()).createContext(JMSContext.SESSION_TRANSACTED)) {
            Queue orders = context.createQueue("orders");
            JMSProducer producer = context.createProducer();
            for (int i = 0; i < settings.orders(); i++) {
                producer.send(orders, "order-" + i);
            }
            context.commit();
        }
    }

    /** Receives replies until this many orders have one, or none has arrived for a minute. */
    public void receive(int count) {
        receive(count, REPLY_TIMEOUT_MS);
    }

    private void receive(int count, long timeoutMs) {
        try (JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            JMSConsumer consumer = context.createConsumer(context.createQueue("answers"));
            while (replies.size() < count) {
                String id = consumer.receiveBody(String.class, timeoutMs);
                if (id == null) {
                    return;
                }
                replies.merge(id, 1, Integer::sum);
            }
        }
    }

    /** The number of orders whose reply was received. */
    public int replied() {
        return replies.size();
    }

    /** Branches at the broker that wait for the server's decision. */
    public int inDoubt() {
        try (XAJMSContext context = new EponaXAConnectionFactory(broker.uri()).createXAContext()) {
            return context.getXAResource().recover(XAResource.TMSTARTRSCAN | XAResource.TMENDRSCAN).length;
        } catch (XAException e) {
            throw new IllegalStateException("broker does not list its branches", e);
        }
    }

    /**
     * Receives all replies, waits until neither broker nor database has in-doubt transactions, and checks for duplicate
     * replies.
     */
    public void finish() throws IOException, InterruptedException {
        receive(settings.orders());
        long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(RECOVERY_LIMIT_MS);
        ConditionPoller.expect("brokerXaRecovery", () -> inDoubt() == 0, RECOVERY_LIMIT_MS);
        while (rows().inDoubt() > 0) {
            if (System.nanoTime() - endNs >= 0) {
                WaitTimeouts.warn("databaseXaRecovery", RECOVERY_LIMIT_MS);
                break;
            }
            ConditionPoller.await(() -> false, RECOVERY_POLL_MS);
        }
        receive(Integer.MAX_VALUE, RECOVERY_POLL_MS);
    }

    /**
     * The counts in the database.
     *
     * @param count rows
     * @param orders different ones
     * @param inDoubt transactions that wait for the server's decision
     */
    private record Rows(int count, int orders, int inDoubt) {}

    private Rows rows() throws IOException, InterruptedException {
        String output = server.database().execute(COUNT);
        Matcher found = ROWS.matcher(output);
        if (!found.find()) {
            throw new IOException("database does not answer: output=" + output);
        }
        return new Rows(
                Integer.parseInt(found.group(1)), Integer.parseInt(found.group(2)), Integer.parseInt(found.group(3)));
    }

    /**
     * Prints what was counted.
     *
     * @return whether there is one row and one answer for each order, and nothing in doubt
     */
    public boolean report(PrintWriter out) throws IOException, InterruptedException {
        Rows rows = rows();
        int orders = settings.orders();
        int replied = replies.size();
        int replyCount = replies.values().stream().mapToInt(Integer::intValue).sum();
        int inDoubt = inDoubt() + rows.inDoubt();
        out.println();
        line(out, "orders", orders, "");
        line(
                out,
                "rows",
                rows.count(),
                rows.count() - rows.orders() + " duplicated, " + (orders - rows.orders()) + " lost");
        line(out, "answers", replyCount, replyCount - replied + " duplicated, " + (orders - replied) + " lost");
        line(out, "in doubt", inDoubt, "at the broker and in the database");
        boolean isClean = rows.count() == orders
                && rows.orders() == orders
                && replied == orders
                && replyCount == orders
                && inDoubt == 0;
        if (!isClean) {
            server.process().warnings().forEach(out::println);
        }
        out.println(isClean ? "Nothing was lost or duplicated." : "Something was lost, duplicated or left in doubt.");
        out.flush();
        return isClean;
    }

    /** How many warnings and errors the server has written into its log. */
    public long warningCount() throws IOException {
        return server.process().warningCount();
    }

    private static void line(PrintWriter out, String name, int count, String remark) {
        out.printf(Locale.ROOT, "%-10s %,8d  %s%n", name, count, remark);
    }

    /** Ends server and broker and removes their directory. Keeps their logs if {@value #LOGS} is set. */
    @Override
    public void close() throws IOException {
        server.process().kill();
        if (broker != null) {
            broker.close();
        }
        String logs = System.getProperty(LOGS);
        if (logs != null) {
            copyLogs(Path.of(logs, settings.home().getFileName() + "-" + directory.getFileName()));
        }
        DirectoryTreeOperations.delete(directory);
    }

    /** Whether a test fails may be decided only after the scenario is closed, so this is done for all. */
    private void copyLogs(Path target) throws IOException {
        Path data = directory.resolve("broker");
        try (Stream<Path> files = Files.find(
                directory,
                Integer.MAX_VALUE,
                (file, attributes) ->
                        attributes.isRegularFile() && file.toString().endsWith(".log") && !file.startsWith(data))) {
            for (Path file : files.toList()) {
                Path copy = target.resolve(directory.relativize(file));
                Files.createDirectories(copy.getParent());
                Files.copy(file, copy);
            }
        }
        LOGGER.info("logs of server and broker are kept: directory={}", target);
    }
}
