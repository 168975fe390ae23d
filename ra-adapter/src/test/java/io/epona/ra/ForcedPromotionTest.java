package io.epona.ra;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.jms.EponaConnectionFactory;
import io.epona.testing.Extended;
import jakarta.jms.JMSContext;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A message-driven bean and its connection pool when their site is lost. */
@Extended
class ForcedPromotionTest {
    private static final int TIMEOUT_MS = 60_000;

    @Test
    void shouldReplyAgainAtThePromotedSite(@TempDir Path directory) throws Exception {
        try (SitePair sites = new SitePair(directory)) {
            String uri = sites.awaitBootstrapped();
            try (FakeApplicationServer server = FakeApplicationServer.start(uri)) {
                deployEcho(server);
                assertEquals("before", call(uri, "before"));

                sites.losePrimaryAndPromote();

                assertEquals("after", call(uri, "after"));
            }
        }
    }

    private static void deployEcho(FakeApplicationServer server) throws Exception {
        ServerConnectionFactory pool = server.pool();
        EponaActivationSpec spec = new EponaActivationSpec();
        spec.setDestination("in");
        spec.setMaxSessions(1);
        spec.setResourceAdapter(server.adapter());
        FakeEndpointFactory bean = new FakeEndpointFactory(server.transactions(), 10, message -> {
            try (JMSContext context = pool.createContext()) {
                String text = message.getBody(String.class);
                context.createProducer().send(context.createQueue(text), text);
            }
        });
        server.adapter().endpointActivation(bean, spec);
    }

    /** Each call has its own reply queue, since the promotion may undo the last one. */
    private static String call(String uri, String text) {
        try (JMSContext context = new EponaConnectionFactory(uri).createContext()) {
            context.createProducer().send(context.createQueue("in"), text);
            return context.createConsumer(context.createQueue(text)).receiveBody(String.class, TIMEOUT_MS);
        }
    }
}
