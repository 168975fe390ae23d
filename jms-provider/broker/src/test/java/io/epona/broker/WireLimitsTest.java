package io.epona.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.BranchEnd;
import io.epona.protocol.wire.BranchResponseDecoder;
import io.epona.protocol.wire.BranchStart;
import io.epona.protocol.wire.BranchVerb;
import io.epona.protocol.wire.BranchesListedDecoder;
import io.epona.protocol.wire.BrowsedDecoder;
import io.epona.protocol.wire.CompleteBranchEncoder;
import io.epona.protocol.wire.ConsumerOpenedDecoder;
import io.epona.protocol.wire.CreateScheduleEncoder;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.DestinationsListedDecoder;
import io.epona.protocol.wire.EndBranchEncoder;
import io.epona.protocol.wire.ListBranchesEncoder;
import io.epona.protocol.wire.ListDestinationsEncoder;
import io.epona.protocol.wire.MessageEncoder;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import io.epona.protocol.wire.ResponseDecoder;
import io.epona.protocol.wire.SetPropertiesEncoder;
import io.epona.protocol.wire.StartBranchEncoder;
import io.epona.protocol.wire.ValueKind;
import io.epona.protocol.wire.ValuesEncoder;
import io.epona.testing.Extended;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import javax.transaction.xa.XAException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Values at the limits of their fields that Epona's own client would not send, or that would take it long to reach. */
@Extended
class WireLimitsTest {
    /** Fits a length prefix, but no encoder accepts it. */
    private static final int UNENCODABLE = Protocol.MAX_TEXT_LENGTH + 1;

    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private SingleThreadedCore broker;
    private SingleThreadedCore.Socket socket;

    @BeforeEach
    void start() throws Exception {
        broker = new SingleThreadedCore();
        socket = broker.connect("c".repeat(Protocol.MAX_NAME_LENGTH));
    }

    private static NioBuffer last(List<NioBuffer> frames) {
        return frames.getLast();
    }

    private ResponseDecoder response() {
        return new ResponseDecoder().wrapAndApplyHeader(last(socket.take()), 0, new MessageHeaderDecoder());
    }

    /** Writes a {@code shortText} without the encoder's check, and returns its end. */
    private static int putText(NioBuffer frame, int offset, String start, int length, int filler) {
        frame.putShort(offset, (short) length);
        frame.setMemory(offset + Short.BYTES, length, (byte) filler);
        frame.putStringWithoutLengthAscii(offset + Short.BYTES, start);
        return offset + Short.BYTES + length;
    }

    private int setProperty(String key, int length, int filler) {
        return setProperty("q", key, length, filler);
    }

    private int setProperty(String queue, String key, int length, int filler) {
        NioBuffer frame = NioBuffer.allocate(length + 128);
        SetPropertiesEncoder set =
                new SetPropertiesEncoder().wrapAndApplyHeader(frame, 0, header).unchangedSinceMs(0);
        set.kind(DestinationKind.QUEUE).create((short) 1).changesCount(1).next().key(key);
        set.limit(putText(frame, set.limit(), "", length, filler));
        set.name(queue);
        socket.send(frame);
        return response().code();
    }

    private int createSchedule(String name, int valueLength, int valueFiller, int cronLength) {
        NioBuffer frame = NioBuffer.allocate(valueLength + cronLength + 128);
        CreateScheduleEncoder create = new CreateScheduleEncoder().wrapAndApplyHeader(frame, 0, header);
        create.kind(DestinationKind.QUEUE).propertiesCount(1).next().key("k");
        create.limit(putText(frame, create.limit(), "", valueLength, valueFiller));
        create.name(name);
        String cron = "0" + ",0".repeat((cronLength - 9) / 2) + " * * * *";
        create.limit(putText(frame, create.limit(), cron, cronLength, ' '));
        create.zone("UTC").destination("q");
        socket.send(frame);
        return response().code();
    }

    @Test
    void shouldStoreOnlyAPropertyValueThatCanBeEncoded() {
        assertEquals(0, setProperty("indexedProperties", Protocol.MAX_TEXT_LENGTH, 'a'));
        assertEquals(ErrorCode.INVALID_PROPERTY.number(), setProperty("indexedProperties", UNENCODABLE, 'a'));
    }

    @Test
    void shouldEndAPageOfDestinationsLongBeforeTheFrameLimit() {
        for (int i = 0; i < 20; i++) {
            setProperty("q" + i, "indexedProperties", Protocol.MAX_TEXT_LENGTH, 'a');
        }
        NioBuffer frame = NioBuffer.allocate(64);
        new ListDestinationsEncoder().wrapAndApplyHeader(frame, 0, header).maxRows(1_000);

        socket.send(frame);

        DestinationsListedDecoder page =
                new DestinationsListedDecoder().wrapAndApplyHeader(last(socket.take()), 0, new MessageHeaderDecoder());
        assertEquals(0, page.complete());
        assertEquals(16, page.rows().count());
    }

    @Test
    void shouldStoreOnlyAScheduleThatCanBeEncoded() {
        int malformed = 0xFF;
        int third = Protocol.MAX_TEXT_LENGTH / 3;

        assertEquals(0, createSchedule("longest", third, malformed, Protocol.MAX_TEXT_LENGTH));
        assertEquals(ErrorCode.MESSAGE_TOO_LONG.number(), createSchedule("value", third + 1, malformed, 9));
        assertEquals(ErrorCode.ILLEGAL_STATE.number(), createSchedule("cron", 0, 0, UNENCODABLE));
    }

