package io.epona.stomp.frame;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.buffer.ByteBufUtil;
import io.epona.shaded.io.netty.buffer.Unpooled;
import io.epona.testing.Seeds;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FrameReaderTest {
    private static final int MAX_BODY = 300;

    /** Reads the input in pieces of random lengths, and describes its frames and its error. */
    private static List<String> read(byte[] input, Random pieces, int maxPiece) {
        FrameReader reader = new FrameReader();
        reader.configure(StompVersion.V1_2, MAX_BODY);
        List<String> frames = new ArrayList<>();
        try {
            for (int start = 0; start < input.length; ) {
                int length = Math.min(input.length - start, 1 + pieces.nextInt(maxPiece));
                reader.add(ByteBuffer.wrap(input, start, length));
                start += length;
                for (Frame frame = reader.next(); frame != null; frame = reader.next()) {
                    frames.add(frame.command() + " " + frame.headers() + " "
                            + HexFormat.of().formatHex(frame.body()));
                }
                reader.compact();
            }
        } catch (StompException e) {
            frames.add(e.error().code().name());
        }
        return frames;
    }

    private static List<String> read(String input) {
        return read(input.getBytes(StandardCharsets.UTF_8), new Random(1), 100);
    }

    @Test
    void shouldReadHeartbeatsCarriageReturnsAndEscapes() {
        assertEquals(
                List.of("SEND {a:=x\ny:z, b= , content-length=2} 0041", "CONNECT {p=\\c} "),
                read("\n\r\nSEND\r\na\\c:x\\ny:z\r\nb: \nb:2\ncontent-length:2\n\r\n\0A\0\nCONNECT\np:\\c\n\n\0"));
    }

    @Test
    void shouldRejectABodyThatIsLongerThanItsContentLength() {
        assertEquals(List.of("MALFORMED_FRAME"), read("SEND\ncontent-length:1\n\nab\0"));
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 1})
    void shouldApplyItsLimits(int excess) {
        String body = "x".repeat(MAX_BODY + excess);
        Map<String, String> errors = Map.of(
                "\n\nSEND\na:" + "x".repeat(FrameReader.MAX_HEAD_LENGTH - 9 + excess) + "\n\n\0", "FRAME_TOO_LONG",
                "SEND\n" + "a:b\n".repeat(FrameReader.MAX_HEADERS + excess) + "\n\0", "FRAME_TOO_LONG",
                "SEND\n\n" + body + "\0", "MESSAGE_TOO_LONG",
                "SEND\ncontent-length:" + body.length() + "\n\n" + body + "\0", "MESSAGE_TOO_LONG");

        errors.forEach((input, error) ->
                assertEquals(excess > 0 ? error : "SEND", read(input).getFirst().split(" ")[0]));
    }

    @Test
    void shouldReadWhatWasEncodedAndDamagedInputAlikeInAnyPieces() {
        long seed = Seeds.any();
        Random random = new Random(seed);
        for (int round = 0; round < 3_000; round++) {
            byte[] body = new byte[random.nextInt(MAX_BODY / 4)];
            random.nextBytes(body);
            String name = "n" + text(random);
            String value = text(random);
            ByteBuf encoded = new FrameEncoder("SEND", StompVersion.V1_2)
                    .header(name, value)
                    .header("content-length", body.length)
                    .body(ByteBuffer.wrap(body))
                    .writeTo(Unpooled.buffer());
            byte[] input = ByteBufUtil.getBytes(Unpooled.wrappedBuffer(encoded, encoded));
            encoded.release();
            String expected = "SEND {" + name + "=" + value + ", content-length=" + body.length + "} "
                    + HexFormat.of().formatHex(body);
            assertEquals(List.of(expected, expected), read(input, random, 9), "seed=" + seed);

            for (int i = random.nextInt(3); i >= 0; i--) {
                input[random.nextInt(input.length)] =
                        (byte) (random.nextBoolean() ? random.nextInt() : "\0\n\r:\\9".charAt(random.nextInt(6)));
            }
            assertEquals(read(input, random, 100_000), read(input, random, 3), "seed=" + seed);
        }
    }

    private static String text(Random random) {
        StringBuilder text = new StringBuilder();
        random.ints(random.nextInt(8), 0, 9).forEach(index -> text.append("\r\n:\\nc é€".charAt(index)));
        return text.toString();
    }
}
