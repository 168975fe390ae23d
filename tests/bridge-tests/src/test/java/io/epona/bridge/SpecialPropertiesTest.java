package io.epona.bridge;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import io.epona.testing.Extended;
import jakarta.jms.JMSContext;
import jakarta.jms.Message;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Messages with properties and headers that a send would reject or act on. */
@Extended
class SpecialPropertiesTest {
    private static final byte[] CORRELATION_ID = {0, -1, 1};

    @Test
    void shouldMoveAMessageThereAndBack(@TempDir Path directory) throws Exception {
        try (EponaBroker home = broker(directory.resolve("home"));
                EponaBroker away = broker(directory.resolve("away"));
                JMSContext context = new EponaConnectionFactory(home.uri() + "?foreignSyntax=allow").createContext()) {
            context.createProducer()
                    .setProperty("_AMQ_LVQ_NAME", "eur")
                    .setProperty("_AMQ_DUPL_ID", "price-1")
                    .setJMSCorrelationIDAsBytes(CORRELATION_ID)
                    .send(context.createQueue("prices"), "1.07");

            migrate(home, away);
            migrate(away, home);

            Message moved =
                    context.createConsumer(context.createQueue("prices")).receive(Await.TIMEOUT_MS);
            assertEquals("eur", moved.getStringProperty("_AMQ_LVQ_NAME"));
            assertArrayEquals(CORRELATION_ID, moved.getJMSCorrelationIDAsBytes());
            assertFalse(moved.propertyExists("JMS_Epona_DuplicateTrail"));
        }
    }

    private static void migrate(EponaBroker from, EponaBroker to) {
        Migrate.run(List.of("--from", from.uri(), "--to", to.uri()), "queue://prices")
                .expect(0, "moved=1 parked=0");
    }

    private static EponaBroker broker(Path directory) throws Exception {
        return EponaBroker.builder().dataDirectory(directory).port(0).start();
    }
}
