package io.epona.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.AcknowledgeConfirmedDecoder;
import io.epona.protocol.wire.BrowseResponseDecoder;
import io.epona.protocol.wire.BrowsedDecoder;
import io.epona.protocol.wire.ConsumerOpenedDecoder;
import io.epona.protocol.wire.DeliveryDecoder;
import io.epona.protocol.wire.DisconnectDecoder;
import io.epona.protocol.wire.SendConfirmedDecoder;
import io.epona.protocol.wire.SendRejectedDecoder;
import io.epona.protocol.wire.SessionOpenedDecoder;
import io.epona.protocol.wire.WelcomeDecoder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the broker promises on the wire, frame by frame. */
class WireTest {
    private static final long CONNECTION = 4711;
    private static final long PRODUCER = 99;

    @TempDir
    Path directory;

    private EponaBroker start() throws BrokerStartException {
        return EponaBroker.builder().dataDirectory(directory).port(0).start();
    }

    private static WireClient connect(EponaBroker broker, boolean isResumed) throws IOException {
        WireClient client = new WireClient(broker.port()).hello(CONNECTION, isResumed, "");
        client.read(WelcomeDecoder.TEMPLATE_ID);
        return client;
    }

    private static SessionOpenedDecoder openSession(WireClient client) throws IOException {
        WireClient.Frame frame = client.openSession(1, PRODUCER).read(SessionOpenedDecoder.TEMPLATE_ID);
        return new SessionOpenedDecoder().wrap(frame.buffer(), frame.body(), frame.blockLength(), frame.version());
    }

    private static long confirmed(WireClient client) throws IOException {
        WireClient.Frame frame = client.read(SendConfirmedDecoder.TEMPLATE_ID);
        return new SendConfirmedDecoder()
                .wrap(frame.buffer(), frame.body(), frame.blockLength(), frame.version())
                .sequence();
    }

    private static DeliveryDecoder delivery(WireClient client) throws IOException {
        WireClient.Frame frame = client.read(DeliveryDecoder.TEMPLATE_ID);
        return new DeliveryDecoder().wrap(frame.buffer(), frame.body(), frame.blockLength(), frame.version());
    }

    @Test
    void shouldKeepConfirmedMessagesAcrossARestart() throws Exception {
        try (EponaBroker broker = start();
                WireClient client = connect(broker, false)) {
            openSession(client);
            client.send(1, 1, false, "orders", "one").send(1, 2, false, "orders", "two");
            while (confirmed(client) < 2) {
                assertTrue(broker.failure().isEmpty());
            }
        }
        try (EponaBroker broker = start();
                WireClient client = connect(broker, true)) {
            assertEquals(2, openSession(client).lastSequence());
            client.openQueueConsumer(1, 1, "orders").credit(1, 10);
            assertEquals("one", WireClient.body(delivery(client)));
            assertEquals("two", WireClient.body(delivery(client)));
        }
    }

    @Test
    void shouldConfirmASessionBeforeItsConsumer() throws Exception {
        try (EponaBroker broker = start();
                WireClient client = connect(broker, false)) {
            client.openSession(1, PRODUCER).openQueueConsumer(1, 1, "empty").openQueueConsumer(1, 2, "empty");
            assertEquals(SessionOpenedDecoder.TEMPLATE_ID, client.read().template());
            assertEquals(ConsumerOpenedDecoder.TEMPLATE_ID, client.read().template());
            assertEquals(ConsumerOpenedDecoder.TEMPLATE_ID, client.read().template());
        }
    }

    @Test
    void shouldNotStoreADuplicate() throws Exception {
        try (EponaBroker broker = start();
                WireClient client = connect(broker, false)) {
            openSession(client);
            client.send(1, 1, false, "orders", "one");
            assertEquals(1, confirmed(client));
            client.send(1, 1, false, "orders", "one").send(1, 2, false, "orders", "two");
            while (confirmed(client) < 2) {
                assertTrue(broker.failure().isEmpty());
            }
            client.openQueueConsumer(1, 1, "orders").credit(1, 10);
            assertEquals("one", WireClient.body(delivery(client)));
            assertEquals("two", WireClient.body(delivery(client)));
        }
    }

