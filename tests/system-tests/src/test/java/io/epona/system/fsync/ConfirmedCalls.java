package io.epona.system.fsync;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.BranchXid;
import jakarta.jms.CompletionListener;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.Topic;
import jakarta.jms.XAJMSContext;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.qpid.jms.JmsConnectionFactory;

/** Makes each kind of call that confirms durability, one at a time. */
final class ConfirmedCalls {
    private static final int TIMEOUT_MS = 60_000;

    private final FsyncRecorder recorder;

    ConfirmedCalls(FsyncRecorder recorder) {
        this.recorder = recorder;
    }

    void throughClient(String uri) throws Throwable {
        administer(uri);
        ConnectionFactory factory = new EponaConnectionFactory(uri);
        sendAndCommit(factory, "jms");
        subscribeAndAcknowledge(factory);
        completeBranches(uri);
    }

    void throughAmqp(int port) throws Throwable {
        sendAndCommit(new JmsConnectionFactory("amqp://127.0.0.1:" + port), "amqp");
    }

    private void administer(String uri) throws Throwable {
        try (EponaAdmin admin = EponaAdmin.connect(uri);
                JMSContext context = new EponaConnectionFactory(uri).createContext()) {
            recorder.call("create a queue", () -> admin.createQueue("target"));
            recorder.call(
                    "set properties", () -> admin.setQueueProperties("target", false, Map.of("maxDeliveries", "3")));
            recorder.call(
                    "send to a new queue", () -> context.createProducer().send(context.createQueue("source"), "text"));
            recorder.call("move", () -> admin.move("source", "target", "", 1, _ -> {}));
            recorder.call("purge", () -> admin.purge("target", "", 1, _ -> {}));
            recorder.call("delete a queue", () -> admin.deleteQueue("target", false));
        }
    }

    private void sendAndCommit(ConnectionFactory factory, String protocol) throws Throwable {
        try (JMSContext context = factory.createContext();
                JMSContext transacted = context.createContext(JMSContext.SESSION_TRANSACTED)) {
            Queue queue = context.createQueue(protocol);
            // The fsync that creates the queue must not pass for that of a send.
            context.createProducer().send(queue, "first");
            recorder.call(protocol + " send", () -> context.createProducer().send(queue, "text"));
            recorder.call(
                    protocol + " large send", () -> context.createProducer().send(queue, new byte[2 << 20]));
            recorder.call(protocol + " asynchronous send", () -> sendWithListener(context, queue));
            transacted.createProducer().send(queue, "text");
            recorder.call(protocol + " commit of a send", transacted::commit);
            assertNotNull(transacted.createConsumer(queue).receive(TIMEOUT_MS));
            recorder.call(protocol + " commit of a receive", transacted::commit);
        }
    }

    private static void sendWithListener(JMSContext context, Queue queue) throws Exception {
        CompletableFuture<Message> completion = new CompletableFuture<>();
        CompletionListener listener = new CompletionListener() {
            @Override
            public void onCompletion(Message message) {
                completion.complete(message);
            }

            @Override
            public void onException(Message message, Exception exception) {
                completion.completeExceptionally(exception);
            }
        };
        context.createProducer().setAsync(listener).send(queue, "text");
        completion.get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    private void subscribeAndAcknowledge(ConnectionFactory factory) throws Throwable {
        try (JMSContext context = factory.createContext(JMSContext.CLIENT_ACKNOWLEDGE)) {
            Topic topic = context.createTopic("prices");
            recorder.call(
                    "subscribe",
                    () -> context.createSharedDurableConsumer(topic, "all").close());
            recorder.call("publish", () -> context.createProducer().send(topic, "text"));
            try (JMSConsumer consumer = context.createSharedDurableConsumer(topic, "all")) {
                recorder.call("acknowledge", consumer.receive(TIMEOUT_MS)::acknowledge);
            }
            recorder.call("unsubscribe", () -> context.unsubscribe("all"));
        }
    }

    private void completeBranches(String uri) throws Throwable {
        try (XAJMSContext context = new EponaXAConnectionFactory(uri).createXAContext()) {
            XAResource resource = context.getXAResource();
            Xid onePhase = sendInBranch(context, "fsync-one-phase");
            recorder.call("XA one-phase commit", () -> resource.commit(onePhase, true));
            Xid committed = sendInBranch(context, "fsync-committed");
            recorder.call("XA prepare", () -> resource.prepare(committed));
            recorder.call("XA commit", () -> resource.commit(committed, false));
            Xid rolledBack = sendInBranch(context, "fsync-rolled-back");
            resource.prepare(rolledBack);
            recorder.call("XA rollback", () -> resource.rollback(rolledBack));
        }
    }

    private static Xid sendInBranch(XAJMSContext context, String name) throws XAException {
        Xid xid = BranchXid.of(1, name.getBytes(StandardCharsets.UTF_8), new byte[] {1});
        context.getXAResource().start(xid, XAResource.TMNOFLAGS);
        context.createProducer().send(context.createQueue("source"), "text");
        context.getXAResource().end(xid, XAResource.TMSUCCESS);
        return xid;
    }

    void throughStomp(int port) throws Throwable {
        try (Socket socket = new Socket("127.0.0.1", port)) {
            socket.setSoTimeout(TIMEOUT_MS);
            String send = "SEND\ndestination:/queue/stomp\npersistent:true\nreceipt:r";
            exchange(socket, "CONNECT\naccept-version:1.2\nhost:localhost", "CONNECTED");
            exchange(socket, send, "RECEIPT");
            recorder.call("stomp send", () -> exchange(socket, send, "RECEIPT"));
            exchange(socket, "BEGIN\ntransaction:t\nreceipt:r", "RECEIPT");
            exchange(socket, send + "\ntransaction:t", "RECEIPT");
            recorder.call("stomp commit", () -> exchange(socket, "COMMIT\ntransaction:t\nreceipt:r", "RECEIPT"));
        }
    }

    private static void exchange(Socket socket, String frame, String expected) throws IOException {
        socket.getOutputStream().write((frame + "\n\n\0").getBytes(StandardCharsets.UTF_8));
        InputStream in = socket.getInputStream();
        StringBuilder response = new StringBuilder();
        for (int next = in.read(); next > 0; next = in.read()) {
            response.append((char) next);
        }
        assertTrue(response.toString().strip().startsWith(expected), response::toString);
    }
}
