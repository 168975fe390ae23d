package io.epona.system.permission;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.admin.MoveOptions;
import io.epona.jms.admin.Schedule;
import io.epona.protocol.BranchXid;
import io.epona.server.cli.CliResult;
import jakarta.jms.Destination;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.Message;
import jakarta.jms.XAJMSContext;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.transaction.xa.XAResource;

/**
 * The destinations and other things of one attempt. The administrator creates each when its placeholder is first filled
 * in.
 */
final class Scene implements AutoCloseable {
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{(\\w+)}");

    private final Deployment deployment;
    private final Deployment secondShard;
    private final String id;
    private final Map<String, String> values = new HashMap<>();
    private final List<JMSContext> contexts = new ArrayList<>();

    /** @param secondShard null unless the attempt is about shards */
    Scene(Deployment deployment, Deployment secondShard, int number) {
        this.deployment = deployment;
        this.secondShard = secondShard;
        id = "n" + number + "x";
    }

    String fill(String text) {
        return PLACEHOLDER.matcher(text).replaceAll(match -> Matcher.quoteReplacement(get(match.group(1))));
    }

    String get(String placeholder) {
        if (!values.containsKey(placeholder)) {
            values.put(placeholder, assertDoesNotThrow(() -> create(placeholder)));
        }
        return values.get(placeholder);
    }

    private String create(String placeholder) throws Exception {
        JMSContext jms = deployment.jms;
        String fresh = placeholder + "-" + id;
        switch (placeholder) {
            case "new", "alone" -> {
                // Neither exists. The second only asks for a broker without the remains of other attempts.
            }
            case "name" -> {
                deployment.admin.setQueueProperties(fresh, true, Map.of("retentionMs", "3600000"));
                deployment.admin.setTopicProperties(fresh, true, Map.of("retentionMs", "3600000"));
            }
            case "target" -> deployment.admin.createQueue(fresh);
            case "subscription" ->
                jms.createSharedDurableConsumer(jms.createTopic(get("name")), fresh)
                        .close();
            case "schedule" ->
                deployment.admin.createSchedule(
                        new Schedule(fresh, "0 0 29 2 *", ZoneId.of("UTC"), "queue://" + get("name"), "body-" + fresh));
            case "route" ->
                deployment.admin.setQueueProperties(
                        get("name"), false, Map.of("route." + fresh, "copy queue://" + get("target")));
            case "consumer" -> connect(fresh).createConsumer(jms.createQueue(get("name")));
            default -> {
                return createWithOwnId(placeholder, fresh);
            }
        }
        return fresh;
    }

    private String createWithOwnId(String placeholder, String fresh) throws Exception {
        JMSContext jms = deployment.jms;
        return switch (placeholder) {
            case "message" -> send(jms.createQueue(get("name")), 0);
            case "delayed" -> send(jms.createQueue(get("name")), 3_600_000);
            case "published" -> send(jms.createTopic(get("name")), 0);
            case "letter" -> deadLetter();
            case "subscriptionLetter" -> subscriptionDeadLetter();
            case "connection" -> connectionId(fresh);
            case "xid" -> prepare(fresh);
            case "decided" -> decide(get("xid"));
            case "directory" -> deployment.directory.resolve(fresh).toString();
            case "address" -> secondShard.broker().uri();
            case "shard" -> addShard();
            default -> throw new IllegalArgumentException("unknown placeholder: name=" + placeholder);
        };
    }

    private String send(Destination destination, long delayMs) throws Exception {
        Message message = deployment.jms.createTextMessage("text");
        deployment.jms.createProducer().setDeliveryDelay(delayMs).send(destination, message);
        return message.getJMSMessageID();
    }

    /** Puts a dead letter of the target into the queue. */
    private String deadLetter() throws Exception {
        deployment.admin.setQueueProperties(
                get("target"), false, Map.of("maxDeliveries", "1", "deadLetterQueue", get("name")));
        String messageId = send(deployment.jms.createQueue(get("target")), 0);
        try (JMSContext failing = deployment.jms.createContext(JMSContext.SESSION_TRANSACTED)) {
            failing.createConsumer(failing.createQueue(get("target"))).receive();
            failing.rollback();
            failing.createConsumer(failing.createQueue(get("target"))).receiveNoWait();
        }
        return messageId;
    }

    /** Puts a dead letter of the topic's subscription into the queue. */
    private String subscriptionDeadLetter() throws Exception {
        deployment.admin.setTopicProperties(
                get("name"), false, Map.of("maxDeliveries", "1", "deadLetterQueue", get("name")));
        try (JMSContext failing = deployment.jms.createContext(JMSContext.SESSION_TRANSACTED)) {
            JMSConsumer consumer =
                    failing.createSharedDurableConsumer(failing.createTopic(get("name")), get("subscription"));
            String messageId = get("published");
            consumer.receive();
            failing.rollback();
            consumer.receiveNoWait();
            return messageId;
        }
    }

    private JMSContext connect(String name) {
        JMSContext context = new EponaConnectionFactory(deployment.broker().uri() + "?connectionName=" + name)
                .createContext(Deployment.ADMIN, Deployment.PASSWORD);
        contexts.add(context);
        return context;
    }

    private String connectionId(String name) throws Exception {
        connect(name).createTemporaryQueue();
        Map<Object, Object> ids = new HashMap<>();
        deployment.admin.forEachRow("connections", "", row -> ids.put(row.get("name"), row.get("connection")));
        return (String) ids.get(name);
    }

    private String prepare(String name) throws Exception {
        BranchXid xid = BranchXid.of(7, name.getBytes(StandardCharsets.UTF_8), new byte[] {1});
        XAJMSContext context = new EponaXAConnectionFactory(deployment.broker().uri())
                .createXAContext(Deployment.ADMIN, Deployment.PASSWORD);
        contexts.add(context);
        context.getXAResource().start(xid, XAResource.TMNOFLAGS);
        context.createProducer().send(context.createQueue(get("name")), "text");
        context.getXAResource().end(xid, XAResource.TMSUCCESS);
        context.getXAResource().prepare(xid);
        return xid.toString();
    }

    private String decide(String xid) {
        String passwordFile = deployment.passwordFile().toString();
        CliResult run = CliResult.run(
                "",
                "tx",
                "commit",
                xid,
                "--url",
                deployment.broker().uri(),
                "--user",
                Deployment.ADMIN,
                "--password-file",
                passwordFile);
        assertEquals(0, run.exitCode(), run::toString);
        return xid;
    }

    /** Adds the second shard, with the topic. */
    private String addShard() throws Exception {
        int shard = deployment.admin.shards().add(get("address"), MoveOptions.DEFAULT);
        deployment.admin.shards().move("topic://" + get("name"), List.of(shard), false, MoveOptions.DEFAULT);
        return Integer.toString(shard);
    }

    @Override
    public void close() {
        contexts.forEach(JMSContext::close);
    }
}
