package io.epona.broker.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.SingleThreadedCore;
import io.epona.broker.destination.flow.SendMode;
import io.epona.broker.settings.DestinationSettings;
import io.epona.buffer.NioBuffer;
import io.epona.journal.Journal;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.wire.DeliveryDecoder;
import io.epona.protocol.wire.MessageEncoder;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.SendConfirmedDecoder;
import io.epona.protocol.wire.SendEncoder;
import io.epona.protocol.wire.SendRejectedDecoder;
import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelMessage;
import io.epona.testing.driver.ModelMessageProperties;
import io.epona.testing.driver.SeededTestMessageBody;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How a batch is cut into runs. Each admission asks the journal for room once, so those calls count the runs. */
class BatchAdmissionTest {
    private static final ModelDestinationName ORDERS = ModelDestinationName.queue("orders");
    private static final ModelDestinationName INVOICES = ModelDestinationName.queue("invoices");
    private static final int BATCH_SIZE = 40;

    private final Map<Long, Integer> rejections = new TreeMap<>();
    private SingleThreadedCore core;
    private SingleThreadedCore.Socket producer;
    private long room = Long.MAX_VALUE;
    private int admissionCount;
    private long confirmedSequence;

    enum Content {
        PLAIN,
        GROUPS,
        DUPLICATE_IDS,
        NON_PERSISTENT;

        byte[] message(int index) {
            ModelMessageProperties properties = new ModelMessageProperties(
                    this == GROUPS ? "g" + index % 3 : null, "k", "red", this == DUPLICATE_IDS ? "d" + index : null);
            return encode("m" + index, ORDERS, this != NON_PERSISTENT, properties, 100);
        }
    }

    @BeforeEach
    void connect() throws Exception {
        core = new SingleThreadedCore(DestinationSettings.DEFAULT, this::counting);
        producer = core.connect("");
    }

    @ParameterizedTest
    @CsvSource({
        "PLAIN, CONFIRMED",
        "PLAIN, TRANSACTED",
        "GROUPS, CONFIRMED",
        "GROUPS, TRANSACTED",
        "DUPLICATE_IDS, CONFIRMED",
        "DUPLICATE_IDS, TRANSACTED",
        "NON_PERSISTENT, CONFIRMED",
        "NON_PERSISTENT, UNCONFIRMED"
    })
    void shouldAdmitTheFirstBatchOfASessionOnce(Content content, SendMode mode) throws IOException {
        send(mode, IntStream.range(0, BATCH_SIZE).mapToObj(content::message).toList());

        assertEquals(1, admissionCount);
        assertEquals(Map.of(), rejections);
        assertEquals(
                mode == SendMode.TRANSACTED ? 0 : BATCH_SIZE, stored(ORDERS).size());
    }

    @Test
    void shouldAdmitEachRunOfADestinationOnce() throws IOException {
        send(List.of(to(ORDERS, "a"), to(ORDERS, "b"), to(INVOICES, "c"), to(INVOICES, "d"), to(ORDERS, "e")));

        assertEquals(3, admissionCount);
        assertEquals(5, confirmedSequence);
        assertEquals(List.of("a", "b", "e"), stored(ORDERS));
        assertEquals(List.of("c", "d"), stored(INVOICES));
    }

    @Test
    void shouldDropDuplicatesWithinARun() throws IOException {
        send(List.of(withId("a", "x"), to(ORDERS, "b"), withId("c", "x"), withId("d", "y"), withId("e", "y")));

        assertEquals(1, admissionCount);
        assertEquals(5, confirmedSequence);
        assertEquals(List.of("a", "b", "d"), stored(ORDERS));
    }

    @Test
    void shouldRejectOnlyTheMessageThatFailsACheck() throws IOException {
        byte[] omitted = to(ORDERS, "c");
        new MessageEncoder()
                .wrap(WireMessages.wrap(omitted), Protocol.HEADER_LENGTH)
                .flags()
                .omitted(true);

        send(List.of(to(ORDERS, "a"), to(ORDERS, "b"), omitted, to(ORDERS, "d"), to(ORDERS, "e")));

        assertEquals(Map.of(3L, ErrorCode.MESSAGE_TOO_LONG.number()), rejections);
        assertEquals(2, admissionCount);
        assertEquals(List.of("a", "b", "d", "e"), stored(ORDERS));
    }

