package io.epona.gateway.message;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class Utf8CheckTest {
    /** Both ends of each range of bytes that UTF-8 tells apart. */
    private static final byte[] EDGES = HexFormat.of().parseHex("007f808f909fa0bfc0c1c2dfe0e1ecedeeeff0f1f3f4f5ff");

    private final CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
    private final CharBuffer chars = CharBuffer.allocate(200);

    private void assertAgreesWithTheJdk(byte[] bytes, int offset, int length) {
        ByteBuffer range = ByteBuffer.wrap(bytes).slice(offset, length);
        assertEquals(
                !decoder.reset().decode(range.duplicate(), chars.clear(), true).isError(),
                Utf8Check.isValid(range),
                () -> HexFormat.of().formatHex(bytes, offset, offset + length));
    }

    @Test
    void shouldAgreeWithTheJdkOnAllSequencesOfEdgeBytes() {
        int count = EDGES.length;
        byte[] bytes = new byte[4];
        for (int number = 0; number < count * count * count * count; number++) {
            for (int i = 0, rest = number; i < bytes.length; i++, rest /= count) {
                bytes[i] = EDGES[rest % count];
            }
            assertAgreesWithTheJdk(bytes, 0, bytes.length);
        }
    }

    @Test
    void shouldFindAnErrorAtAnyPlaceOfALongText() {
        String asciiBlock = "41".repeat(32);
        for (String hex : new String[] {"f09f908e", "f09f90", "80", "eda080", "c3" + asciiBlock + "a9"}) {
            byte[] part = HexFormat.of().parseHex(hex);
            for (int at = 0; at + part.length <= 110; at++) {
                byte[] bytes = new byte[110];
                Arrays.fill(bytes, (byte) 'x');
                System.arraycopy(part, 0, bytes, at, part.length);
                assertAgreesWithTheJdk(bytes, 0, bytes.length);
                assertAgreesWithTheJdk(bytes, 3, 96);
            }
        }
    }
}
