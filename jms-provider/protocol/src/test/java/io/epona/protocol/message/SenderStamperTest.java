package io.epona.protocol.message;

import static io.epona.protocol.message.SenderProperties.STAMP;
import static io.epona.protocol.message.SenderProperties.USER_ID;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.Protocol;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.message.SenderStamper.Claim;
import io.epona.protocol.text.Utf8;
import java.util.Collections;
import org.junit.jupiter.api.Test;

class SenderStamperTest {
    private static final byte[] ENVELOPE = {1, 2, 3};

    /** @param properties names and values in turn */
    private static EncodedMessage message(Object... properties) {
        NioBuffer buffer = NioBuffer.growable(64);
        MessageWriter writer = new MessageWriter()
                .begin(buffer, 0, MessageWriter.NO_LIMIT)
                .putText(MessagePart.DESTINATION, "orders")
                .beginValues(MessagePart.PROPERTIES, properties.length / 2);
        for (int i = 0; i < properties.length; i += 2) {
            writer.putValue(Utf8.encode((String) properties[i]), properties[i + 1]);
        }
        writer.putEnvelope(ENVELOPE, 0, ENVELOPE.length).endValues().putText(MessagePart.BODY, "text");
        return EncodedMessage.of(buffer, 0, writer.finish());
    }

    private static Claim claim(Object... properties) {
        return SenderStamper.read(message(properties));
    }

    private static void assertStamped(EncodedMessage expected, EncodedMessage message, String user) {
        NioBuffer copy = SenderStamper.stamp(message, SenderStamper.read(message), user);
        assertArrayEquals(
                FieldReader.copy(expected.buffer(), 0, expected.end()), FieldReader.copy(copy, 0, copy.capacity()));
    }

    @Test
    void shouldFindNoClaimInANullOrAnotherName() {
        assertEquals(new Claim(false, null, false, 1), claim(USER_ID, null, "JMSXUserID2", "root", STAMP, "root"));
    }

    @Test
    void shouldFindNoNameUnlessAllClaimsAreTheSameText() {
        Claim unnamed = new Claim(true, null, false, 0);

        assertEquals(new Claim(true, "alice", false, 0), claim(USER_ID, "alice", USER_ID, "alice"));
        assertEquals(unnamed, claim(USER_ID, "alice", USER_ID, "root"));
        assertEquals(unnamed, claim(USER_ID, "root", USER_ID, "alice", USER_ID, "alice", STAMP, "alice"));
        assertEquals(unnamed, claim(USER_ID, "alice", "\u00a0JMSXUserID\n", "root"));
        assertEquals(unnamed, claim(USER_ID, Utf8.encode("alice")));
        assertEquals(unnamed, claim(USER_ID, 7, USER_ID, "alice"));
    }

    @Test
    void shouldTakeAClaimForInheritedOnlyWithItsOwnStamp() {
        assertEquals(new Claim(true, "alice", true, 0), claim(USER_ID, "alice", STAMP, "alice"));
        assertEquals(new Claim(true, "root", false, 0), claim(USER_ID, "root", STAMP, "alice"));
    }

    @Test
    void shouldReplaceEveryClaimAndKeepTheRest() {
        EncodedMessage sent = message(USER_ID, "root", "id", 1, USER_ID, 7, STAMP, "root", "JMSXUserID ", "root");

        assertStamped(message(USER_ID, "bob", STAMP, "bob", "id", 1), sent, "bob");
        assertStamped(message("id", 1), sent, null);
    }

    @Test
    void shouldRejectPropertiesThatLeaveNoRoomForTheStamp() {
        int limit = Protocol.MAX_GROUP_COUNT - 2;

        assertEquals(limit, claim(Collections.nCopies(2 * limit, "p").toArray()).otherCount());
        assertThrows(
                MalformedMessageException.class,
                () -> claim(Collections.nCopies(2 * (limit + 1), "p").toArray()));
    }
}
