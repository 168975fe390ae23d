package io.epona.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import io.epona.server.shell.CliExitCode;
import io.epona.testing.Extended;
import jakarta.jms.JMSContext;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Manages connections from the command line. */
@Extended
class ConnectionsSystemTest {
    @Test
    void shouldListConnectionsAndConsumersAndCloseOne() throws Exception {
        try (EponaBroker broker = EponaBroker.builder().inMemory().port(0).start();
                JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            context.setClientID("billing");
            context.createConsumer(context.createQueue("orders"));

            List<String> consumers = CliResult.run("", "consumers", "list", "queue://orders", "--url", broker.uri())
                    .out();
            assertEquals(2, consumers.size(), consumers::toString);
            assertTrue(consumers.get(0).matches("DESTINATION +CONNECTION +CLIENT ID .* LAST ACKNOWLEDGED +SLOW"));
            assertTrue(consumers.get(1).matches("queue://orders +\\w{32} +billing +- +127\\..* 0 +0 +- +false"));
            List<String> connections = CliResult.run("", "connections", "list", "--url", broker.uri(), "--json")
                    .out();
            JsonCheck.assertObjects(2, connections);

            String id = consumers.get(1).split(" +")[1];
            assertEquals(CliExitCode.OK, CliResult.exitCodeOf("connections", "close", id, "--url", broker.uri()));
            assertEquals(CliExitCode.FAILED, CliResult.exitCodeOf("connections", "close", id, "--url", broker.uri()));
            assertEquals(CliExitCode.USAGE, CliResult.exitCodeOf("consumers", "list", "orders", "--url", broker.uri()));
            CliResult unknown = CliResult.run("", "consumers", "list", "queue://nothing", "--url", broker.uri());
            assertEquals(CliExitCode.FAILED, unknown.exitCode());
        }
    }
}
