package io.epona.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class BrokerBuilderTest {
    @Test
    void shouldNotChangeARunningBrokerWhenItIsReused() throws BrokerStartException {
        BrokerBuilder builder = EponaBroker.builder().inMemory().withoutTcp();
        try (EponaBroker first = builder.vmName("reused-builder-1").start();
                EponaBroker second = builder.vmName("reused-builder-2").start()) {
            assertEquals("vm://reused-builder-1", first.uri());
            assertEquals("vm://reused-builder-2", second.uri());
        }
    }
}
