package io.epona.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaConnectionFactory;
import io.epona.system.jms.JmsTest;
import jakarta.jms.JMSContext;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.StreamMessage;
import java.io.ByteArrayInputStream;
import java.io.ObjectInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The options of {@code epona send} that shape a message, and those of {@code epona receive} that select one. */
class SendAndReceiveOptionsTest extends JmsTest {
    private CliResult epona(String input, String... arguments) {
        return CliResult.run(
                input,
                Stream.concat(Stream.of(arguments), Stream.of("--url", uri())).toArray(String[]::new));
    }

    private List<String> succeed(String input, String... arguments) {
        CliResult run = epona(input, arguments);
        assertEquals(0, run.exitCode(), run::toString);
        return run.out();
    }

    @Test
    void shouldSetTypedPropertiesAndHeaders() throws Exception {
        String options = "--priority 7 --ttl-ms 3600000 --delay-ms 1 --group g1 --property s=a=b:c --property e="
                + " --property z:boolean=true --property b:byte=-1 --property h:short=2 --property i:int=3"
                + " --property l:long=9007199254740993 --property f:float=1.5 --property d:double=2.5";

        succeed("saddle\n", ("send queue://orders " + options).split(" "));

        try (JMSContext context = new EponaConnectionFactory(uri()).createContext()) {
            Message message =
                    context.createConsumer(context.createQueue("orders")).receive(TIMEOUT_MS);
            List<Object> values = new ArrayList<>();
            for (String name : List.of("JMSXGroupID", "s", "e", "z", "b", "h", "i", "l", "f", "d")) {
                values.add(message.getObjectProperty(name));
            }
            assertEquals(
                    List.of("g1", "a=b:c", "", true, (byte) -1, (short) 2, 3, 9007199254740993L, 1.5f, 2.5), values);
            assertEquals(7, message.getJMSPriority());
            assertEquals(3_600_000, message.getJMSExpiration() - message.getJMSTimestamp());
            assertEquals(1, message.getJMSDeliveryTime() - message.getJMSTimestamp());
        }
    }

    @Test
    void shouldRejectBadOptionsBeforeSendingAnything() throws Exception {
        for (String options : List.of(
                "--priority 10",
                "--priority -1",
                "--ttl-ms -1",
                "--ttl-ms 5 --delay-ms 5",
                "--property n",
                "--property n:int=x",
                "--property n:byte=128",
                "--property n:boolean=yes",
                "--property n:date=1",
                "--property n=1 --property n=2",
                "--property JMSXGroupID=a --group b")) {
            CliResult run = epona("saddle\n", ("send queue://orders " + options).split(" "));

            assertEquals(2, run.exitCode(), options + " " + run);
            assertEquals(1, run.err().size(), run::toString);
        }
        assertEquals(List.of(), succeed("", "destinations", "list", "--json"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"--window=8", "--transacted-batch=8"})
    void shouldSayHowManyLinesItHasSentBeforeAnUnreadableOne(String mode, @TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("lines"), "a\nb\nGrüße\nd\n", StandardCharsets.ISO_8859_1);

        CliResult run = epona("", "send", "queue://orders", mode, "--file", file.toString());

        assertEquals(1, run.exitCode(), run::toString);
        assertTrue(run.err().getLast().matches(".* confirmed=2 .*not UTF-8.* line=3"), run::toString);
        assertEquals(List.of("a", "b"), succeed("", "receive", "queue://orders"));
    }

    @Test
    void shouldReceiveOnlyWhatTheSelectorMatches() {
        succeed("low\n", "send", "queue://orders", "--property", "n:int=1");
        succeed("high\n", "send", "queue://orders", "--property", "n:int=9");

        assertEquals(List.of("high"), succeed("", "receive", "queue://orders", "--selector", "n > 5", "--count=1"));
        assertEquals(List.of("low"), succeed("", "receive", "queue://orders", "--count=1"));
        assertEquals(
                1, epona("", "receive", "queue://orders", "--selector", "n >").exitCode());
    }

