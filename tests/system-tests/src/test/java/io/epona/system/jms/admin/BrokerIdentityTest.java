package io.epona.system.jms.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.epona.broker.EponaBroker;
import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.report.IdentityRow;
import io.epona.protocol.report.ReportType;
import io.epona.server.cli.CliResult;
import io.epona.system.jms.SmallSegmentsTest;
import io.epona.testing.Extended;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The id by which a bridge knows a broker. */
@Extended
class BrokerIdentityTest extends SmallSegmentsTest {
    @TempDir
    private Path copies;

    private static long idOf(String uri) throws JMSException {
        List<IdentityRow> rows = new ArrayList<>();
        try (EponaAdmin admin = EponaAdmin.connect(uri)) {
            admin.forEachRow(ReportType.IDENTITY.name(), "", ReportType.IDENTITY.reading(rows::add));
        }
        return rows.getFirst().brokerId();
    }

    private static void succeed(String... arguments) {
        CliResult result = CliResult.run("", arguments);
        assertEquals(0, result.exitCode(), result::toString);
    }

    @Test
    void shouldSurviveCompactionRestartAndRestore() throws Exception {
        long id = idOf(uri());
        assertNotEquals(0, id);

        try (Connection connection = connect()) {
            awaitDrops(connection.createSession(Session.SESSION_TRANSACTED));
        }
        restartBroker();
        assertEquals(id, idOf(uri()));

        succeed("backup", copies.resolve("backup").toString(), "--url", uri());
        succeed(
                "restore",
                copies.resolve("backup").toString(),
                "--data",
                copies.resolve("data").toString());
        try (EponaBroker restored = store(EponaBroker.builder())
                .dataDirectory(copies.resolve("data"))
                .port(0)
                .start()) {
            assertEquals(id, idOf(restored.uri()));
        }
    }
}
