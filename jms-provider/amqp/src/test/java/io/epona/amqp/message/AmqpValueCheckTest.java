package io.epona.amqp.message;

import static io.epona.amqp.message.AmqpBytes.encode;
import static io.epona.amqp.message.AmqpBytes.hex;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.gateway.message.InvalidMessageException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AmqpValueCheckTest {
    private static void check(byte[] values) throws InvalidMessageException {
        AmqpValueCheck.check(ByteBuffer.wrap(values));
    }

    private static String problem(byte[] values) {
        return assertThrows(InvalidMessageException.class, () -> check(values))
                .getMessage()
                .split(":")[0];
    }

    private static byte[] nestedLists(int depth) {
        Object value = 1;
        for (int i = 0; i < depth; i++) {
            value = List.of(value);
        }
        return encode(value);
    }

    private static byte[] arrayOfNulls(int count) {
        return ByteBuffer.allocate(10)
                .put(hex("f0 00000005"))
                .putInt(count)
                .put(hex("40"))
                .array();
    }

    @ParameterizedTest
    @CsvSource({
        "71 0000, AMQP value is truncated",
        "b0 ffffffff, AMQP value is truncated",
        "b1 7fffffff 00, AMQP value is truncated",
        "d0 00000004 7fffffff, AMQP value is truncated",
        "c0 02 01 71 00000000, AMQP value is truncated",
        "c0 00, AMQP value is truncated",
        "e0 01 00, AMQP value is truncated",
        "f0 00000005 40000000 71, AMQP value is truncated",
        "f0 00000005 ffffffff a1, AMQP value is truncated",
        "00 40, AMQP value is truncated",
        "c0 03 01 40 40, AMQP value is shorter than its size",
        "c1 02 01 40, AMQP map has a key without a value",
        "f0 00000005 ffffffff 45, AMQP array has too many elements for its size",
        "f0 00000007 7fffffff 00 44 41, AMQP array has too many elements for its size",
        "01, unknown AMQP format code",
        "e0 02 00 ff, unknown AMQP format code",
    })
    void shouldRejectMalformedValues(String digits, String expected) {
        assertEquals(expected, problem(hex(digits)));
    }

    @Test
    void shouldLimitNesting() throws Exception {
        check(nestedLists(AmqpValueCheck.MAX_DEPTH));

        assertEquals("AMQP value is nested too deeply", problem(nestedLists(AmqpValueCheck.MAX_DEPTH + 1)));
        assertEquals("AMQP value is nested too deeply", problem(new byte[1_000_000]));
        assertEquals("AMQP value is nested too deeply", problem(hex("e0 cc 01" + "0040".repeat(101) + "40")));
    }

    @Test
    void shouldLimitTheZeroWidthElementsOfAllArraysTogether() throws Exception {
        int limit = AmqpValueCheck.SPARE_ZERO_WIDTH_ELEMENTS + arrayOfNulls(0).length;
        byte[] twice = ByteBuffer.allocate(20)
                .put(arrayOfNulls(limit))
                .put(arrayOfNulls(limit))
                .array();

        check(arrayOfNulls(limit));

        assertEquals("AMQP array has too many elements for its size", problem(arrayOfNulls(limit + 1)));
        assertEquals("AMQP array has too many elements for its size", problem(twice));
    }

    @Test
    void shouldCheckOnlyTheFirstValueAndLeaveTheBufferAlone() throws Exception {
        ByteBuffer buffer = ByteBuffer.allocate(20).slice(4, 16).order(ByteOrder.LITTLE_ENDIAN);
        buffer.put(hex("ff 00 5310 d0 00000005 00000001 40 ff")).flip().position(1);

        assertEquals(13, AmqpValueCheck.checkFirst(buffer));
        assertEquals(List.of(1, 15), List.of(buffer.position(), buffer.limit()));
    }
}
