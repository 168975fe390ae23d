package io.epona.amqp;

import static io.epona.amqp.RawClient.receiver;
import static io.epona.amqp.RawClient.sender;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.epona.amqp.RawClient.Delivery;
import io.epona.broker.EponaBroker;
import io.epona.broker.settings.Budgets;
import io.epona.broker.settings.Limits;
import io.epona.broker.users.User;
import io.epona.broker.users.UsersFile;
import io.epona.protocol.scram.ScramVerifier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;
import java.util.UUID;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.Data;
import org.apache.qpid.protonj2.types.messaging.Rejected;
import org.apache.qpid.protonj2.types.messaging.Released;
import org.apache.qpid.protonj2.types.transactions.Coordinator;
import org.apache.qpid.protonj2.types.transactions.Declare;
import org.apache.qpid.protonj2.types.transactions.Declared;
import org.apache.qpid.protonj2.types.transactions.Discharge;
import org.apache.qpid.protonj2.types.transactions.TransactionalState;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.Close;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.apache.qpid.protonj2.types.transport.Disposition;
import org.apache.qpid.protonj2.types.transport.Flow;
import org.apache.qpid.protonj2.types.transport.Transfer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Links, transactions and connections that end with work in flight, on a gateway whose buffers hold one large message.
 */
class DataPathTest {
    private static final int MESSAGE_SIZE = 3 << 20;
    private static final int FRAME_PAYLOAD = 60_000;
    private static final String RIGHTS = "allow * all queue://#\n";
    private static final int OUT = 0;
    private static final int IN = 1;
    private static final int COORDINATOR = 2;
    private static final Accepted ACCEPTED = Accepted.getInstance();

    private static Path rights;
    private static EponaBroker broker;

