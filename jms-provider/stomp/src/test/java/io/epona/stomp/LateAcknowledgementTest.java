package io.epona.stomp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.protocol.ErrorCode;
import io.epona.stomp.RawClient.Reply;
import io.epona.stomp.frame.StompVersion;
import jakarta.jms.JMSContext;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A worker's library reconnects while a job runs, and then acknowledges it with the old id. */
class LateAcknowledgementTest {
    private static final String INDIVIDUAL = "ack:client-individual";

    @RegisterExtension
    static final TestBroker BROKER = new TestBroker();

    private static String idOf(Reply message) {
        return message.header("ack") == null ? messageIdOf(message) : "id:" + message.header("ack");
    }

    private static String messageIdOf(Reply message) {
        return "message-id:" + message.header("message-id");
    }

    private static RawClient worker(String version, String ack) throws IOException {
        return BROKER.connect("accept-version:" + version).subscribe(BROKER.queue(), ack);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1.0", "1.1", "1.2"})
    void shouldNotSettleAnotherMessageThatHasNoMessageId(String version) throws Exception {
        JMSContext jms = BROKER.jms();
        jms.createProducer().setDisableMessageID(true).send(jms.createQueue(BROKER.name()), "slow");
        RawClient first = worker(version, INDIVIDUAL);
        String late = idOf(first.message("slow"));
        first.call("DISCONNECT");
        assertEquals(List.of("slow"), BROKER.drain());
        jms.createProducer().setDisableMessageID(true).send(jms.createQueue(BROKER.name()), "untouched");
        RawClient second = worker(version, INDIVIDUAL);
        second.message("untouched");

        second.post("ACK", late).post("NACK", late, "requeue:false").call("DISCONNECT");

        assertEquals(List.of("untouched"), BROKER.drain());
    }

    @ParameterizedTest
    @CsvSource({"1.0,false", "1.1,false", "1.2,false", "1.0,true", "1.1,true", "1.2,true"})
    void shouldNotCoverMessagesThatPrecedeTheRedelivery(String version, boolean isOrderly) throws Exception {
        JMSContext jms = BROKER.jms();
        jakarta.jms.Queue queue = jms.createQueue(BROKER.name());
        BROKER.fill("slow");
        RawClient first = worker(version, "ack:client");
        String late = messageIdOf(first.message("slow"));
        RawClient second = worker(version, "ack:client");
        if (isOrderly) {
            first.call("UNSUBSCRIBE", "id:0");
        } else {
            first.close();
        }
        second.message("slow");
        second.call("UNSUBSCRIBE", "id:0");
        jms.createProducer().setPriority(9).send(queue, "untouched");
        second.subscribe(BROKER.queue(), "ack:client").message("untouched");
        second.message("slow");

        second.post("ACK", late).call("DISCONNECT");

        assertEquals("untouched", BROKER.drain().getFirst());
    }

    @ParameterizedTest
    @ValueSource(strings = {"1.0", "1.1", "1.2"})
    void shouldSettleTheRedeliveryOfTheSameMessageByItsMessageId(String version) throws Exception {
        BROKER.fill("earlier", "slow");
        RawClient first = worker(version, INDIVIDUAL);
        first.message("earlier");
        String late = messageIdOf(first.message("slow"));
        first.call("DISCONNECT");
        RawClient second = worker(version, INDIVIDUAL);
        second.message("earlier");
        second.message("slow");

        second.call("ACK", late).call("DISCONNECT");

        assertEquals(List.of("earlier"), BROKER.drain());
    }

    @Test
    void shouldNotAcceptTheIdOfAnEarlierIncarnationOfTheBroker() throws Exception {
        String late = null;
        for (int incarnation = 0; incarnation < 2; incarnation++) {
            try (EponaBroker broker = EponaBroker.builder()
                            .inMemory()
                            .port(0)
                            .stompPort(0)
                            .start();
                    RawClient client = new RawClient(broker.stompPort())) {
                client.connect().send("/queue/q", "job").subscribe("/queue/q", INDIVIDUAL);
                String id = idOf(client.message("job"));
                if (late != null) {
                    client.post("ACK", late, "receipt:late").expectError(ErrorCode.TAKEN_BY_OTHERS);
                }
                late = id;
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"message-id,client,c", "id,client,c", "message-id,client-individual,a c"})
    void shouldAcknowledgeByMessageIdInVersion12(String header, String mode, String left) throws Exception {
        BROKER.fill("a", "b", "c");
        RawClient client = worker("1.2", "ack:" + mode);
        client.message("a");
        Reply second = client.message("b");
        client.message("c");

        client.call("ACK", header + ":" + second.header("message-id")).call("DISCONNECT");

        assertEquals(List.of(left.split(" ")), BROKER.drain());
    }

    @Test
    void shouldTellTheCopiesOfAMessageApartByTheirSubscription() throws Exception {
        RawClient client =
                BROKER.connect().subscribe(BROKER.topic(), INDIVIDUAL).subscribe(BROKER.topic(), INDIVIDUAL, "id:1");
        BROKER.connect().send(BROKER.topic(), "a");
        Reply first = client.message("a");
        Reply second = client.message("a");

        client.call("ACK", messageIdOf(second), "subscription:" + second.header("subscription"));

        client.call("ACK", idOf(first)).post("ACK", idOf(second), "receipt:again");
        client.expectError(ErrorCode.TAKEN_BY_OTHERS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ID:AMQP_ULONG:1", "ID:AMQP_NO_PREFIX:order-7", "ID:1-1"})
    void shouldNotUseAMessageIdThatAnotherMessageMayHave(String messageId) {
        String ackId = new AckIds(StompVersion.V1_1, 0xA).register(null, messageId, false);

        assertEquals(messageId + "#a-1", ackId);
    }

    @Test
    void shouldRejectAnAmbiguousMessageIdInVersion12() throws Exception {
        Reply error = BROKER.connect()
                .post("ACK", "message-id:ID\\cAMQP_ULONG\\c1")
                .expectError(ErrorCode.PROTOCOL_VIOLATION);

        assertTrue(error.text().contains("the ack header"), error.text());
    }
}
