package io.epona.system.permission;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaJms;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.check.CheckSettings;
import io.epona.jms.check.CheckedTransactions;
import io.epona.jms.check.TransactionChecker;
import io.epona.protocol.BranchXid;
import io.epona.server.cli.CliResult;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.XAJMSContext;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.apache.qpid.jms.JmsConnectionFactory;

/** Performs probes as one user. */
record ProbeClient(Deployment deployment, String user) {
    private static final int TIMEOUT_MS = 30_000;

    /** @param text the output, or the error */
    record Result(boolean isSuccess, String text) {}

    /** @param arguments with their placeholders filled in */
    Result perform(String kind, String arguments) throws Exception {
        String[] words = arguments.split(" ");
        try {
            return switch (kind) {
                case "epona" -> command(arguments);
                case "GET", "POST" -> http(kind, arguments);
                case "stomp" -> stomp(words);
                case "jms" -> new Result(true, jms(epona(), words));
                case "amqp" -> new Result(true, jms(qpid(), words));
                case "xa" -> new Result(true, xa(words));
                case "checked" -> new Result(true, checked(words));
                case "admin" -> new Result(true, admin(words));
                default -> throw new IllegalArgumentException("unknown kind of probe: kind=" + kind);
            };
        } catch (JMSException | XAException e) {
            return new Result(false, e + " " + e.getCause());
        }
    }

    private Result command(String line) {
        String[] sides = line.split(" < ");
        List<String> arguments = new ArrayList<>();
        for (String word : sides[0].split(" ")) {
            arguments.add(word.replace("%20", " "));
        }
        arguments.addAll(List.of("--url", deployment.uri(), "--user", user));
        arguments.addAll(List.of("--password-file", deployment.passwordFile().toString()));
        CliResult run =
                CliResult.run(sides.length > 1 ? sides[1].replace("\\n", "\n") : "", arguments.toArray(String[]::new));
        return new Result(run.exitCode() == 0, run.out() + " " + run.err());
    }

    private Result http(String method, String path) throws IOException, InterruptedException {
        HttpResponse<String> response = deployment.http.ask(method, path, user);
        return new Result(response.statusCode() == 200, response.statusCode() + " " + response.body());
    }

    private Result stomp(String[] lines) throws IOException {
        String frames = "CONNECT\naccept-version:1.2\nlogin:" + user + "\npasscode:" + Deployment.PASSWORD + "\n\n\0"
                + String.join("\n", lines) + "\nreceipt:done\n\n\0DISCONNECT\nreceipt:bye\n\n\0";
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), deployment.broker().stompPort())) {
            socket.setSoTimeout(TIMEOUT_MS);
            socket.getOutputStream().write(frames.getBytes(StandardCharsets.UTF_8));
            String replies = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return new Result(replies.contains("receipt-id:bye") && !replies.contains("ERROR\n"), replies);
        }
    }

    private ConnectionFactory epona() {
        return new EponaConnectionFactory(deployment.uri());
    }

    private ConnectionFactory qpid() {
        return new JmsConnectionFactory(
                "amqp://127.0.0.1:" + deployment.broker().amqpPort());
    }

    private String jms(ConnectionFactory factory, String[] words) throws JMSException {
        try (Connection connection = factory.createConnection(user, Deployment.PASSWORD)) {
            connection.start();
            Session session = connection.createSession("commit".equals(words[0]), Session.AUTO_ACKNOWLEDGE);
            switch (words[0]) {
                case "send" -> send(session, destination(session, words[1]));
                case "commit" -> {
                    send(session, destination(session, words[1]));
                    session.commit();
                }
                case "consume" ->
                    session.createConsumer(destination(session, words[1])).receiveNoWait();
                case "subscribe" -> session.createSharedDurableConsumer(session.createTopic(words[1]), words[2]);
                case "unsubscribe" -> session.unsubscribe(words[1]);
                case "browse" -> {
                    Enumeration<?> messages =
                            session.createBrowser(session.createQueue(words[1])).getEnumeration();
                    return "messages=" + Collections.list(messages).size();
                }
                case "temporary" -> useTemporaryQueue(session);
                case "isStored" -> {
                    return "isStored=" + EponaJms.isStored(connection, words[1]);
                }
                default -> throw new IllegalArgumentException("unknown call: name=" + words[0]);
            }
            return "";
        }
    }

    private static Destination destination(Session session, String uri) throws JMSException {
        String name = uri.substring("queue://".length());
        return uri.startsWith("queue://") ? session.createQueue(name) : session.createTopic(name);
    }

    private static void send(Session session, Destination destination) throws JMSException {
        session.createProducer(destination).send(session.createTextMessage("text"));
    }

    private static void useTemporaryQueue(Session session) throws JMSException {
        TemporaryQueue queue = session.createTemporaryQueue();
        send(session, queue);
        session.createConsumer(queue).close();
        queue.delete();
    }

    private String xa(String[] words) throws XAException {
        try (XAJMSContext context =
                new EponaXAConnectionFactory(deployment.uri()).createXAContext(user, Deployment.PASSWORD)) {
            String prepared = List.of(context.getXAResource().recover(XAResource.TMSTARTRSCAN))
                    .toString();
            context.getXAResource().commit(BranchXid.parse(words[1]), false);
            return prepared;
        }
    }

    private String checked(String[] words) throws JMSException {
        CheckSettings settings = CheckSettings.of(deployment.uri(), words[1]).as(user, Deployment.PASSWORD);
        TransactionChecker checker = "checker".equals(words[0]) ? _ -> TransactionChecker.Outcome.UNKNOWN : null;
        try (CheckedTransactions transactions = CheckedTransactions.open(settings, checker)) {
            transactions
                    .prepare(words[1], session -> {
                        Queue queue = session.createQueue(words[1]);
                        send(session, queue);
                    })
                    .commit();
            return "";
        }
    }

    private String admin(String[] words) throws JMSException {
        try (EponaAdmin admin = EponaAdmin.connect(deployment.uri(), user, Deployment.PASSWORD)) {
            List<Object> rows = new ArrayList<>();
            switch (words[0]) {
                case "report" -> {
                    String about = String.join(" ", List.of(words).subList(2, words.length));
                    admin.forEachRow(words[1], about.replace("\\n", "\n"), rows::add);
                }
                case "subscriptions" -> rows.addAll(admin.subscriptions(words[1]));
                case "changeMembers" -> admin.changeMembers(0, "");
                case "stepDown" -> admin.stepDown(1);
                default -> throw new IllegalArgumentException("unknown call: name=" + words[0]);
            }
            return rows.toString();
        }
    }
}