    @Test
    void shouldTruncateAReasonBetweenCodePoints() throws IOException {
        for (String padding : List.of("", "a", "aa")) {
            socket.client().browse(1, 1, 0, 0, Protocol.TEMPORARY_PREFIX + padding + "\u20ac".repeat(20_000));

            String reason = response().text();

            assertEquals('\u20ac', reason.charAt(reason.length() - 1), reason);
        }
    }

    @Test
    void shouldLimitTheNameOfASharedSubscription() throws IOException {
        socket.client().openSharedConsumer(1, 1, "t", "s".repeat(Protocol.MAX_NAME_LENGTH), false);
        assertEquals(
                ConsumerOpenedDecoder.TEMPLATE_ID,
                new MessageHeaderDecoder().wrap(last(socket.take()), 0).templateId());

        socket.client().openSharedConsumer(1, 2, "t", "s".repeat(Protocol.MAX_NAME_LENGTH + 1), false);
        assertEquals(ErrorCode.INVALID_DESTINATION.number(), response().code());
    }

    @Test
    void shouldDeadLetterAMessageWithAPropertyNameThatCannotBeEncoded() throws IOException {
        assertEquals(0, setProperty("maxDeliveries", 1, '1'));
        NioBuffer properties = NioBuffer.allocate(UNENCODABLE + 128);
        ValuesEncoder values = new ValuesEncoder().wrapAndApplyHeader(properties, 0, header);
        values.entriesCount(1).next().kind(ValueKind.INT);
        int length = putText(properties, values.limit(), "", UNENCODABLE, 'a') + Integer.BYTES;
        NioBuffer content = NioBuffer.allocate(length + 128);
        MessageEncoder message = new MessageEncoder().wrapAndApplyHeader(content, 0, header);
        message.priority((short) 4).destinationKind(DestinationKind.QUEUE).destination("q");
        message.messageId("").correlationId("").jmsType("").replyTo("");
        message.putProperties(properties, 0, length).putBody(new byte[0], 0, 0);
        socket.client().send(1, 1, false, Arrays.copyOf(content.byteArray(), message.limit()));
        socket.client().openQueueConsumer(1, 1, "q").credit(1, 1);
        socket.take();

        socket.client().recover(9, 1, 1, 1);
        socket.take();

        socket.client().browse(1, 1, 0, 0, "DLQ.q");
        assertEquals(
                BrowsedDecoder.TEMPLATE_ID,
                new MessageHeaderDecoder().wrap(socket.take().getFirst(), 0).templateId());
    }

    private void start(SingleThreadedCore.Socket client, int session, BranchStart kind, int formatId) {
        NioBuffer frame = NioBuffer.allocate(64);
        new StartBranchEncoder()
                .wrapAndApplyHeader(frame, 0, header)
                .backupGeneration(0)
                .session(session)
                .start(kind)
                .formatId(formatId)
                .globalId("g");
        client.send(frame);
    }

    private void end(SingleThreadedCore.Socket client, int session, int formatId) {
        NioBuffer frame = NioBuffer.allocate(64);
        EndBranchEncoder end =
                new EndBranchEncoder().wrapAndApplyHeader(frame, 0, header).uncounted((short) 0);
        end.session(session).end(BranchEnd.SUCCESS).formatId(formatId).rangesCount(0);
        end.globalId("g");
        client.send(frame);
    }

    private int prepare(int formatId) {
        NioBuffer frame = NioBuffer.allocate(64);
        new CompleteBranchEncoder()
                .wrapAndApplyHeader(frame, 0, header)
                .uncounted((short) 0)
                .sendsOnly((short) 0)
                .session(1)
                .verb(BranchVerb.PREPARE)
                .shards(0)
                .formatId(formatId)
                .globalId("g");
        socket.send(frame);
        return new BranchResponseDecoder()
                .wrapAndApplyHeader(last(socket.take()), 0, new MessageHeaderDecoder())
                .code();
    }

    @Test
    void shouldListAsManyBranchesAsAFrameHolds() {
        for (int formatId = 0; formatId <= Protocol.MAX_GROUP_COUNT; formatId++) {
            start(socket, 1, BranchStart.BEGIN, formatId);
            end(socket, 1, formatId);
        }
        NioBuffer frame = NioBuffer.allocate(64);
        new ListBranchesEncoder()
                .wrapAndApplyHeader(frame, 0, header)
                .session(1)
                .all((short) 1);

        socket.send(frame);

        BranchesListedDecoder listed =
                new BranchesListedDecoder().wrapAndApplyHeader(last(socket.take()), 0, new MessageHeaderDecoder());
        assertEquals(Protocol.MAX_GROUP_COUNT, listed.branches().count());
    }

    @Test
    void shouldRollBackABranchWithMoreSessionsThanItsRecordCanName() throws IOException {
        for (int formatId = 1; formatId <= 2; formatId++) {
            start(socket, 1, BranchStart.BEGIN, formatId);
            end(socket, 1, formatId);
        }
        SingleThreadedCore.Socket client = null;
        for (int i = 0; i < Protocol.MAX_GROUP_COUNT; i++) {
            int session = 2 + i % 9_000;
            client = session == 2 ? broker.connect("") : client;
            client.client().openSession(session, 1_000L + i);
            // Counting the session that started them, the first branch gets one session too many and the second the
            // maximum.
            for (int formatId = 1; formatId <= (i == 0 ? 1 : 2); formatId++) {
                start(client, session, BranchStart.JOIN, formatId);
                end(client, session, formatId);
            }
        }

        assertEquals(XAException.XA_RBOTHER, prepare(1));
        assertFalse(prepare(2) >= XAException.XA_RBBASE);
    }
}
