package io.epona.protocol.message;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.text.Utf8;
import java.util.Arrays;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FieldReaderTest {
    private static final int OFFSET = 3;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNoticeADifferenceInAnyByteOfAnyLength(boolean isDirect) {
        for (int length = 0; length <= 3 * Long.BYTES + 1; length++) {
            byte[] content = Utf8.encode("abcdefghijklmnopqrstuvwxyz".substring(0, length));
            int capacity = OFFSET + length;
            NioBuffer buffer = isDirect ? NioBuffer.allocateDirect(capacity) : NioBuffer.allocate(capacity);
            buffer.putBytes(OFFSET, content);

            assertTrue(FieldReader.hasContent(buffer, OFFSET, length, content));
            assertFalse(FieldReader.hasContent(buffer, OFFSET, length, Arrays.copyOf(content, length + 1)));
            for (int i = 0; i < length; i++) {
                byte[] other = content.clone();
                other[i]++;
                assertFalse(FieldReader.hasContent(buffer, OFFSET, length, other), "length=" + length + " index=" + i);
            }
        }
    }
}
