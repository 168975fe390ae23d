package io.epona.server.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import org.junit.jupiter.api.Test;

class CommandErrorReporterTest {
    @Test
    void shouldJoinAMultiLineMessage() {
        assertEquals(
                "write failed: disk full", CommandErrorReporter.cause(new IOException("write failed:\n  disk full")));
    }

    @Test
    void shouldDescribeAFileErrorWhoseMessageIsOnlyThePath() {
        assertEquals(
                "cannot access: file=orders.txt cause=No such file or directory",
                CommandErrorReporter.cause(new NoSuchFileException("orders.txt")));
    }

    @Test
    void shouldNameTheExceptionIfItHasNoMessage() {
        assertEquals("IOException", CommandErrorReporter.cause(new IOException()));
    }

    @Test
    void shouldReportTheRootCause() {
        IOException failure = new IOException("sync failed", new IOException("x", new IOException("disk gone")));

        assertEquals("sync failed cause=disk gone", CommandErrorReporter.rootCause(failure));
        assertEquals("disk gone", CommandErrorReporter.rootCause(new IOException("disk gone")));
    }

    @Test
    void shouldExplainAMissingSegment() {
        assertEquals(
                "segment was deleted while the command was running, run it again: file=/data/0000000000000000.epj",
                CommandErrorReporter.cause(new NoSuchFileException("/data/0000000000000000.epj")));
    }
}