    @Test
    void shouldCommitAllOrNothingAndOnlyOnce() throws Exception {
        try (EponaBroker broker = start();
                WireClient client = connect(broker, false)) {
            openSession(client);
            client.send(1, 1, true, "a", "one").send(1, 2, true, "b", "two").commit(1, 1, 2);
            assertEquals(1, confirmed(client));
            client.send(1, 1, true, "a", "one").send(1, 2, true, "b", "two").commit(1, 1, 2);
            assertEquals(1, confirmed(client));
            client.send(1, 1, true, "a", "lost").commit(1, 2, 2);
            WireClient.Frame frame = client.read(SendRejectedDecoder.TEMPLATE_ID);
            SendRejectedDecoder rejected =
                    new SendRejectedDecoder().wrap(frame.buffer(), frame.body(), frame.blockLength(), frame.version());
            assertEquals(2, rejected.sequence());
            assertEquals(ErrorCode.TRANSACTION_ROLLED_BACK.number(), rejected.code());
            client.send(1, 3, false, "a", "last");
            client.openQueueConsumer(1, 1, "a").credit(1, 10);
            assertEquals("one", WireClient.body(delivery(client)));
            assertEquals("last", WireClient.body(delivery(client)));
        }
        try (EponaBroker broker = start();
                WireClient client = connect(broker, true)) {
            SessionOpenedDecoder opened = openSession(client);
            assertEquals(3, opened.lastSequence());
            SessionOpenedDecoder.RejectedDecoder rejected = opened.rejected();
            assertEquals(1, rejected.count());
            assertEquals(2, rejected.next().sequence());
        }
    }

    @Test
    void shouldReserveUnacknowledgedMessagesAcrossARestart() throws Exception {
        long secondNumber;
        try (EponaBroker broker = start();
                WireClient client = connect(broker, false)) {
            openSession(client);
            client.send(1, 1, false, "orders", "one").send(1, 2, false, "orders", "two");
            client.openQueueConsumer(1, 1, "orders").credit(1, 10);
            delivery(client);
            secondNumber = delivery(client).messageNumber();
            client.acknowledge(1, 1, 1, 1, 1).askConfirmed(1, 1).read(AcknowledgeConfirmedDecoder.TEMPLATE_ID);
        }
        try (EponaBroker broker = start();
                WireClient other = new WireClient(broker.port()).hello(1234, false, "");
                WireClient client = connect(broker, true)) {
            other.openSession(1, 5).openQueueConsumer(1, 1, "orders").credit(1, 10);
            other.read(SessionOpenedDecoder.TEMPLATE_ID);
            openSession(client);
            client.resumeQueueConsumer(1, 1, "orders", 3, new long[][] {{2, secondNumber}})
                    .resumeComplete();
            WireClient.Frame opened = client.read(ConsumerOpenedDecoder.TEMPLATE_ID);
            ConsumerOpenedDecoder decoder = new ConsumerOpenedDecoder()
                    .wrap(opened.buffer(), opened.body(), opened.blockLength(), opened.version());
            assertFalse(decoder.refused().hasNext());
            other.read(ConsumerOpenedDecoder.TEMPLATE_ID);
            client.send(1, 3, false, "orders", "three");
            assertEquals("three", WireClient.body(delivery(other)));
            client.acknowledge(1, 2, 1, 2, 2).askConfirmed(1, 2).read(AcknowledgeConfirmedDecoder.TEMPLATE_ID);
        }
    }