    @Test
    void shouldNeverReplaceAnExistingSubscription() {
        succeed("", "subscriptions", "create", "desk", "topic://news", "--client-id=app", "--selector", "n = 1");
        succeed("", "subscriptions", "create", "team", "topic://news");
        succeed("kept\n", "send", "topic://news", "--property", "n:int=1");

        for (String command : List.of(
                "receive topic://news --durable desk --selector n=2",
                "receive topic://other --durable desk",
                "subscriptions create desk topic://other")) {
            CliResult run = epona("", (command + " --client-id app").split(" "));
            assertEquals(1, run.exitCode(), run::toString);
            assertTrue(run.err().getFirst().contains("subscription exists"), run::toString);
        }

        assertEquals(
                List.of("kept"),
                succeed("", "receive topic://news --durable desk --client-id app --count 1".split(" ")));
        assertEquals(List.of("kept"), succeed("", "receive topic://news --durable team --count 1".split(" ")));
    }

    @Test
    void shouldPrintTheContentOfEveryBodyType() throws Exception {
        try (JMSContext context = new EponaConnectionFactory(uri()).createContext()) {
            Queue orders = context.createQueue("orders");
            StreamMessage stream = context.createStreamMessage();
            stream.writeDouble(Double.NaN);
            stream.writeBytes(new byte[] {1, 2, 3});
            context.createProducer()
                    .setProperty("order", 17)
                    .send(orders, context.createObjectMessage("saddle"))
                    .send(orders, new byte[] {1, 2, 3})
                    .send(orders, Map.<String, Object>of("n", 1))
                    .send(orders, stream)
                    .send(orders, "")
                    .send(orders, context.createMessage())
                    .send(orders, context.createObjectMessage())
                    .send(orders, "half " + (char) 0xd83c);
        }

        List<String> lines = succeed("", "receive", "queue://orders", "--count=8");

        byte[] serialized = Base64.getDecoder().decode(lines.get(0));
        assertEquals("saddle", new ObjectInputStream(new ByteArrayInputStream(serialized)).readObject());
        assertEquals(List.of("AQID", "{\"n\":1}", "[\"NaN\",\"AQID\"]", ""), lines.subList(1, 5));
        lines.subList(5, 8).forEach(line -> assertTrue(line.contains("\"order\":17"), line));
        assertTrue(lines.get(7).endsWith("\"body\":\"half \\ud83c\"}"), lines.get(7));
    }

    @Test
    void shouldTellANullTextFromAnEmptyOne() {
        try (JMSContext context = new EponaConnectionFactory(uri()).createContext()) {
            context.createProducer()
                    .send(context.createQueue("orders"), context.createTextMessage())
                    .send(context.createQueue("orders"), "");
        }

        List<String> lines = succeed("", "receive", "queue://orders", "--count=2", "--json");

        assertTrue(lines.get(0).endsWith("\"bodyKind\":\"text\"}"), lines.get(0));
        assertTrue(lines.get(1).endsWith("\"body\":\"\"}"), lines.get(1));
    }

    @Test
    void shouldPrintHeadersAndPropertiesAsJson() {
        try (JMSContext context = new EponaConnectionFactory(uri()).createContext()) {
            context.createProducer()
                    .setProperty("order", 17)
                    .setJMSReplyTo(context.createQueue("replies"))
                    .send(context.createQueue("orders"), "two\nlines");
        }

        String line =
                succeed("", "receive", "queue://orders", "--count=1", "--json").getFirst();

        for (String part : List.of("\"replyTo\":\"queue://replies\"", "\"order\":17", "\"bodyKind\":\"text\"")) {
            assertTrue(line.contains(part), line);
        }
        assertTrue(line.endsWith("\"body\":\"two\\u000alines\"}"), line);
    }
}