    private final String queue = "q." + UUID.randomUUID();
    private RawClient client;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        Path users = directory.resolve("users");
        UsersFile.add(
                users, new User("u", ScramVerifier.of("s3cret".toCharArray(), ScramVerifier.MIN_ITERATIONS), Set.of()));
        rights = Files.writeString(directory.resolve("rights"), RIGHTS);
        broker = EponaBroker.builder()
                .inMemory()
                .port(0)
                .amqpPort(0)
                .users(users)
                .rights(rights)
                .anonymous(true)
                .limits(Limits.defaults().withMessageSize(MESSAGE_SIZE))
                .budgets(new Budgets(128 << 20, 24 << 20, 1_000))
                .start();
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @BeforeEach
    void connect() throws IOException {
        client = RawClient.openAnonymously(broker.amqpPort());
        client.attach(sender(OUT, queue));
        client.attach(sender(COORDINATOR, null).setTarget(new Coordinator()));
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    private Delivery sendAndReceive(String text) throws IOException {
        client.sendText(OUT, text);
        client.attach(receiver(IN, queue));
        return client.receive(IN);
    }

    /** Begins a transaction that sends a reply to the queue, and returns the state that accepts a delivery in it. */
    private TransactionalState beginWithReply() throws IOException {
        DeliveryState declared = client.send(client.transfer(COORDINATOR), new AmqpValue<>(new Declare()));
        Binary id = assertInstanceOf(Declared.class, declared).getTxnId();
        client.send(client.transfer(OUT).setState(new TransactionalState().setTxnId(id)), new AmqpValue<>("reply"));
        return new TransactionalState().setTxnId(id).setOutcome(ACCEPTED);
    }

    private DeliveryState commit(TransactionalState transaction) throws IOException {
        return client.send(
                client.transfer(COORDINATOR), new AmqpValue<>(new Discharge().setTxnId(transaction.getTxnId())));
    }

    private void assertQueueHasOnly(String text) throws IOException {
        try (RawClient other = RawClient.openAnonymously(broker.amqpPort())) {
            other.attach(receiver(IN, queue));
            assertEquals(text, other.receive(IN).value());
            assertNull(other.drain(IN));
        }
    }

    @Test
    void shouldCommitAnAcceptanceWhoseLinkHasClosedSince() throws IOException {
        Delivery request = sendAndReceive("request");
        TransactionalState transaction = beginWithReply();
        client.settle(request, transaction);
        client.detach(IN, true);

        assertInstanceOf(Accepted.class, commit(transaction));

        assertQueueHasOnly("reply");
    }

    @Test
    void shouldRollBackAnAcceptanceThatComesAfterItsLinkHasEnded() throws IOException {
        Delivery request = sendAndReceive("request");
        TransactionalState transaction = beginWithReply();
        client.detach(IN, false);
        client.settle(request, transaction);

        assertInstanceOf(Rejected.class, commit(transaction));

        assertQueueHasOnly("request");
    }

    @Test
    void shouldEndAConnectionThatMayNoLongerReceiveWhatItsTransactionHasAccepted() throws IOException {
        Delivery request = sendAndReceive("request");
        TransactionalState transaction = beginWithReply();
        client.settle(request, transaction);
        client.detach(IN, true);

        Files.writeString(rights, "deny * receive queue://" + queue + "\n" + RIGHTS);
        broker.reload();
        Files.writeString(rights, RIGHTS);
        broker.reload();
        client.write(client.transfer(COORDINATOR), new AmqpValue<>(new Discharge().setTxnId(transaction.getTxnId())));

        assertEquals(
                AmqpError.UNAUTHORIZED_ACCESS,
                client.expect(Close.class).getError().getCondition());
        assertQueueHasOnly("request");
    }

    @Test
    void shouldCountAnAbandonedDeliveryDespiteTheDefaultOutcomeReleased() throws IOException {
        client.sendText(OUT, "m");
        Attach link = receiver(IN, queue);
        link.getSource().setDefaultOutcome(Released.getInstance());
        client.attach(link);
        client.receive(IN);

        client.write(new Close());
        assertNull(client.awaitClose());

        client.close();
        connect();
        client.attach(link);
        assertEquals(1, client.receive(IN).failedDeliveries());
    }

    @Test
    void shouldNotJoinTheFramesOfTwoMessages() throws IOException {
        client.write(client.transfer(OUT).setMore(true), new Data(new byte[] {1}));
        client.write(client.transfer(OUT), new Data(new byte[] {2}));

        assertEquals(
                AmqpError.INVALID_FIELD, client.expect(Close.class).getError().getCondition());
    }

    @Test
    void shouldConfirmSendsWhoseNumbersWrapAround() throws IOException {
        client.attach(sender(IN, queue).setInitialDeliveryCount(0xFFFF_FFFFL));

        for (long id : new long[] {0x7FFF_FFFFL, 0x8000_0000L, 0xFFFF_FFFFL, 0}) {
            client.write(client.transfer(IN).setDeliveryId(id), new AmqpValue<>("m"));
            assertEquals(id, client.expect(Disposition.class).getFirst());
        }
        client.write(client.flow(IN, 0).setEcho(true));

        assertEquals(3, client.expect(Flow.class).getDeliveryCount());
    }

    @Test
    void shouldPassLargeMessagesOneAtATimeThroughBuffersThatHoldOnlyOne() throws IOException {
        int count = 3;
        byte[] message = RawClient.encode(new Data(new byte[MESSAGE_SIZE - 4_096]));
        for (int i = 0; i < count; i++) {
            Transfer transfer = client.transfer(OUT);
            for (int from = 0; from < message.length; from += FRAME_PAYLOAD) {
                int to = Math.min(message.length, from + FRAME_PAYLOAD);
                client.write(transfer.setMore(to < message.length), Arrays.copyOfRange(message, from, to));
            }
        }
        for (long last = -1; last < count; ) {
            Disposition outcome = client.expect(Disposition.class);
            assertInstanceOf(Accepted.class, outcome.getState());
            last = outcome.getLast() + 1;
        }
        client.attach(receiver(IN, queue));

        // A slow client, which takes one frame at a time.
        for (int left = count; left > 0; ) {
            client.write(client.flow(IN, left).setIncomingWindow(1));
            left -= client.expect(Transfer.class).getMore() ? 0 : 1;
        }

        assertNull(client.drain(IN));
    }
}
