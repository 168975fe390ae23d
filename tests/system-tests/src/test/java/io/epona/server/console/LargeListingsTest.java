package io.epona.server.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.Schedule;
import io.epona.server.http.HttpBrokerFixture;
import io.epona.testing.Extended;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSProducer;
import jakarta.jms.Queue;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Listings whose rows carry long values. */
@Extended
class LargeListingsTest {
    private static final int CELL_LIMIT = 65_534;

    @TempDir
    private Path directory;

    private static List<?> column(HttpBrokerFixture rig, String path, String name) throws Exception {
        HttpResponse<String> response = rig.get(path);
        assertEquals(200, response.statusCode(), path);
        return ((List<?>) ((Map<?, ?>) JsonSchemaCheck.parse(response.body())).get("rows"))
                .stream().map(row -> ((Map<?, ?>) row).get(name)).toList();
    }

    @Test
    void shouldTruncateTheBodyOfAListedScheduleBetweenCodePoints() throws Exception {
        String full = "x".repeat(CELL_LIMIT);
        String shorter = full.substring(1);
        List<String> bodies = List.of(shorter, full, full + "x", shorter + "\ud83d\ude00", "\u20ac".repeat(70_000));
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null).start();
                EponaAdmin admin = EponaAdmin.connect(rig.broker().uri())) {
            for (int i = 0; i < bodies.size(); i++) {
                admin.createSchedule(
                        new Schedule("s" + i, "0 3 * * *", ZoneId.of("UTC"), "queue://jobs", bodies.get(i)));
            }

            assertTrue(List.of(shorter, full, full, shorter, "\u20ac".repeat(CELL_LIMIT / 3))
                    .equals(column(rig, "/api/schedules", "body")));
            assertEquals(bodies.stream().map(String::length).toList(), column(rig, "/api/schedules", "bodyLength"));
        }
    }

    @Test
    void shouldListEveryMessageWithLongHeadersOnce() throws Exception {
        int count = 20;
        try (HttpBrokerFixture rig =
                        new HttpBrokerFixture(null).onDisk(directory).start();
                JMSContext context = new EponaConnectionFactory(rig.broker().uri()).createContext()) {
            JMSProducer producer = context.createProducer()
                    .setDeliveryDelay(3_600_000)
                    .setJMSType("t".repeat(CELL_LIMIT))
                    .setJMSCorrelationID("c".repeat(CELL_LIMIT));
            for (int i = 0; i < count; i++) {
                producer.send(context.createQueue("jobs"), "");
            }

            for (String path : List.of("/api/messages/delayed?queue=jobs", "/api/messages/find")) {
                List<?> ids = column(rig, path, "messageId");
                assertEquals(count, ids.size(), path);
                assertEquals(count, ids.stream().distinct().count(), path);
            }
        }
    }

    @Test
    void shouldTruncateBodiesAndReportTheirWholeLength() throws Exception {
        byte[] bytes = new byte[10_000];
        bytes[9_999] = 1;
        List<String> bodies = List.of(
                "a\"\ud83d\ude00\n\u0085\ud83d", Base64.getEncoder().encodeToString(bytes), "{\"a\":\"\\\"\\u000a\"}");
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null).start();
                JMSContext context = new EponaConnectionFactory(rig.broker().uri()).createContext()) {
            Queue queue = context.createQueue("q");
            context.createProducer()
                    .setProperty("ratio", Double.NaN)
                    .send(queue, bodies.getFirst())
                    .send(queue, bytes)
                    .send(queue, Map.of("a", "\"\n"));

            String path = "/api/messages?queue=q&bodyLimit=";
            assertEquals(bodies, column(rig, path + 20_000, "body"));
            assertEquals(bodies.stream().map(body -> body.substring(0, 3)).toList(), column(rig, path + 3, "body"));
            assertEquals(bodies.stream().map(String::length).toList(), column(rig, path + 3, "bodyLength"));
        }
    }
}
