package io.epona.stomp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.protocol.ErrorCode;
import io.epona.stomp.RawClient.Reply;
import jakarta.jms.JMSContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SubscriptionTest {
    private static final String INDIVIDUAL = "ack:client-individual";

    @RegisterExtension
    static final TestBroker BROKER = new TestBroker();

    private static String id(Reply message) {
        return "id:" + message.header("ack");
    }

    @ParameterizedTest
    @CsvSource({"client,c", "client-individual,a c"})
    void shouldRequeueWhatWasNotAcknowledged(String mode, String left) throws Exception {
        BROKER.fill("a", "b", "c");
        RawClient client = BROKER.connect().subscribe(BROKER.queue(), "ack:" + mode);
        client.message("a");
        Reply second = client.message("b");
        client.message("c");

        client.call("ACK", id(second)).call("DISCONNECT");

        assertEquals(List.of(left.split(" ")), BROKER.drain());
    }

    @Test
    void shouldRedeliverAfterALostConnection() throws Exception {
        BROKER.fill("a");
        RawClient client = BROKER.connect().subscribe(BROKER.queue(), INDIVIDUAL);
        client.message("a");

        client.close();

        assertTrue(BROKER.receive(BROKER.name()).getJMSRedelivered());
    }

    @Test
    void shouldDeliverEachMessageOnceWhenAnAutomaticConsumerLeavesAFullSocket() throws Exception {
        int count = 300;
        String padding = " ".repeat(64 * 1024);
        for (int i = 0; i < count; i++) {
            BROKER.fill(i + padding);
        }
        RawClient client = BROKER.connect().subscribe(BROKER.queue());
        List<String> bodies =
                new ArrayList<>(List.of(client.expect("MESSAGE").text().strip()));

        client.post("UNSUBSCRIBE", "id:0", "receipt:1");

        for (Reply reply = client.read(); reply.command().equals("MESSAGE"); reply = client.read()) {
            bodies.add(reply.text().strip());
        }
        BROKER.drain().forEach(body -> bodies.add(body.strip()));
        assertEquals(IntStream.range(0, count).mapToObj(String::valueOf).toList(), bodies);
    }

    @Test
    void shouldServeAllSubscriptionsOfASocketThatFillsUp() throws Exception {
        RawClient client = BROKER.connect().subscribe(BROKER.topic()).subscribe(BROKER.topic(), "id:1");
        JMSContext jms = BROKER.jms();
        for (int i = 0; i < 40; i++) {
            jms.createProducer().send(jms.createTopic(BROKER.name()), new byte[256 * 1024]);
        }

        Map<String, Integer> counts = new HashMap<>();
        for (int i = 0; i < 80; i++) {
            counts.merge(client.expect("MESSAGE").header("subscription"), 1, Integer::sum);
        }

        assertEquals(Map.of("0", 40, "1", 40), counts);
    }

    @ParameterizedTest
    @ValueSource(strings = {"prefetch-count:1", "activemq.prefetchSize:1", "consumer-window-size:0"})
    void shouldLeaveMessagesBeyondThePrefetchLimitToOthers(String header) throws Exception {
        BROKER.fill("a", "b", "c");
        RawClient client = BROKER.connect().subscribe(BROKER.queue(), INDIVIDUAL, header);

        client.post("ACK", id(client.message("a"))).message("b");

        assertEquals(List.of("c"), BROKER.drain());
    }

    @Test
    void shouldRedeliverAfterANackAndDeadLetterWithoutRequeue() throws Exception {
        BROKER.fill("a");
        RawClient client = BROKER.connect().subscribe(BROKER.queue(), INDIVIDUAL);

        Reply again = client.post("NACK", id(client.message("a"))).message("a");
        client.call("NACK", id(again), "requeue:false");

        assertEquals("true", again.header("redelivered"));
        assertEquals("2", again.header("JMSXDeliveryCount"));
        assertEquals("rejected", BROKER.receive("DLQ." + BROKER.name()).getStringProperty("JMS_Epona_DeadLetterCause"));
    }

    @Test
    void shouldIgnoreALateAcknowledgementButNotConfirmIt() throws Exception {
        BROKER.fill("a");
        RawClient client = BROKER.connect().subscribe(BROKER.queue(), INDIVIDUAL);
        String id = id(client.message("a"));

        client.call("UNSUBSCRIBE", "id:0")
                .post("ACK", id)
                .call("UNSUBSCRIBE", "id:0")
                .post("ACK", id, "receipt:late");

        assertEquals("late", client.expectError(ErrorCode.TAKEN_BY_OTHERS).header("receipt-id"));
        assertEquals(List.of("a"), BROKER.drain());
    }

    @ParameterizedTest
    @ValueSource(strings = {"1.0", "1.1"})
    void shouldAcknowledgeByMessageIdInOlderVersions(String version) throws Exception {
        RawClient client = BROKER.connect("accept-version:" + version)
                .subscribe(BROKER.topic(), "ack:client")
                .subscribe(BROKER.topic(), "ack:client", "id:1");
        BROKER.connect().send(BROKER.topic(), "a");
        Reply first = client.message("a");
        Reply second = client.message("a");

        client.call("ACK", "message-id:" + second.header("message-id"))
                .call("ACK", "message-id:" + first.header("message-id"));

        assertTrue(first.header("message-id").startsWith(version.equals("1.0") ? "ID:" : "ID\\c"));
        assertNull(first.header("ack"));
    }

    @Test
    void shouldServeAVersion10ClientThatNamesNoIds() throws Exception {
        RawClient client = BROKER.socket();
        assertEquals(
                "1.0",
                client.post("CONNECT", TestBroker.LOGIN).expect("CONNECTED").header("version"));
        client.call("SUBSCRIBE", "destination: " + BROKER.queue());
        BROKER.fill("a");
        client.message("a");

        client.call("UNSUBSCRIBE", "destination: " + BROKER.queue());

        BROKER.fill("b");
        assertEquals(List.of("b"), BROKER.drain());
    }

    @Test
    void shouldApplyASelectorAndNoLocal() throws Exception {
        RawClient client = BROKER.connect().subscribe(BROKER.topic(), "selector:region = 'eu'", "no-local:true");

        client.send(BROKER.topic(), "own", "region:eu");
        BROKER.connect().send(BROKER.topic(), "far", "region:us").send(BROKER.topic(), "near", "region:eu");

        client.message("near");
    }

    @ParameterizedTest
    @CsvSource({
        "client-id:artemis,durable-subscription-name:s,a:b",
        "client-id:classic,activemq.subscriptionName:s,a:b",
        "a:b,durable-subscription-name:shared,a:b",
        "a:b,durable:true,auto-delete:false",
        "a:b,durable:true,x-queue-name:named"
    })
    void shouldKeepADurableSubscriptionUntilItIsDeleted(String connect, String first, String second) throws Exception {
        RawClient publisher = BROKER.connect();
        BROKER.connect(connect)
                .subscribe(BROKER.topic(), first, second)
                .call("UNSUBSCRIBE", "id:0")
                .call("DISCONNECT");
        publisher.send(BROKER.topic(), "kept");
        RawClient client = BROKER.connect(connect).subscribe(BROKER.topic(), first, second);
        client.message("kept");

        client.call("UNSUBSCRIBE", "id:0", first, second);

        publisher.send(BROKER.topic(), "missed");
        client.subscribe(BROKER.topic(), first, second);
        publisher.send(BROKER.topic(), "new");
        client.message("new");
    }

    @Test
    void shouldNotReplaceTheDurableSubscriptionOfAnotherTopicWithTheSameId() throws Exception {
        BROKER.connect().subscribe(BROKER.topic(), "durable:true").call("DISCONNECT");
        BROKER.connect().send(BROKER.topic(), "kept").subscribe(BROKER.topic() + ".other", "durable:true");

        BROKER.connect().subscribe(BROKER.topic(), "durable:true").message("kept");
    }

    @Test
    void shouldDeleteADurableSubscriptionThatIsNotOpen() throws Exception {
        String name = "durable-subscription-name:" + BROKER.name();
        RawClient client = BROKER.connect().subscribe(BROKER.topic(), name).call("UNSUBSCRIBE", "id:0");

        client.call("UNSUBSCRIBE", name).post("UNSUBSCRIBE", name).expectError(ErrorCode.NO_SUCH_SUBSCRIPTION);
    }

    @Test
    void shouldShareASubscriptionByItsQueueName() throws Exception {
        String[] headers = {"x-queue-name:" + BROKER.name(), INDIVIDUAL, "prefetch-count:1"};
        RawClient first = BROKER.connect().subscribe(BROKER.topic(), headers);
        BROKER.connect().send(BROKER.topic(), "a").send(BROKER.topic(), "b");
        first.message("a");

        BROKER.connect().subscribe(BROKER.topic(), headers).message("b");
    }

    @Test
    void shouldCommitSendsAndAcknowledgementsTogether() throws Exception {
        BROKER.fill("a", "b", "c");
        String output = BROKER.name() + ".out";
        RawClient client = BROKER.connect()
                .post("BEGIN", "transaction:t")
                .send("/queue/" + output, "result", "transaction:t")
                .subscribe(BROKER.queue(), INDIVIDUAL, "prefetch-count:1");
        client.post("ACK", id(client.message("a")), "transaction:t");
        client.post("NACK", id(client.message("b")), "transaction:t");
        client.post("ACK", id(client.message("c")), "transaction:t");

        client.post("UNSUBSCRIBE", "id:0").call("COMMIT", "transaction:t").call("DISCONNECT");

        assertEquals("result", BROKER.receive(output).getBody(String.class));
        assertEquals(List.of("b"), BROKER.drain());
    }

    @Test
    void shouldApplyANackAtTheCommit() throws Exception {
        BROKER.fill("a");
        RawClient client = BROKER.connect().post("BEGIN", "transaction:t").subscribe(BROKER.queue(), INDIVIDUAL);

        client.call("NACK", id(client.message("a")), "transaction:t", "requeue:false")
                .call("COMMIT", "transaction:t");

        assertEquals("a", BROKER.receive("DLQ." + BROKER.name()).getBody(String.class));
    }

    @ParameterizedTest
    @CsvSource({"ACK,ABORT", "NACK,ABORT", "ACK,DISCONNECT"})
    void shouldRollBack(String settlement, String end) throws Exception {
        BROKER.fill("a");
        RawClient client = BROKER.connect().post("BEGIN", "transaction:t").subscribe(BROKER.queue(), INDIVIDUAL);
        client.post(settlement, id(client.message("a")), "transaction:t", "requeue:false")
                .send(BROKER.queue(), "b", "transaction:t");

        client.post(end, "transaction:t");
        if (end.equals("ABORT")) {
            client.message("a");
            client.post("DISCONNECT");
        }

        assertEquals("", client.readToEnd());
        assertEquals(List.of("a"), BROKER.drain());
    }

    @Test
    void shouldRedeliverInOrderWhatAnAbortedTransactionHasSettledEitherWay() throws Exception {
        BROKER.fill("a", "b", "c");
        RawClient client = BROKER.connect().post("BEGIN", "transaction:t").subscribe(BROKER.queue(), INDIVIDUAL);
        client.post("ACK", id(client.message("a")), "transaction:t");
        client.post("NACK", id(client.message("b")), "transaction:t");
        client.post("ACK", id(client.message("c")), "transaction:t");

        client.post("ABORT", "transaction:t");

        client.message("a");
        client.message("b");
        client.message("c");
    }

    @Test
    void shouldNotLetASubscriptionOvertakeTheFirstSend() throws Exception {
        String destination = "destination:" + BROKER.topic();

        RawClient client = BROKER.connect()
                .write(RawClient.frame("SEND", "before", destination)
                        + RawClient.frame("SUBSCRIBE", "", destination, "id:0")
                        + RawClient.frame("SEND", "after", destination));

        client.message("after");
    }

    @Test
    void shouldNotApplyALateAcknowledgementToAnotherSubscriptionWithThatMessageId() throws Exception {
        BROKER.fill("a", "b");
        RawClient client = BROKER.connect("accept-version:1.1").subscribe(BROKER.queue(), INDIVIDUAL);
        client.message("a");
        String second = client.message("b").header("message-id");
        client.call("UNSUBSCRIBE", "id:0").subscribe(BROKER.queue(), "ack:client", "id:1");
        client.message("a");
        client.message("b");

        client.post("ACK", "subscription:0", "message-id:" + second).call("DISCONNECT");

        assertEquals(List.of("a", "b"), BROKER.drain());
    }
}
