package io.epona.system.transfer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.broker.settings.Limits;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.Replay;
import io.epona.protocol.Protocol;
import io.epona.server.cli.CliResult;
import io.epona.testing.Full;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.Rejected;
import org.apache.qpid.protonj2.types.messaging.Released;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An AMQP message arrives byte for byte, whatever has copied it on the way. */
@Full
class AmqpEnvelopeTest {
    private static final byte[] DURABLE = hex("005370 c0 02 01 41");

    /** Its id is a ulong and a property a ubyte, and it has two data sections and a footer: JMS has none of these. */
    private static final byte[] BARE = hex("005373 c0 03 01 5307 005374 c1 08 02 a103612d62 50ff"
            + "005375 a0 01 01 005375 b0 00000002 0203 005378 c1 05 02 a30178 41");

    @TempDir
    private Path directory;

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits.replace(" ", ""));
    }

    private static byte[] join(byte[] first, byte[] second) {
        return ByteBuffer.allocate(first.length + second.length)
                .put(first)
                .put(second)
                .array();
    }

    private static void run(Object... arguments) {
        CliResult run =
                CliResult.run("", Stream.of(arguments).map(Object::toString).toArray(String[]::new));
        assertEquals(0, run.exitCode(), run::toString);
    }

    /** Returns the header and the annotations, as Latin-1. */
    private static String assertArrives(RawAmqpClient client, String queue, byte[] bare) throws IOException {
        byte[] payload = client.receive(queue, Accepted.getInstance());
        int start = Math.max(0, payload.length - bare.length);
        assertArrayEquals(bare, Arrays.copyOfRange(payload, start, payload.length), queue);
        return new String(payload, 0, start, StandardCharsets.ISO_8859_1);
    }

    private EponaBroker start(String name, int messageSize) throws Exception {
        return EponaBroker.builder()
                .dataDirectory(directory.resolve(name))
                .limits(Limits.defaults().withMessageSize(messageSize))
                .port(0)
                .amqpPort(0)
                .start();
    }

    private EponaBroker start(String name) throws Exception {
        return start(name, Protocol.MAX_MESSAGE_LENGTH);
    }

    @Test
    void shouldSurviveRoutesDeadLetteringRedriveAndReplay() throws Exception {
        try (EponaBroker broker = start("data");
                EponaAdmin admin = EponaAdmin.connect(broker.uri());
                RawAmqpClient client = new RawAmqpClient(broker.amqpPort())) {
            admin.setQueueProperties("orders", true, Map.of("route.audit", "copy queue://audit", "retentionMs", "1d"));
            admin.createQueue("again");

            client.send("orders", join(DURABLE, BARE));
            assertTrue(assertArrives(client, "audit", BARE).contains("x-opt-JMS_Epona_RoutedFrom"));

            admin.replay(Replay.ofQueue("orders", Instant.EPOCH).into("again"), _ -> {});
            assertTrue(assertArrives(client, "again", BARE).contains("x-opt-JMS_Epona_Replayed"));

            client.receive("orders", new Rejected());
            client.receive("DLQ.orders", Released.getInstance());
            assertEquals(
                    1,
                    admin.returnDeadLetters("DLQ.orders", "", EponaAdmin.NO_LIMIT, _ -> {})
                            .count());
            assertTrue(assertArrives(client, "orders", BARE).contains("x-opt-JMS_Epona_DeadLetterCause"));
        }
    }

    @Test
    void shouldDeliverAnExpiredDeadLetterWithoutItsExpiryTime() throws Exception {
        try (EponaBroker broker = start("data");
                EponaAdmin admin = EponaAdmin.connect(broker.uri());
                RawAmqpClient client = new RawAmqpClient(broker.amqpPort())) {
            admin.setQueueProperties("orders", true, Map.of("expiryQueue", "expired"));

            client.send(
                    "orders",
                    join(DURABLE, hex("005373 c0 13 09 5307 40404040404040 83 0000000000000001 005377 5001")));

            assertArrives(client, "expired", hex("09 5307 40404040404040 40 005377 5001"));
        }
    }

    @Test
    void shouldSurviveRestartBackupExportAndImport() throws Exception {
        Path backup = directory.resolve("backup");
        Path export = directory.resolve("export.jsonl");
        try (EponaBroker broker = start("data");
                RawAmqpClient client = new RawAmqpClient(broker.amqpPort())) {
            client.send("orders", join(DURABLE, BARE));
            run("backup", backup, "--url", broker.uri());
        }

        run("restore", backup, "--data", directory.resolve("restored"));
        run("journal", "export", directory.resolve("data"), "--file", export);
        run("journal", "import", directory.resolve("imported"), "--file", export);

        assertEquals(header(5), Files.readAllLines(export).getFirst());
        assertTrue(Files.readString(export).contains("\"properties\":{\"a-b\":{\"short\":255}},\"envelope\":"));
        for (String name : List.of("data", "restored", "imported")) {
            try (EponaBroker broker = start(name);
                    RawAmqpClient client = new RawAmqpClient(broker.amqpPort())) {
                assertArrives(client, "orders", BARE);
                run("journal", "import", "--url", broker.uri(), "--file", export);
                assertArrives(client, "orders", BARE);
            }
        }
    }

    private static String header(int version) {
        return "{\"epona\":\"messages\",\"version\":" + version + "}";
    }

    private CliResult export(String name, String... options) {
        Stream<String> command =
                Stream.of("journal", "export", directory.resolve(name).toString());
        CliResult export =
                CliResult.run("", Stream.concat(command, Stream.of(options)).toArray(String[]::new));
        assertEquals(0, export.exitCode(), export::toString);
        return export;
    }

    private CliResult importInto(String name, int version, List<String> export) {
        String input = header(version) + "\n" + String.join("\n", export.subList(1, export.size()));
        return CliResult.run(input, "journal", "import", directory.resolve(name).toString());
    }

    private void storeMessage(String name) throws Exception {
        try (EponaBroker broker = start(name);
                RawAmqpClient client = new RawAmqpClient(broker.amqpPort())) {
            client.send("orders", join(DURABLE, BARE));
        }
    }

    @Test
    void shouldImportTheEnvelopesOfAllKnownVersionsAndRejectANewerVersion() throws Exception {
        storeMessage("data");
        List<String> export = export("data").out();

        for (int version : new int[] {2, 3, 4, 5}) {
            assertEquals(0, importInto("version" + version, version, export).exitCode());
            assertEquals(export, export("version" + version).out());
        }
        CliResult newer = importInto("newer", 6, export);

        assertEquals(1, newer.exitCode());
        assertTrue(newer.err().toString().contains("unsupported export version: version=6 known=5"), newer::toString);
    }

    @Test
    void shouldOmitEnvelopesFromVersion1() throws Exception {
        storeMessage("data");

        CliResult export = export("data", "--messages-only");

        assertEquals(header(1), export.out().get(0));
        assertFalse(export.out().get(1).contains("envelope"), export::toString);
        assertTrue(export.err().toString().contains("to keep them: messages=1"), export::toString);
        assertEquals(0, importInto("plain", 1, export.out()).exitCode());
    }

    @Test
    void shouldKeepAnEnvelopeInAPreparedBranch() throws Exception {
        storeMessage("data");
        String sent = export("data").out().stream()
                .filter(line -> line.contains("envelope"))
                .findFirst()
                .orElseThrow();
        List<String> prepared = List.of(
                header(4),
                sent.replaceFirst("\"number\":\\d+", "\"branch\":\"1:01:02\""),
                "{\"record\":\"branch\",\"xid\":\"1:01:02\",\"clientId\":\"\",\"connection\":\"" + "1".repeat(32)
                        + "\"}",
                "{\"record\":\"end\"}");
        CliResult imported = importInto("prepared", 4, prepared);
        assertEquals(0, imported.exitCode(), imported::toString);

        assertTrue(export("prepared").out().toString().contains("envelope"));
    }

    @Test
    void shouldSurviveWithAnExternalBody() throws Exception {
        byte[] content = new byte[Protocol.MAX_MESSAGE_LENGTH + 1];
        new Random(1).nextBytes(content);
        byte[] bare = join(join(hex("005373 c0 03 01 5307 005375 b0 01000001"), content), hex("005378 c1 01 00"));
        try (EponaBroker broker = start("data", 2 * Protocol.MAX_MESSAGE_LENGTH);
                RawAmqpClient client = new RawAmqpClient(broker.amqpPort())) {
            client.send("orders", join(DURABLE, bare));

            client.receive("orders", new Rejected());

            assertArrives(client, "DLQ.orders", bare);
        }
    }
}
