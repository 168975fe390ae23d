package io.epona.perf.isolation;

import io.epona.perf.provider.ProviderException;
import jakarta.jms.BytesMessage;
import jakarta.jms.CompletionListener;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** One user sends persistent messages as fast as a quota allows, while another user is the bystander. */
final class QuotaFloodDisturbance implements Disturbance, CompletionListener {
    private static final String FLOODER = "flooder";
    private static final String BYSTANDER = "bystander";
    private static final String PASSWORD = "test-password";

    /** Of {@link #PASSWORD}. The harness does not depend on the broker, which could compute it. */
    private static final String VERIFIER = "SCRAM-SHA-256$4096:1OxCAnBGTWZjUzEYcgH1Tw=="
            + "$ZQh4IcWpB2v4Cbbx+InCW8wYWvrnFJzy9bHIzN0G2IQ=:uuKnf8CY4yJKVIk22r9kcjmjRS4Z/RAIHHUrM7R3qjU=";

    private static final long BYTES_PER_S = 2_000_000;

    private final AtomicLong confirmed = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private Session session;
    private MessageProducer producer;

    /** Writes the users and the quota, and returns the broker's settings. The warm-up connects anonymously. */
    static Map<String, String> brokerSettings(Path directory) throws IOException {
        Path users = Files.writeString(
                directory.resolve("users.txt"),
                FLOODER + " " + VERIFIER + " -\n" + BYSTANDER + " " + VERIFIER + " -\n");
        Path quotas = Files.writeString(
                directory.resolve("quotas.txt"), "user:" + FLOODER + " sendBytesPerSecond=" + BYTES_PER_S + "\n");
        return Map.of("users", setting(users), "quotas", setting(quotas), "anonymous", "true");
    }

    private static String setting(Path file) {
        return file.toAbsolutePath().toString().replace('\\', '/');
    }

    @Override
    public Bystander prepare(IsolationClients clients) throws JMSException, ProviderException {
        session = clients.connectAs(FLOODER, PASSWORD).createSession();
        producer = session.createProducer(session.createQueue(clients.name("flood")));
        return clients.bystanderOnQueue(clients.connectAs(BYSTANDER, PASSWORD), Bystander.RATE_PER_S);
    }

    @Override
    public void run() throws JMSException {
        while (!Thread.currentThread().isInterrupted()) {
            BytesMessage message = IsolationClients.message(session, Bystander.BODY_SIZE);
            producer.send(message, this);
        }
    }

    @Override
    public void onCompletion(Message message) {
        confirmed.incrementAndGet();
    }

    @Override
    public void onException(Message message, Exception exception) {
        failed.incrementAndGet();
    }

    @Override
    public Map<String, Long> figures() {
        return Map.of("flood messages confirmed", confirmed.get(), "flood messages that failed", failed.get());
    }
}
