package io.epona.broker.message.selector;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.message.MessageGroupKey;
import io.epona.buffer.NioBuffer;
import io.epona.protocol.GroupHash;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.message.MessageWriter;
import io.epona.protocol.text.Utf8;
import java.util.List;
import org.junit.jupiter.api.Test;

final class MessageGroupReaderTest {
    private static final String ID = "JMSXGroupID";
    private static final String SEQUENCE = "JMSXGroupSeq";
    private static final long OPEN = MessageGroupKey.of(GroupHash.of("a"), false);
    private static final long CLOSING = MessageGroupKey.of(GroupHash.of("a"), true);

    @Test
    void shouldCloseAGroupOnlyWithMinusOneOfATypeThatConvertsToInt() {
        for (Object last : List.of(-1, (short) -1, (byte) -1)) {
            assertEquals(CLOSING, groupOf(ID, "a", SEQUENCE, last));
            assertEquals(CLOSING, groupOf(SEQUENCE, last, "other", 1, ID, "a"));
        }
        for (Object other : List.of(0, -2, -1L, "-1")) {
            assertEquals(OPEN, groupOf(ID, "a", SEQUENCE, other));
        }
    }

    @Test
    void shouldFindNoGroupUnlessTheIdIsText() {
        assertEquals(MessageGroupKey.NONE, groupOf(SEQUENCE, -1));
        assertEquals(MessageGroupKey.NONE, groupOf(ID, ""));
        assertEquals(MessageGroupKey.NONE, groupOf(ID, new byte[] {'a'}));
    }

    @Test
    void shouldUseTheFirstPropertyOfAName() {
        assertEquals(OPEN, groupOf(ID, "a", ID, "b"));
        assertEquals(OPEN, groupOf(SEQUENCE, 1, SEQUENCE, -1, ID, "a"));
    }

    private static long groupOf(Object... namesAndValues) {
        NioBuffer buffer = NioBuffer.growable(256);
        MessageWriter out = new MessageWriter().begin(buffer, 0, MessageWriter.NO_LIMIT);
        out.grouped(true).beginValues(MessagePart.PROPERTIES, namesAndValues.length / 2);
        for (int i = 0; i < namesAndValues.length; i += 2) {
            out.putValue(Utf8.encode((String) namesAndValues[i]), namesAndValues[i + 1]);
        }
        int length = out.endValues().finish();
        return new MessageGroupReader().groupOf(EncodedMessage.of(buffer, 0, length));
    }
}
