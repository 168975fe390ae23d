package io.epona.system.release;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.protocol.BranchXid;
import jakarta.jms.JMSContext;
import jakarta.jms.XAJMSContext;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * Leaves two shards in the middle of a move and of a commit. It runs like {@link ReleasedDataWriter}, prints what the
 * operator must do between its steps, and then waits for a line. The queues {@code far.#} must be on shard 1.
 */
final class ReleasedShardsWriter {
    /** Each of these consumes one message on each shard, and sends one to each. */
    static final Xid PREPARED_BRANCH = BranchXid.of(1, new byte[] {3}, new byte[] {1});

    static final Xid COMMITTING_BRANCH = BranchXid.of(1, new byte[] {4}, new byte[] {1});

    /** This many messages are sent to the queue {@code moving} before its move, and as many during it. */
    static final int MOVING_COUNT = 20;

    private static final Xid PARTIAL_BRANCH = BranchXid.of(1, new byte[] {5}, new byte[] {1});
    private static final int TIMEOUT_MS = 30_000;

    private ReleasedShardsWriter() {}

    /** @param arguments the URIs of shard 0 and shard 1 */
    public static void main(String[] arguments) throws IOException, XAException {
        BufferedReader operator = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        String uri = arguments[0] + "?prefetchMessages=0";
        try (JMSContext sender = new EponaConnectionFactory(uri).createContext();
                JMSContext blocker = new EponaConnectionFactory(uri).createContext(JMSContext.CLIENT_ACKNOWLEDGE);
                XAJMSContext manager = new EponaXAConnectionFactory(uri).createXAContext()) {
            prepareOnBoth(sender, manager, PREPARED_BRANCH, "prepared");
            prepareOnBoth(sender, manager, COMMITTING_BRANCH, "committing");
            sendMoving(sender, 0);
            // The handover stops at this unacknowledged message.
            blocker.createConsumer(blocker.createQueue("moving")).receive(TIMEOUT_MS);
            ask(operator, "move queue://moving to shard 1, and wait for the phase assigned");
            sendMoving(sender, MOVING_COUNT);
            ask(operator, "take a backup");
            try (XAJMSContext first = new EponaXAConnectionFactory(uri + "&shardRouting=0").createXAContext();
                    XAJMSContext second =
                            new EponaXAConnectionFactory(arguments[1] + "?shardRouting=0").createXAContext()) {
                // The state between the two prepares of a client that routes.
                sendPartial(first, "near.out");
                first.getXAResource().prepare(PARTIAL_BRANCH);
                sendPartial(second, "far.out");
                ask(operator, "take a backup with a partly prepared branch");
                second.getXAResource().rollback(PARTIAL_BRANCH);
                first.getXAResource().rollback(PARTIAL_BRANCH);
            }
            ask(operator, "freeze shard 0, and kill both shards once the commit has reached shard 1");
            manager.getXAResource().commit(COMMITTING_BRANCH, false);
        }
    }

    private static void ask(BufferedReader operator, String step) throws IOException {
        System.out.println(step);
        operator.readLine();
    }

    private static void prepareOnBoth(JMSContext sender, XAJMSContext manager, Xid xid, String text)
            throws XAException {
        manager.getXAResource().start(xid, XAResource.TMNOFLAGS);
        for (String side : List.of("near.", "far.")) {
            sender.createProducer().send(sender.createQueue(side + text), text);
            manager.createConsumer(manager.createQueue(side + text)).receive(TIMEOUT_MS);
            manager.createProducer().send(manager.createQueue(side + "out"), text);
        }
        manager.getXAResource().end(xid, XAResource.TMSUCCESS);
        manager.getXAResource().prepare(xid);
    }

    private static void sendMoving(JMSContext sender, int first) {
        for (int i = first; i < first + MOVING_COUNT; i++) {
            sender.createProducer().send(sender.createQueue("moving"), "moving " + i);
        }
    }

    private static void sendPartial(XAJMSContext context, String queue) throws XAException {
        context.getXAResource().start(PARTIAL_BRANCH, XAResource.TMNOFLAGS);
        context.createProducer().send(context.createQueue(queue), "partial");
        context.getXAResource().end(PARTIAL_BRANCH, XAResource.TMSUCCESS);
    }
}
