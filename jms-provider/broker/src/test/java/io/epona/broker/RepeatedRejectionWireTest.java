package io.epona.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.settings.DestinationLimits;
import io.epona.broker.settings.DestinationLimits.AtLimit;
import io.epona.broker.settings.DestinationSettings;
import io.epona.protocol.wire.SendConfirmedDecoder;
import io.epona.protocol.wire.SendRejectedDecoder;
import io.epona.protocol.wire.SessionOpenedDecoder;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A send that was rejected is not confirmed when a client that has missed the rejection repeats it after a restart. */
class RepeatedRejectionWireTest {
    private static final int SEND_TIMEOUT_MS = 1;

    @TempDir
    Path directory;

    @Test
    void shouldNotConfirmATimedOutSendBecauseALaterOneWasRejected() throws Exception {
        try (EponaBroker broker = start();
                WireClient client = open(broker, false)) {
            client.send(1, 1, false, "full", "stored").read(SendConfirmedDecoder.TEMPLATE_ID);
            client.send(1, 2, false, "full", "timed out").read(SendRejectedDecoder.TEMPLATE_ID);
            client.send(1, 3, false, "", "without a destination").read(SendRejectedDecoder.TEMPLATE_ID);
        }

        try (EponaBroker broker = start();
                WireClient client = open(broker, true)) {
            int response = client.send(1, 2, false, "full", "timed out").read().template();
            while (response != SendConfirmedDecoder.TEMPLATE_ID && response != SendRejectedDecoder.TEMPLATE_ID) {
                response = client.read().template();
            }

            assertEquals(SendRejectedDecoder.TEMPLATE_ID, response);
        }
    }

    private EponaBroker start() throws Exception {
        DestinationLimits one = new DestinationLimits(1, 0, 0, AtLimit.BLOCK);
        return EponaBroker.builder()
                .dataDirectory(directory)
                .port(0)
                .destinations(DestinationSettings.DEFAULT.with("full", DeliveryPolicy.DEFAULT, one))
                .start();
    }

    private static WireClient open(EponaBroker broker, boolean isResumed) throws IOException {
        WireClient client =
                new WireClient(broker.port()).hello(1, isResumed, "").openSession(1, 1, SEND_TIMEOUT_MS);
        client.read(SessionOpenedDecoder.TEMPLATE_ID);
        return client;
    }
}
