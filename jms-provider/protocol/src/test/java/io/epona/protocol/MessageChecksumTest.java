package io.epona.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MessageChecksumTest {
    @ParameterizedTest
    @CsvSource({"0, 0", "0, 5", "5, 0", "1, 1", "77, 4096", "1000, 1234567"})
    void shouldConcatenateTwoChecksumsToThatOfBothSequences(int firstLength, int secondLength) {
        byte[] bytes = new byte[firstLength + secondLength];
        new SplittableRandom(secondLength).nextBytes(bytes);

        int first = MessageChecksum.of(bytes, 0, firstLength);
        int second = MessageChecksum.of(bytes, firstLength, secondLength);

        assertEquals(
                MessageChecksum.of(bytes, 0, bytes.length), MessageChecksum.concatenate(first, second, secondLength));
    }
}
