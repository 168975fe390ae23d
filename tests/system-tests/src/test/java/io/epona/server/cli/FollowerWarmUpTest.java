package io.epona.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.protocol.tls.ServerTls;
import io.epona.protocol.tls.TlsFiles;
import io.epona.testing.production.LoopbackTls;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FollowerWarmUpTest {
    @Test
    void shouldExchangeMessagesWithoutTls() throws Exception {
        assertEquals(120, FollowerWarmUp.run(Optional.empty()));
    }

    @Test
    void shouldExchangeMessagesOverTlsAlthoughTheNodeRequiresClientCertificates() throws Exception {
        TlsFiles files = new TlsFiles(LoopbackTls.certificateAndKey(), null, null, LoopbackTls.trust());

        assertEquals(120, FollowerWarmUp.run(Optional.of(new ServerTls(files, ServerTls.ClientCertificates.REQUIRED))));
    }
}
