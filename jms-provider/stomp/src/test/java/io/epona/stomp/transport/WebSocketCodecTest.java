package io.epona.stomp.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.buffer.ByteBufUtil;
import io.epona.shaded.io.netty.buffer.Unpooled;
import io.epona.stomp.frame.StompException;
import io.epona.testing.Seeds;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class WebSocketCodecTest {
    @ParameterizedTest
    @CsvSource({
        ",http://host:8080,HOST:61613,true",
        ",http://[::1]:8080,[::1],true",
        ",http://[::2],[::1],false",
        ",http://host.other.example,host,false",
        ",null,null,false",
        "https://Shop.example:443,https://shop.example,host,true",
        "https://shop.example,http://shop.example,host,false",
        "https://shop.example,https://shop.example:8443,host,false",
        "https://shop.example,https://host,host,false",
        "https://shop.example,,host,true",
        "*,null,host,true"
    })
    void shouldCheckTheOrigin(String setting, String origin, String host, boolean isAllowed) {
        assertEquals(
                isAllowed,
                new AllowedOrigins(setting == null ? List.of() : List.of(setting), "own", () -> false)
                        .allows(origin, host));
    }

    @ParameterizedTest
    @CsvSource({
        ",http://rebound.example:61613,rebound.example:61613,false",
        ",http://127.0.0.1.example,127.0.0.1.example,false",
        ",http://localhost:3000,localhost:61613,true",
        ",http://10.0.0.1,10.0.0.1:61613,true",
        ",http://[::1]:8080,[::1]:61613,true",
        ",http://own,OWN:61613,true",
        ",https://shop.example,shop.example,true",
        ",,shop.example,true",
        "http://shop.example,http://shop.example,shop.example:61613,true"
    })
    void shouldStopDnsRebindingOnAnOpenPort(String setting, String origin, String host, boolean isAllowed) {
        List<String> origins = setting == null ? List.of() : List.of(setting);

        assertEquals(isAllowed, new AllowedOrigins(origins, "own", () -> true).allows(origin, host));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "c18000000000",
                "808000000000",
                "838000000000",
                "098000000000",
                "89fe007e00000000",
                "82ff800000000000000000000000",
                "018000000000018000000000"
            })
    void shouldRejectAnInvalidFrame(String hex) {
        assertEquals("error", decode(HexFormat.of().parseHex(hex), new Random(1), 4));
    }

    private static String decode(byte[] input, Random pieces, int maxPiece) {
        StringBuilder data = new StringBuilder();
        StringBuilder pings = new StringBuilder();
        WebSocketDecoder decoder = new WebSocketDecoder(
                bytes -> data.append(ByteBufUtil.hexDump(Unpooled.wrappedBuffer(bytes))),
                payload -> pings.append("ping").append(HexFormat.of().formatHex(payload)));
        ByteBuf in = Unpooled.wrappedBuffer(input.clone());
        try {
            while (in.isReadable()) {
                if (!decoder.read(in.readSlice(Math.min(in.readableBytes(), 1 + pieces.nextInt(maxPiece)))
                        .nioBuffer())) {
                    return data + pings.toString() + "close";
                }
            }
            return data + pings.toString();
        } catch (StompException _) {
            return data + pings.toString() + "error";
        }
    }

    @Test
    void shouldDecodeValidAndDamagedFramesAlikeInAnyPieces() {
        long seed = Seeds.any();
        Random random = new Random(seed);
        for (int round = 0; round < 2_000; round++) {
            ByteBuf frames = Unpooled.buffer();
            String expected = append(frames, 0x02, random) + append(frames, 0x00, random);
            String ping = append(frames, 0x89, random);
            expected += append(frames, 0x80, random) + "ping" + ping;
            byte[] input = ByteBufUtil.getBytes(frames);
            assertEquals(expected, decode(input, random, 20), "seed=" + seed);

            input[random.nextInt(random.nextBoolean() ? 12 : input.length)] = (byte) random.nextInt();
            assertEquals(decode(input, random, 100_000), decode(input, random, 3), "seed=" + seed);
        }
    }

    private static String append(ByteBuf frames, int firstByte, Random random) {
        byte[] payload = new byte[random.nextInt(126)];
        byte[] mask = new byte[4];
        random.nextBytes(payload);
        random.nextBytes(mask);
        frames.writeByte(firstByte);
        switch (random.nextInt(3)) {
            case 0 -> frames.writeByte(0x80 | payload.length);
            case 1 -> frames.writeByte(0xFE).writeShort(payload.length);
            default -> frames.writeByte(0xFF).writeLong(payload.length);
        }
        frames.writeBytes(mask);
        for (int i = 0; i < payload.length; i++) {
            frames.writeByte(payload[i] ^ mask[i % 4]);
        }
        return HexFormat.of().formatHex(payload);
    }

    @Test
    void shouldNeverAcceptADamagedRequestFromAnotherOrigin() {
        long seed = Seeds.any();
        Random random = new Random(seed);
        String origin = "\r\nOrigin: http://other.example\r\n";
        String rest =
                "Host: h\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Key: k\r\nSec-WebSocket-Version: 13";
        for (int round = 0; round < 3_000; round++) {
            StringBuilder request = new StringBuilder(rest);
            for (int i = random.nextInt(4); i > 0; i--) {
                request.insert(
                        random.nextInt(request.length()),
                        List.of("\r\n", ":", ",", "\0", "]", "é", " ").get(random.nextInt(7)));
            }
            ByteBuf in = Unpooled.copiedBuffer(
                    "GET / HTTP/1.1" + origin + request + "\r\n\r\n", StandardCharsets.ISO_8859_1);

            assertThrows(
                    StompException.class,
                    () -> new WebSocketHandshake(new AllowedOrigins(List.of(), "localhost", () -> false)).read(in),
                    "seed=" + seed);
        }
    }
}
