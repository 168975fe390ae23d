package io.epona.cluster.log;

import io.aeron.archive.ArchiveMarkFile;
import io.aeron.archive.codecs.CatalogHeaderDecoder;
import io.aeron.archive.codecs.CatalogHeaderEncoder;
import io.aeron.archive.codecs.RecordingDescriptorDecoder;
import io.aeron.archive.codecs.RecordingDescriptorEncoder;
import io.aeron.archive.codecs.RecordingDescriptorHeaderDecoder;
import io.aeron.archive.codecs.RecordingDescriptorHeaderEncoder;
import io.aeron.archive.codecs.RecordingState;
import io.epona.broker.replica.NodeResyncReason;
import io.epona.broker.replica.NodeResyncRequiredException;
import io.epona.buffer.NioBuffer;
import io.epona.files.FileStatus;
import io.epona.journal.disk.DurableFileOperations;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.zip.CRC32C;
import org.agrona.SemanticVersion;

/** The catalog of Aeron's archive, whose own class is not public. Read once; for one thread. */
final class AeronArchiveCatalog {
    static final String FILE_NAME = "archive.catalog";

    private static final int HEADER_LENGTH = RecordingDescriptorHeaderDecoder.BLOCK_LENGTH;
    private static final int ALIGNMENT = 64;

    private final Path archive;
    private final byte[] bytes;
    private final Map<Long, AeronArchiveRecording> recordings = new LinkedHashMap<>();
    private final Map<Long, Integer> offsets = new HashMap<>();
    private int end = CatalogHeaderDecoder.BLOCK_LENGTH;
    private long nextId;

    /** @throws NodeResyncRequiredException if its header is damaged */
    AeronArchiveCatalog(Path archive) throws IOException {
        this.archive = archive;
        Path file = archive.resolve(FILE_NAME);
        boolean exists = FileStatus.exists(file);
        bytes = exists ? Files.readAllBytes(file) : new byte[0];
        if (exists) {
            parse();
        }
    }

    /** Stops at the first entry that makes no sense: a power loss may have torn it, and nothing needs it then. */
    private void parse() {
        if (bytes.length < CatalogHeaderDecoder.BLOCK_LENGTH
                || SemanticVersion.major(catalogHeader().version()) != ArchiveMarkFile.MAJOR_VERSION
                || catalogHeader().alignment() != ALIGNMENT) {
            throw new NodeResyncRequiredException(
                    NodeResyncReason.RAFT_STATE_LOST, "catalog is damaged: file=" + FILE_NAME);
        }
        while (isEntryAt(end)) {
            AeronArchiveRecording recording = read(end);
            if (header(end).stateRaw() == RecordingState.VALID.value()) {
                recordings.put(recording.id(), recording);
                offsets.put(recording.id(), end);
            }
            nextId = recording.id() + 1;
            end += HEADER_LENGTH + header(end).length();
        }
    }

    private boolean isEntryAt(int offset) {
        int room = bytes.length - offset - HEADER_LENGTH;
        int length = room < 0 ? 0 : header(offset).length();
        if (length < RecordingDescriptorDecoder.BLOCK_LENGTH
                || length > room
                || (HEADER_LENGTH + length) % ALIGNMENT != 0) {
            return false;
        }
        AeronArchiveRecording recording = read(offset);
        return recording.id() == nextId || recording.id() > nextId && recording.isIntact();
    }

    private CatalogHeaderDecoder catalogHeader() {
        return new CatalogHeaderDecoder().wrap(wrap(bytes), 0, CatalogHeaderDecoder.BLOCK_LENGTH, 0);
    }

    private RecordingDescriptorHeaderDecoder header(int offset) {
        return new RecordingDescriptorHeaderDecoder().wrap(wrap(bytes), offset, HEADER_LENGTH, 0);
    }

    private AeronArchiveRecording read(int offset) {
        byte[] entry = entry(offset);
        RecordingDescriptorDecoder fields =
                new RecordingDescriptorDecoder().wrap(wrap(entry), 0, RecordingDescriptorDecoder.BLOCK_LENGTH, 0);
        // When Aeron closes a recording after a crash, it leaves the checksum of the open one.
        byte[] open = entry.clone();
        encoder(open).stopPosition(AeronArchiveRecording.OPEN).stopTimestamp(AeronArchiveRecording.OPEN);
        int expected = header(offset).checksum();
        return new AeronArchiveRecording(
                archive,
                fields.recordingId(),
                fields.startPosition(),
                fields.stopPosition(),
                new AeronArchiveRecording.Layout(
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
        return new RecordingDescriptorEncoder().wrap(wrap(entry), 0);
    }

    private static int checksum(byte[] entry) {
        CRC32C crc = new CRC32C();
        crc.update(entry);
        return (int) crc.getValue();
    }

    /** Empty if there is none, or its entry is damaged. */
    Optional<AeronArchiveRecording> find(long id) {
        return Optional.ofNullable(recordings.get(id)).filter(AeronArchiveRecording::isIntact);
    }

    Collection<AeronArchiveRecording> recordings() {
        return recordings.values();
    }

    /**
     * Records where the open recordings end, so that Aeron does not look for that itself, and drops what could not be
     * parsed. Returns when the catalog is durable, even if Aeron's last sync of it has failed.
     *
     * @param stops gives the end of an open recording
     */
    void repair(ToLongFunction<AeronArchiveRecording> stops) throws IOException {
        if (bytes.length == 0) {
            return;
        }
        byte[] before = bytes.clone();
        for (AeronArchiveRecording recording : recordings.values()) {
            if (recording.stop() == AeronArchiveRecording.OPEN) {
                int offset = offsets.get(recording.id());
                byte[] entry = entry(offset);
                encoder(entry).stopPosition(stops.applyAsLong(recording));
                System.arraycopy(entry, 0, bytes, offset + HEADER_LENGTH, entry.length);
                new RecordingDescriptorHeaderEncoder().wrap(wrap(bytes), offset).checksum(checksum(entry));
            }
        }
        Arrays.fill(bytes, end, bytes.length, (byte) 0);
        new CatalogHeaderEncoder().wrap(wrap(bytes), 0).nextRecordingId(nextId);
        deleteOrphans();
        if (Arrays.equals(before, bytes)) {
            DurableFileOperations.rewrite(archive.resolve(FILE_NAME), 0, end);
        } else {
            new DurableFileOperations().write(archive.resolve(FILE_NAME), bytes);
        }
    }

    /** A new recording would take the id of a dropped entry, and find its files. */
    private void deleteOrphans() throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(archive, "[0-9]*-*.rec")) {
            for (Path file : files) {
                if (!recordings.containsKey(
                        Long.parseLong(file.getFileName().toString().split("-", 2)[0]))) {
                    Files.delete(file);
                }
            }
        }
    }

    private static NioBuffer wrap(byte[] content) {
        NioBuffer buffer = new NioBuffer();
        buffer.wrap(content);
        return buffer;
    }
}