    @Test
    void shouldNegotiateTheCommonVersion() throws Exception {
        try (EponaBroker broker = start()) {
            for (int version : new int[] {Protocol.MIN_VERSION, Protocol.VERSION, Protocol.VERSION + 1}) {
                try (WireClient client = new WireClient(broker.port()).hello(version, version, false, "", 10_000)) {
                    WireClient.Frame frame = client.read(WelcomeDecoder.TEMPLATE_ID);
                    WelcomeDecoder welcome = new WelcomeDecoder()
                            .wrap(frame.buffer(), frame.body(), frame.blockLength(), frame.version());
                    assertEquals(Math.min(version, Protocol.VERSION), welcome.protocolVersion());
                }
            }
        }
    }

    @Test
    void shouldTellAnOlderClientToUpgradeAtItsFirstFrame() throws Exception {
        int version = Protocol.MIN_VERSION - 1;
        try (EponaBroker broker = start();
                WireClient anonymous = new WireClient(broker.port()).hello(version, 7, false, "", 10_000);
                WireClient user = new WireClient(broker.port()).authenticate(version, "n,,n=alice,r=nonce")) {
            for (WireClient client : List.of(anonymous, user)) {
                WireClient.Frame frame = client.read(DisconnectDecoder.TEMPLATE_ID);
                DisconnectDecoder disconnect = new DisconnectDecoder()
                        .wrap(frame.buffer(), frame.body(), frame.blockLength(), frame.version());
                assertEquals(ErrorCode.UNSUPPORTED_VERSION.number(), disconnect.code());
                assertEquals(
                        "client is too old for this broker, upgrade the client library: protocolVersion=29 supported=30-"
                                + Protocol.VERSION,
                        disconnect.reason());
            }
        }
    }

    @Test
    void shouldBrowseASnapshotInPagesWithoutKeepingState() throws Exception {
        try (EponaBroker broker = start();
                WireClient client = connect(broker, false)) {
            openSession(client);
            for (int sequence = 1; sequence <= 5; sequence++) {
                client.send(1, sequence, true, "orders", "m" + sequence);
            }
            client.commit(1, 1, 5);
            client.openQueueConsumer(1, 1, "orders").credit(1, 1);
            long before = delivery(client).messageNumber() - 1;
            client.browse(1, 2, 0, 0, "orders");
            assertEquals("1 2 | last=5 after=2 complete=0", browsed(client, before));
            client.send(1, 2, false, "orders", "m6").browse(1, 0, before + 5, before + 2, "orders");
            assertEquals("| last=5 after=2 complete=0", browsed(client, before));
            client.browse(1, 10, before + 5, before + 2, "orders");
            assertEquals("3 4 5 | last=5 after=0 complete=1", browsed(client, before), "what came later is not shown");
            client.browse(1, 10, before + 5, before + 2, "orders");
            assertEquals("3 4 5 | last=5 after=0 complete=1", browsed(client, before), "a request may be repeated");
            client.browse(1, 10, 0, 0, "nothing-here");
            assertEquals("| last=6 after=0 complete=1", browsed(client, before));
        }
    }

    /**
     * The numbers of the browsed messages and the closing response, relative to a base. A transaction's numbers are
     * consecutive; a later send may have any greater number, and shows as 6.
     */
    private static String browsed(WireClient client, long before) throws IOException {
        StringBuilder text = new StringBuilder();
        while (true) {
            WireClient.Frame frame = client.read();
            if (frame.template() == BrowsedDecoder.TEMPLATE_ID) {
                BrowsedDecoder message =
                        new BrowsedDecoder().wrap(frame.buffer(), frame.body(), frame.blockLength(), frame.version());
                text.append(message.messageNumber() - before).append(' ');
            } else if (frame.template() == BrowseResponseDecoder.TEMPLATE_ID) {
                BrowseResponseDecoder response = new BrowseResponseDecoder()
                        .wrap(frame.buffer(), frame.body(), frame.blockLength(), frame.version());
                long after = response.afterMessage() == 0 ? 0 : response.afterMessage() - before;
                return text + "| last=" + Math.min(6, response.lastMessage() - before) + " after=" + after
                        + " complete=" + response.complete();
            }
        }
    }
}