    @Test
    void shouldDecideOneByOneIfARunDoesNotFit() throws IOException {
        room = 1_000;
        byte[] tooLong = encode("c", ORDERS, true, ModelMessageProperties.NONE, 1_000);

        send(List.of(to(ORDERS, "a"), to(ORDERS, "b"), tooLong, to(ORDERS, "d")));

        assertEquals(Map.of(3L, ErrorCode.RESOURCES_EXHAUSTED.number()), rejections);
        assertEquals(1 + 4, admissionCount);
        assertEquals(List.of("a", "b", "d"), stored(ORDERS));
    }

    @Test
    void shouldAdmitRunsAgainAfterABatchThatDidNotFit() throws IOException {
        room = 500;
        send(List.of(to(ORDERS, "a"), to(ORDERS, "b"), to(ORDERS, "c")));
        assertEquals(1 + 3, admissionCount);
        room = Long.MAX_VALUE;

        send(List.of(to(ORDERS, "d"), to(ORDERS, "e"), to(ORDERS, "f")));

        assertEquals(1, admissionCount);
        assertEquals(6, confirmedSequence);
    }

    @Test
    void shouldStoreTheMessagesBeforeATruncatedOne() throws IOException {
        byte[] whole = to(ORDERS, "c");

        send(List.of(to(ORDERS, "a"), to(ORDERS, "b"), Arrays.copyOf(whole, whole.length - 1), to(ORDERS, "d")));

        assertTrue(producer.isClosed());
        assertEquals(List.of("a", "b"), stored(ORDERS));
    }

    private Journal counting(Journal journal) {
        InvocationHandler handler = (_, method, arguments) -> {
            if (!method.getName().equals("hasRoomFor")) {
                return method.invoke(journal, arguments);
            }
            admissionCount++;
            return (long) arguments[0] <= room;
        };
        return (Journal)
                Proxy.newProxyInstance(Journal.class.getClassLoader(), new Class<?>[] {Journal.class}, handler);
    }

    private static byte[] to(ModelDestinationName queue, String name) {
        return encode(name, queue, true, ModelMessageProperties.NONE, 10);
    }

    private static byte[] withId(String name, String duplicateId) {
        return encode(name, ORDERS, true, new ModelMessageProperties(null, null, "", duplicateId), 10);
    }

    private static byte[] encode(
            String name,
            ModelDestinationName queue,
            boolean isPersistent,
            ModelMessageProperties properties,
            int bodyLength) {
        SeededTestMessageBody body = new SeededTestMessageBody(1, bodyLength);
        return WireMessages.encode(new ModelMessage(name, queue, isPersistent, 4, 0, 0, properties, body));
    }

    private void send(List<byte[]> messages) {
        send(SendMode.CONFIRMED, messages);
    }

    private void send(SendMode mode, List<byte[]> messages) {
        NioBuffer batch = WireMessages.wrap(WireBatches.of(messages, mode == SendMode.TRANSACTED));
        new SendEncoder()
                .wrap(batch, Protocol.HEADER_LENGTH)
                .sequence(mode == SendMode.CONFIRMED ? confirmedSequence + 1 : 0);
        admissionCount = 0;
        producer.send(batch);
        MessageHeaderDecoder header = new MessageHeaderDecoder();
        for (NioBuffer frame : producer.take()) {
            int template = header.wrap(frame, 0).templateId();
            if (template == SendConfirmedDecoder.TEMPLATE_ID) {
                confirmedSequence = new SendConfirmedDecoder()
                        .wrapAndApplyHeader(frame, 0, header)
                        .sequence();
            } else if (template == SendRejectedDecoder.TEMPLATE_ID) {
                SendRejectedDecoder rejected = new SendRejectedDecoder().wrapAndApplyHeader(frame, 0, header);
                rejections.put(rejected.sequence(), rejected.code());
            }
        }
    }

    /** The names of a queue's messages. */
    private List<String> stored(ModelDestinationName queue) throws IOException {
        SingleThreadedCore.Socket consumer = core.connect("");
        consumer.client().openQueueConsumer(1, 1, queue.name()).credit(1, 2 * BATCH_SIZE);
        List<String> names = new ArrayList<>();
        MessageHeaderDecoder header = new MessageHeaderDecoder();
        for (NioBuffer frame : consumer.take()) {
            if (header.wrap(frame, 0).templateId() == DeliveryDecoder.TEMPLATE_ID) {
                DeliveryDecoder delivery = new DeliveryDecoder().wrapAndApplyHeader(frame, 0, header);
                NioBuffer message = new NioBuffer();
                delivery.wrapMessage(message);
                String id = EncodedMessage.of(message, 0, message.capacity()).text(MessagePart.MESSAGE_ID);
                names.add(id.substring("ID:".length()));
            }
        }
        return names;
    }
}
