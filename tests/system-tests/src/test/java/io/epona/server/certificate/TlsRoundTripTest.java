package io.epona.server.certificate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import io.epona.protocol.tls.ServerTls;
import io.epona.protocol.tls.ServerTls.ClientCertificates;
import io.epona.protocol.tls.TlsFiles;
import io.epona.system.proxy.RoundTripCounter;
import io.epona.testing.Extended;
import io.epona.testing.production.Login;
import io.epona.testing.production.LoopbackTls;
import io.epona.testing.production.ProductionConditions;
import jakarta.jms.JMSContext;
import org.junit.jupiter.api.Test;

/** Guards the round trips of a connection per send over TLS, which the simulation does not have. */
@Extended
class TlsRoundTripTest {
    private static final int ATTEMPTS = 30;

    /** One for TLS, two for the login, and one each for the handshake, the send and the close. */
    private static final int EXPECTED = 6;

    @Test
    void shouldAddOneRoundTripToAConnection() throws Exception {
        ServerTls tls =
                new ServerTls(new TlsFiles(LoopbackTls.certificateAndKey(), null, null, null), ClientCertificates.NONE);
        try (EponaBroker broker = EponaBroker.builder()
                .inMemory()
                .port(0)
                .tls(tls)
                .users(ProductionConditions.usersFile())
                .start()) {
            EponaConnectionFactory factory = new EponaConnectionFactory();
            int fewest = Integer.MAX_VALUE;
            for (int i = 0; i < ATTEMPTS && fewest > EXPECTED; i++) {
                try (RoundTripCounter counter = new RoundTripCounter(broker.port())) {
                    factory.setUrl("epona+tls://127.0.0.1:" + counter.port() + "?tlsTrust=" + LoopbackTls.trust());
                    try (JMSContext context = factory.createContext(Login.APPLICATION.user(), Login.PASSWORD)) {
                        context.createProducer().send(context.createQueue("q"), "text");
                    }
                    fewest = Math.min(fewest, counter.count());
                }
            }
            assertEquals(EXPECTED, fewest);
        }
    }
}
