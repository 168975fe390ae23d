package io.epona.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.epona.testing.BrokerProcess;
import org.junit.jupiter.api.Test;
import org.springframework.context.ConfigurableApplicationContext;

/** The starter on Java 17, with the broker's jar on the class path. Only {@code .ci/full jdk17} runs it. */
class Java17IT {
    @Test
    void shouldUseARunningBroker() throws Exception {
        assertNotNull(getClass().getResource("/io/epona/broker/EponaBroker.class"));
        try (BrokerProcess broker = BrokerProcess.start("--memory", "--port=0");
                ConfigurableApplicationContext context =
                        TestApplication.with("epona.url=" + broker.uri()).start()) {
            TestApplication.assertRoundTrip(context);
            TestApplication.awaitHealth(context, "UP");
        }
    }

    @Test
    void shouldSayThatTheEmbeddedBrokerNeedsANewerJava() {
        assertEquals(
                "the embedded broker needs Java 25 or later: found=17\n"
                        + "Use a newer Java, or set epona.url to use a running broker.",
                TestApplication.with().failureReport());
    }
}
