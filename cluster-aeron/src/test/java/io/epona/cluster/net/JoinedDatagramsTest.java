package io.epona.cluster.net;

import static io.aeron.protocol.HeaderFlyweight.HDR_TYPE_DATA;
import static io.aeron.protocol.HeaderFlyweight.HDR_TYPE_PAD;
import static io.aeron.protocol.HeaderFlyweight.HDR_TYPE_SETUP;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.aeron.protocol.HeaderFlyweight;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JoinedDatagramsTest {
    private final ByteBuffer joined = ByteBuffer.allocate(8_192);

    @Test
    void shouldSplitPlainDatagramsIntoTheirFrames() {
        joined.put(frame(HDR_TYPE_DATA, 1_408, 1_408))
                .put(frame(HDR_TYPE_DATA, 33, 64))
                .put(frame(HDR_TYPE_PAD, 4_096, 32))
                .put(frame(HDR_TYPE_DATA, 0, 32))
                .put(frame(HDR_TYPE_SETUP, 40, 40))
                .put(frame(HDR_TYPE_SETUP, 40, 40));

        assertEquals(List.of(1_408, 64, 32, 32, 40, 40), split());
    }

    @Test
    void shouldSplitEncryptedDatagramsWhateverTheirPlaintext() {
        ClusterDatagramCipher cipher = new ClusterDatagramCipher(1, true);
        ByteBuffer imitation = ByteBuffer.allocate(1_408);
        imitation.put(64, cipher.seal(ByteBuffer.allocate(32), 2), 0, 64);

        joined.put(cipher.seal(imitation, 2)).put(cipher.seal(imitation, 2));
        joined.put(cipher.seal(frame(HDR_TYPE_SETUP, 40, 40), 2)).put(cipher.seal(frame(HDR_TYPE_DATA, 0, 32), 2));

        assertEquals(List.of(1_440, 1_440, 72, 64), split());
    }

    @ParameterizedTest
    @ValueSource(ints = {Integer.MIN_VALUE, -1, 0, 7, 101, Integer.MAX_VALUE})
    void shouldStayWithinADatagramWhoseFrameHasAWrongLength(int frameLength) {
        joined.put(frame(HDR_TYPE_SETUP, frameLength, 100));

        assertEquals(List.of(100), split());
    }

    private static ByteBuffer frame(int type, int frameLength, int sentLength) {
        ByteBuffer frame = ByteBuffer.allocate(sentLength);
        new HeaderFlyweight(frame).headerType(type).frameLength(frameLength);
        return frame;
    }

    private List<Integer> split() {
        List<Integer> lengths = new ArrayList<>();
        for (int offset = 0; offset < joined.position(); offset += lengths.getLast()) {
            int rest = joined.position() - offset;
            lengths.add(JoinedDatagrams.firstLength(new UnsafeBuffer(joined, offset, rest), rest));
        }
        return lengths;
    }
}
