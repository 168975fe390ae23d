package io.epona.server.backup;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.jms.link.BrokerUriAndCredentials;
import io.epona.jms.link.Credentials;
import io.epona.protocol.EponaUri;
import io.epona.protocol.backup.BackupRange;
import io.epona.protocol.backup.BackupSnapshot;
import io.epona.server.cli.CliResult;
import io.epona.testing.Extended;
import java.nio.file.Path;
import java.security.MessageDigest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Extended
class RemoteBackupSourceTest {
    @Test
    void shouldReturnTheChunksThatAreAskedForAfterReadingAheadOfOthers(@TempDir Path data) throws Exception {
        try (EponaBroker broker =
                        EponaBroker.builder().dataDirectory(data).port(0).start();
                RemoteBackupSource source = new RemoteBackupSource(
                        BrokerUriAndCredentials.withoutFactory(EponaUri.parse(broker.uri()), Credentials.ANONYMOUS))) {
            assertEquals(
                    0,
                    CliResult.exitCodeOf(
                            "send", "queue://a", "--count", "100", "--size", "99999", "--url", broker.uri()));
            BackupSnapshot snapshot = source.begin();
            // The first segment is short.
            long start = source.read(new BackupRange(snapshot.id(), snapshot.start(), 0, false))
                    .nextSegment();
            int length = (int) (snapshot.end() - start);
            assertTrue(length > (BackupRange.MAX_PENDING_CHUNKS + 1) * BackupRange.MAX_CHUNK_LENGTH);
            source.read(new BackupRange(snapshot.id(), start + 1, length - 1, false));

            MessageDigest digest = BackupRange.newDigest();
            for (BackupRange rest = new BackupRange(snapshot.id(), start, length, false);
                    rest != null;
                    rest = rest.afterFirstChunk()) {
                digest.update(source.read(rest).content());
            }

            BackupRange whole = new BackupRange(snapshot.id(), start, length, true);
            assertArrayEquals(source.read(whole).content(), digest.digest());
        }
    }
}
