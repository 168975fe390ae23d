package io.epona.jms;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MoveSteps;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.wire.MoveMessagesDecoder;
import jakarta.jms.JMSException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A broker ends the connection on a frame that it does not know, so the client must not send one. */
class OldBrokerAdministrationTest {
    private static final String TOO_OLD = "broker is too old for this operation: protocolVersion=30 wanted=31";

    @Test
    void shouldRejectARequestThatTheBrokerLacks() throws Exception {
        try (FakeBroker broker = new FakeBroker()) {
            broker.protocolVersion = 30;
            try (EponaAdmin admin = EponaAdmin.connect(broker.uri())) {
                assertEquals(
                        ErrorCode.NOT_SUPPORTED.label() + " " + TOO_OLD,
                        assertThrows(JMSException.class, () -> MoveSteps.toSubscription(admin))
                                .getMessage());
            }
        }
    }

    @Test
    void shouldNotResendARequestToAnOlderNodeAfterAFailover() throws Exception {
        try (FakeBroker broker = new FakeBroker().ignore(MoveMessagesDecoder.TEMPLATE_ID);
                EponaAdmin admin = EponaAdmin.connect(broker.uri())) {
            CompletableFuture<JMSException> failure = CompletableFuture.supplyAsync(
                    () -> assertThrows(JMSException.class, () -> MoveSteps.toSubscription(admin)));
            broker.awaitCount("template=" + MoveMessagesDecoder.TEMPLATE_ID, 1);

            broker.protocolVersion = 30;
            broker.cut();

            assertEquals(
                    ErrorCode.NOT_SUPPORTED.label() + " request may have taken effect before a reconnect, and now the "
                            + TOO_OLD,
                    failure.get(Await.DEADLINE_MS, TimeUnit.MILLISECONDS).getMessage());
        }
    }
}
