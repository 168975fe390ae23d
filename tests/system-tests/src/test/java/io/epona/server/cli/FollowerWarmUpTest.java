package io.epona.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.epona.broker.users.SecurityAuditLog;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.tls.ServerTls;
import io.epona.protocol.tls.TlsFiles;
import io.epona.testing.Extended;
import io.epona.testing.production.LoopbackTls;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

@Extended
class FollowerWarmUpTest {
    @Test
    void shouldExchangeMessagesAndLeaveNothingInTheAuditLog() throws Exception {
        Logger audit = (Logger) LoggerFactory.getLogger(SecurityAuditLog.LOGGER_NAME);
        Level level = audit.getLevel();
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        AsyncLogger.flush();
        lines.start();
        audit.addAppender(lines);
        audit.setLevel(Level.INFO);
        try {
            assertEquals(120, FollowerWarmUp.run(Optional.empty()));
            AsyncLogger.flush();
        } finally {
            audit.detachAppender(lines);
            audit.setLevel(level);
        }

        assertEquals(List.of(), lines.list);
    }

    @Test
    void shouldExchangeMessagesOverTlsAlthoughTheNodeRequiresClientCertificates() throws Exception {
        TlsFiles files = new TlsFiles(LoopbackTls.certificateAndKey(), null, null, LoopbackTls.trust());

        assertEquals(120, FollowerWarmUp.run(Optional.of(new ServerTls(files, ServerTls.ClientCertificates.REQUIRED))));
    }
}
