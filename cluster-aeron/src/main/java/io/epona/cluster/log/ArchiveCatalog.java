package io.epona.cluster.log;

import io.aeron.archive.ArchiveMarkFile;
import io.aeron.archive.codecs.CatalogHeaderDecoder;
import io.aeron.archive.codecs.RecordingDescriptorDecoder;
import io.aeron.archive.codecs.RecordingDescriptorEncoder;
import io.aeron.archive.codecs.RecordingDescriptorHeaderDecoder;
import io.aeron.archive.codecs.RecordingDescriptorHeaderEncoder;
import io.aeron.archive.codecs.RecordingState;
import io.epona.broker.replica.ResyncException;
import io.epona.broker.replica.ResyncReason;
import io.epona.journal.disk.DirectoryEntries;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.agrona.SemanticVersion;
import org.agrona.concurrent.UnsafeBuffer;

/** The catalog of Aeron's archive, whose own class is not public. Read once; for one thread. */
final class ArchiveCatalog {
    static final String FILE_NAME = "archive.catalog";

    private static final int HEADER_LENGTH = RecordingDescriptorHeaderDecoder.BLOCK_LENGTH;
    private static final int ALIGNMENT = 64;

    private final Path archive;
    private final byte[] bytes;
    private final Map<Long, Recording> recordings = new LinkedHashMap<>();
    private final Map<Long, Integer> offsets = new HashMap<>();

    /** @throws ResyncException if its structure is damaged */
    ArchiveCatalog(Path archive) throws IOException {
        this.archive = archive;
        Path file = archive.resolve(FILE_NAME);
        bytes = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
        if (Files.exists(file)) {
            parse();
        }
    }

    private void parse() {
        require(bytes.length >= CatalogHeaderDecoder.BLOCK_LENGTH, 0);
        UnsafeBuffer buffer = new UnsafeBuffer(bytes);
        CatalogHeaderDecoder catalog = new CatalogHeaderDecoder().wrap(buffer, 0, CatalogHeaderDecoder.BLOCK_LENGTH, 0);
        require(SemanticVersion.major(catalog.version()) == ArchiveMarkFile.MAJOR_VERSION, 0);
        require(catalog.alignment() == ALIGNMENT, 0);
        long nextId = 0;
        int offset = CatalogHeaderDecoder.BLOCK_LENGTH;
        while (offset + HEADER_LENGTH <= bytes.length && header(offset).length() != 0) {
            int length = header(offset).length();
            require(length >= RecordingDescriptorDecoder.BLOCK_LENGTH, offset);
            require(
                    length <= bytes.length - offset - HEADER_LENGTH && (HEADER_LENGTH + length) % ALIGNMENT == 0,
                    offset);
            Recording recording = read(offset);
            require(recording.id() == nextId++, offset);
            if (header(offset).stateRaw() == RecordingState.VALID.value()) {
                recordings.put(recording.id(), recording);
                offsets.put(recording.id(), offset);
            }
            offset += HEADER_LENGTH + length;
        }
        require(catalog.nextRecordingId() == nextId, 0);
    }

    private static void require(boolean isSound, int offset) {
        if (!isSound) {
            throw new ResyncException(
                    ResyncReason.RAFT_STATE_LOST, "catalog is damaged: file=" + FILE_NAME + " offset=" + offset);
        }
    }

    private RecordingDescriptorHeaderDecoder header(int offset) {
        return new RecordingDescriptorHeaderDecoder().wrap(new UnsafeBuffer(bytes), offset, HEADER_LENGTH, 0);
    }

    private Recording read(int offset) {
        byte[] entry = entry(offset);
        RecordingDescriptorDecoder fields = new RecordingDescriptorDecoder()
                .wrap(new UnsafeBuffer(entry), 0, RecordingDescriptorDecoder.BLOCK_LENGTH, 0);
        // When Aeron closes a recording after a crash, it leaves the checksum of the open one.
        byte[] open = entry.clone();
        encoder(open).stopPosition(Recording.OPEN).stopTimestamp(Recording.OPEN);
        int expected = header(offset).checksum();
        return new Recording(
                archive,
                fields.recordingId(),
                fields.startPosition(),
                fields.stopPosition(),
                new Recording.Layout(
                        fields.segmentFileLength(),
                        fields.termBufferLength(),
                        fields.initialTermId(),
                        fields.mtuLength()),
                checksum(entry) == expected || checksum(open) == expected);
    }

    private byte[] entry(int offset) {
        int start = offset + HEADER_LENGTH;
        return Arrays.copyOfRange(bytes, start, start + header(offset).length());
    }

    private static RecordingDescriptorEncoder encoder(byte[] entry) {
        return new RecordingDescriptorEncoder().wrap(new UnsafeBuffer(entry), 0);
    }

    private static int checksum(byte[] entry) {
        CRC32C crc = new CRC32C();
        crc.update(entry);
        return (int) crc.getValue();
    }

    /** Empty if there is none, or its entry is damaged. */
    Optional<Recording> find(long id) {
        return Optional.ofNullable(recordings.get(id)).filter(Recording::isIntact);
    }

    Collection<Recording> recordings() {
        return recordings.values();
    }

    /** Records where an open recording ends, so that Aeron does not look for that itself. */
    void close(Recording recording, long stop) throws IOException {
        int offset = offsets.get(recording.id());
        byte[] entry = entry(offset);
        encoder(entry).stopPosition(stop);
        System.arraycopy(entry, 0, bytes, offset + HEADER_LENGTH, entry.length);
        new RecordingDescriptorHeaderEncoder()
                .wrap(new UnsafeBuffer(bytes), offset)
                .checksum(checksum(entry));
        Path draft = Files.write(archive.resolve(FILE_NAME + ".tmp"), bytes);
        new DirectoryEntries().replace(draft, archive.resolve(FILE_NAME));
    }
}
