package io.epona.broker.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;

class DeliveryPolicyTest {
    @Test
    void shouldSetEachValueByItsName() {
        DeliveryPolicy policy = DeliveryPolicy.DEFAULT
                .withMaxDeliveries(5)
                .withRedeliveryDelayMs(1_000)
                .withRedeliveryBackoff(3)
                .withMaxRedeliveryDelayMs(9_000)
                .withRedeliveryJitter(0.5)
                .withDeadLetterQueue("dead")
                .withExpiryQueue("expired");

        assertEquals(new DeliveryPolicy(5, 1_000, 3, 9_000, 0.5, "dead", "expired"), policy);
    }

    @Test
    void shouldRejectAValueOutOfItsRange() {
        assertThrows(IllegalArgumentException.class, () -> DeliveryPolicy.DEFAULT.withRedeliveryBackoff(0.5));
    }
}
