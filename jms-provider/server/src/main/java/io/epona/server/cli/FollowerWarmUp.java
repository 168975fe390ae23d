package io.epona.server.cli;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.BrokerNode;
import io.epona.broker.BrokerStartException;
import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import io.epona.protocol.scram.ScramClient;
import io.epona.protocol.scram.ScramException;
import io.epona.protocol.scram.ScramKeys;
import io.epona.protocol.scram.ScramServer;
import io.epona.protocol.scram.ScramVerifier;
import io.epona.protocol.tls.ClientTls;
import io.epona.protocol.tls.ServerTls;
import io.epona.protocol.tls.TlsException;
import io.epona.protocol.tls.TlsFiles;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.Queue;
import java.lang.management.ManagementFactory;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a leader's code once on a follower: TLS handshakes, a login, sends and deliveries. Without that, loading and
 * interpreting it takes most of a node's first failover. The traffic goes to an empty broker in memory, on loopback.
 */
final class FollowerWarmUp {
    private static final Logger LOGGER = LoggerFactory.getLogger(FollowerWarmUp.class);

    /** A node that has just started needs its CPU to catch up. */
    private static final long DELAY_S = 10;

    private static final int CONNECTIONS = 6;
    private static final int MESSAGES_PER_CONNECTION = 20;
    private static final long RECEIVE_TIMEOUT_MS = 5_000;

    private FollowerWarmUp() {}

    /** Returns at once. The warm-up runs on a daemon thread, unless the node serves by then. */
    static void schedule(BrokerNode node, Optional<ServerTls> tls) {
        Thread thread = new Thread(() -> runOnFollower(node, tls), "epona-warm-up");
        thread.setDaemon(true);
        CompletableFuture.delayedExecutor(DELAY_S, TimeUnit.SECONDS, Runnable::run)
                .execute(thread::start);
    }

    private static void runOnFollower(BrokerNode node, Optional<ServerTls> tls) {
        try {
            if (node.serving().isEmpty()) {
                LOGGER.debug("follower is warmed up: messages={}", run(tls));
            }
        } catch (BrokerStartException | TlsException | ScramException | RuntimeException e) {
            LOGGER.debug("warm-up failed: cause={}", e.toString());
        }
    }

    /** Returns the number of messages received. */
    static int run(Optional<ServerTls> tls) throws BrokerStartException, TlsException, ScramException {
        logIn();
        // The line that announces a new leader needs it.
        ManagementFactory.getRuntimeMXBean().getUptime();
        BrokerBuilder builder = EponaBroker.builder().inMemory().port(0);
        tls.map(ServerTls::files)
                .map(files -> new TlsFiles(files.certificate(), files.key(), files.passwordFile(), null))
                .ifPresent(files -> builder.tls(new ServerTls(files, ServerTls.ClientCertificates.NONE)));
        try (EponaBroker broker = builder.start()) {
            EponaConnectionFactory factory = factory(broker, tls);
            int received = 0;
            for (int left = CONNECTIONS; left > 0; left--) {
                received += exchangeMessages(factory);
            }
            return received;
        }
    }

    /** The client trusts the node's own certificate, whose CA the node may not know. */
    private static EponaConnectionFactory factory(EponaBroker broker, Optional<ServerTls> tls) throws TlsException {
        if (tls.isEmpty()) {
            return new EponaConnectionFactory(broker.uri());
        }
        String host = tls.get().hosts().stream().findFirst().orElse("localhost").replace("*", "any");
        EponaConnectionFactory factory = new EponaConnectionFactory(
                broker.uri() + "?tlsHostName=" + URLEncoder.encode(host, StandardCharsets.UTF_8));
        TlsFiles own = tls.get().files();
        factory.setSslContext(
                new ClientTls(new TlsFiles(null, null, own.passwordFile(), own.certificate()), host).readFiles());
        return factory;
    }

    private static int exchangeMessages(EponaConnectionFactory factory) {
        try (JMSContext context = factory.createContext()) {
            // The audit log would show the creation of any other queue.
            Queue queue = context.createTemporaryQueue();
            JMSConsumer consumer = context.createConsumer(queue);
            int received = 0;
            for (int left = MESSAGES_PER_CONNECTION; left > 0; left--) {
                context.createProducer().setProperty("left", left).send(queue, "warm-up");
                received += consumer.receive(RECEIVE_TIMEOUT_MS) == null ? 0 : 1;
            }
            return received;
        }
    }

    /** Without the broker, which would write the login to the audit log. */
    private static void logIn() throws ScramException {
        char[] password = "warm-up".toCharArray();
        ScramClient client = new ScramClient("warm-up");
        ScramServer server = ScramServer.begin(client.first());
        String challenge = server.challenge(ScramVerifier.of(password, ScramVerifier.MIN_ITERATIONS));
        server.check(client.proof(challenge, (salt, iterations) -> ScramKeys.derive(password, salt, iterations)));
    }
}
