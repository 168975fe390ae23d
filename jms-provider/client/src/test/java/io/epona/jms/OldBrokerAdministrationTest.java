package io.epona.jms;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.wire.StepDownDecoder;
import jakarta.jms.JMSException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** A broker ends the connection on a frame that it does not know, so the client must not send one. */
class OldBrokerAdministrationTest {
    @Test
    void shouldRejectRequestsThatTheBrokerLacks() throws Exception {
        try (FakeBroker broker = new FakeBroker()) {
            broker.protocolVersion = 8;
            try (EponaAdmin admin = EponaAdmin.connect(broker.uri())) {
                assertTooOld("to reload, restart it instead: protocolVersion=8", admin::reload);
                assertTooOld("for this operation: protocolVersion=8 wanted=9", () -> admin.closeConnection("1"));
                assertTooOld("for this operation: protocolVersion=8 wanted=11", () -> admin.seek("c", "s", "ID:1"));
                assertTooOld("for this operation: protocolVersion=8 wanted=14", () -> admin.stepDown(1));
                assertTooOld(
                        "for this operation: protocolVersion=8 wanted=15",
                        () -> admin.durableSubscriptions().purge("c", "s", "", 1, count -> {}));
            }
        }
    }

    @Test
    void shouldNotResendARequestToAnOlderNodeAfterAFailover() throws Exception {
        try (FakeBroker broker = new FakeBroker().ignore(StepDownDecoder.TEMPLATE_ID);
                EponaAdmin admin = EponaAdmin.connect(broker.uri())) {
            CompletableFuture<JMSException> failure =
                    CompletableFuture.supplyAsync(() -> assertThrows(JMSException.class, () -> admin.stepDown(1)));
            broker.awaitCount("template=" + StepDownDecoder.TEMPLATE_ID, 1);

            broker.protocolVersion = 13;
            broker.cut();

            assertEquals(
                    ErrorCode.NOT_SUPPORTED.label() + " request may have taken effect before a reconnect, and now the"
                            + " broker is too old for this operation: protocolVersion=13 wanted=14",
                    failure.get(Await.DEADLINE_MS, TimeUnit.MILLISECONDS).getMessage());
        }
    }

    private static void assertTooOld(String reason, Executable call) {
        assertEquals(
                ErrorCode.NOT_SUPPORTED.label() + " broker is too old " + reason,
                assertThrows(JMSException.class, call).getMessage());
    }
}
