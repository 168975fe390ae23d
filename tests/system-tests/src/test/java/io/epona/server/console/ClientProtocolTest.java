package io.epona.server.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaConnectionFactory;
import io.epona.server.cli.CliResult;
import io.epona.server.config.ConfigKey;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.http.HttpBrokerFixture;
import jakarta.jms.JMSContext;
import java.util.List;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.Test;

/** The command line, the HTTP API and the metrics show the protocol of a client. */
class ClientProtocolTest {
    @Test
    void shouldTellAnAmqpClientFromAJmsClient() throws Exception {
        ServerConfiguration settings =
                ServerConfiguration.defaults().override(ConfigKey.HTTP_PORT, 0).override(ConfigKey.AMQP_PORT, 0);
        try (HttpBrokerFixture rig = HttpBrokerFixture.of(settings).start();
                JMSContext jms = new EponaConnectionFactory(rig.broker().uri()).createContext();
                JMSContext amqp = new JmsConnectionFactory(
                                "amqp://127.0.0.1:" + rig.broker().amqpPort())
                        .createContext()) {
            jms.createConsumer(jms.createQueue("invoices"));
            amqp.createConsumer(amqp.createQueue("orders"));

            for (String report : List.of("connections", "consumers")) {
                List<String> table = CliResult.run(
                                "", report, "list", "--url", rig.broker().uri())
                        .out();
                assertTrue(table.getFirst().endsWith(" PROTOCOL"), table::toString);
                assertEquals(
                        1, table.stream().filter(row -> row.endsWith(" amqp")).count(), table::toString);
                assertTrue(table.stream().anyMatch(row -> row.endsWith(" epona")), table::toString);

                String json = rig.get("/api/" + report).body();
                assertTrue(json.contains("\"protocol\":\"amqp\"") && json.contains("\"protocol\":\"epona\""), json);

                String metrics = rig.get("/metrics").body();
                assertTrue(metrics.contains("epona_protocol_" + report + "{protocol=\"amqp\"} 1"), metrics);
            }
        }
    }
}
