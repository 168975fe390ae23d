package io.epona.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.settings.DestinationSettings;
import io.epona.protocol.wire.ConsumerOpenedDecoder;
import io.epona.protocol.wire.DeliveryDecoder;
import io.epona.protocol.wire.ResponseDecoder;
import io.epona.protocol.wire.SendConfirmedDecoder;
import io.epona.protocol.wire.SessionOpenedDecoder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** As {@link GoldenEffectsTest}, for the version 6 records of requeued messages. */
class GoldenRequeuesTest {
    private static final String GOLDEN = "effects-v6-returns.epj";

    @TempDir
    Path directory;

    @Test
    void shouldReadTheDeliveryCountsOfVersion6() throws Exception {
        GoldenSegment.restore(GOLDEN, directory);
        try (EponaBroker broker = EponaBroker.builder()
                        .dataDirectory(directory)
                        .port(0)
                        .resumeGraceMs(0)
                        .start();
                WireClient client = consume(broker, 3)) {
            // The journal's consumer does not resume, so all are marked. A rollback then shows the stored counts.
            assertEquals(
                    List.of("m1:2", "m2:2", "m3:2"), List.of(delivery(client), delivery(client), delivery(client)));
            client.recover(9, 1, 1, 3).read(ResponseDecoder.TEMPLATE_ID);
            client.credit(1, 3);
            assertEquals(
                    List.of("m1:3", "m2:3", "m3:2"), List.of(delivery(client), delivery(client), delivery(client)));
        }
    }

    private static WireClient consume(EponaBroker broker, int credit) throws IOException {
        WireClient client = new WireClient(broker.port()).hello(2, false, "").openSession(1, 2);
        client.read(SessionOpenedDecoder.TEMPLATE_ID);
        client.openQueueConsumer(1, 1, "orders").read(ConsumerOpenedDecoder.TEMPLATE_ID);
        return client.credit(1, credit);
    }

    private static String delivery(WireClient client) throws IOException {
        WireClient.Frame frame = client.read(DeliveryDecoder.TEMPLATE_ID);
        DeliveryDecoder delivery =
                new DeliveryDecoder().wrap(frame.buffer(), frame.body(), frame.blockLength(), frame.version());
        return WireClient.body(delivery) + ":" + delivery.deliveryCount();
    }

    /** Generates the journal in the given directory and keeps its non-empty part. */
    public static void main(String[] arguments) throws Exception {
        Path directory = Path.of(arguments[0]);
        DeliveryPolicy policy = new DeliveryPolicy(0, 1, 1, 1, 0, "", "");
        try (EponaBroker broker = EponaBroker.builder()
                .dataDirectory(directory)
                .port(0)
                .destinations(DestinationSettings.DEFAULT.with("#", policy))
                .start()) {
            try (WireClient sender =
                    new WireClient(broker.port()).hello(1, false, "").openSession(1, 1)) {
                for (int i = 1; i <= 3; i++) {
                    sender.send(1, i, false, "orders", "m" + i).read(SendConfirmedDecoder.TEMPLATE_ID);
                }
            }
            try (WireClient lost = consume(broker, 2)) {
                delivery(lost);
                delivery(lost);
            }
            // A client with the same id replaces the lost one, and is then lost in the same way.
            consume(broker, 0).close();
        }
        GoldenSegment.keep(GOLDEN, directory);
    }
}
