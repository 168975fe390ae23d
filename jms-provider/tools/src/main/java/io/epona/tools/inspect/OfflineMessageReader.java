package io.epona.tools.inspect;

import io.epona.broker.effects.HistoryArchivedDecoder;
import io.epona.broker.message.ExternalBody;
import io.epona.broker.storage.body.ExternalBodyStore;
import io.epona.broker.storage.body.StoredBody;
import io.epona.broker.storage.effect.BodyRecordEncoder;
import io.epona.broker.storage.effect.HistoryRunRecord;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.effect.JournalMessageRecord;
import io.epona.buffer.NioBuffer;
import io.epona.journal.JournalSegment;
import io.epona.journal.segment.JournalRecordFormat;
import io.epona.protocol.MessageChecksum;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reads individual messages by record position from a journal that another process may own. Keeps a bounded number of
 * files open. Blocks while it reads. Not thread-safe.
 */
public final class OfflineMessageReader implements Closeable {
    private static final int OPEN_LIMIT = 32;
    private static final int BODY = JournalRecordFormat.HEADER_LENGTH;
    private static final int CHUNK_CONTENT = BODY + BodyRecordEncoder.CONTENT_OFFSET;
    private static final long NO_POSITION = -1;
    private static final long RUN_CACHE_LENGTH = 16 * 1024 * 1024;

    private final Path directory;
    private final ExternalBodyStore bodies;
    private final TreeMap<Long, JournalSegment> segments = new TreeMap<>();
    private final Map<Long, RawJournalSegmentReader> open = new LinkedHashMap<>(OPEN_LIMIT, 0.75f, true);
    private final NioBuffer buffer = new NioBuffer();
    private final JournalMessageRecord stored = new JournalMessageRecord();
    /** The messages of runs, by the run's position and their number. */
    private final Map<Long, Map<Long, StoredMessage>> runs = new LinkedHashMap<>(OPEN_LIMIT, 0.75f, true);

    private long cachedLength;
    /** The position of the record that {@link #stored} wraps, if it is intact. A batch is read and verified once. */
    private long storedPosition = NO_POSITION;

    /**
     * @param segments the journal's segments, as an inspection found them
     * @param bodies as recovered from those segments
     */
    public OfflineMessageReader(Path directory, List<JournalSegment> segments, ExternalBodyStore bodies) {
        this.bodies = bodies;
        this.directory = directory;
        segments.forEach(segment -> this.segments.put(segment.basePosition(), segment));
    }

    /**
     * Reads a message.
     *
     * @param number selects the message if the record is a batch, or a run of retained messages
     * @param position the position of its record, which is never reused
     * @return {@link ExportedMessage#DAMAGED} if the message fails its checksum; null if the record no longer exists
     *     because the running broker has compacted its segment
     */
    public ExportedMessage message(long number, long position) throws IOException {
        StoredMessage found = find(number, position);
        return found == null ? null : decode(found);
    }

    /** Like {@link #message}, with only the destination and the headers. */
    public ExportedMessage head(long number, long position) throws IOException {
        StoredMessage found = find(number, position);
        return found == null ? null : headOf(found);
    }

    /** Like {@link #head}, for a message that is in memory. */
    public static ExportedMessage headOf(StoredMessage message) {
        return message.isIntact() ? MessageExportDecoder.readHead(message.decode()) : ExportedMessage.DAMAGED;
    }

    /** Decodes an intact message that is in memory, and has no external body. */
    public static ExportedMessage contentOf(StoredMessage message) {
        return MessageExportDecoder.read(message.decode());
    }

    private StoredMessage find(long number, long position) throws IOException {
        if (position == storedPosition) {
            return stored.seek(number) ? stored.stored() : null;
        } else if (runs.containsKey(position)) {
            return runs.get(position).get(number);
        }
        Map.Entry<Long, JournalSegment> segment = segments.floorEntry(position);
        if (segment == null) {
            // A running broker has deleted the segment while it was being scanned.
            return null;
        }
        ByteBuffer record;
        try {
            RawJournalSegmentReader file = file(segment.getValue());
            record = file.record(file.header().journalId(), position);
            if (record == null) {
                return salvage(file.unverifiedRecord(position), number);
            }
        } catch (NoSuchFileException _) {
            return null;
        }
        buffer.wrap(record);
        int type = JournalRecordFormat.type(buffer, 0);
        if (type == HistoryArchivedDecoder.TEMPLATE_ID) {
            return readRun(position).get(number);
        }
        if (!stored.wrap(type, buffer, BODY)) {
            return null;
        }
        storedPosition = position;
        return find(number, position);
    }

    /** Returns an unharmed message of a damaged batch record, otherwise null. */
    private StoredMessage salvage(ByteBuffer record, long number) {
        if (record == null) {
            return null;
        }
        buffer.wrap(record);
        boolean isUnharmed = stored.wrapDamaged(buffer, BODY, buffer.capacity() - BODY) && stored.seek(number);
        return isUnharmed ? stored.stored() : null;
    }

    /** The runs of different destinations are read alternately, so the latest ones are kept. */
    private Map<Long, StoredMessage> readRun(long position) {
        Map<Long, StoredMessage> messages = new HashMap<>();
        HistoryRunRecord run = new HistoryRunRecord();
        run.wrap(buffer, BODY);
        while (run.next()) {
            NioBuffer copy = new NioBuffer();
            copy.wrap(run.message().bytes());
            messages.put(
                    run.number(),
                    new StoredMessage(
                            copy, 0, run.message().length(), run.message().checksum()));
            cachedLength += run.message().length();
        }
        runs.put(position, messages);
        while (cachedLength > RUN_CACHE_LENGTH && runs.size() > 1) {
            runs.remove(runs.keySet().iterator().next()).values().forEach(each -> cachedLength -= each.length());
        }
        return messages;
    }

    /** Decodes a message that is in memory, with the same result as {@link #message}. */
    public ExportedMessage decode(StoredMessage message) throws IOException {
        if (!message.isIntact()) {
            return ExportedMessage.DAMAGED;
        }
        ExternalBody body = message.externalBody();
        try {
            return body == null ? MessageExportDecoder.read(message.decode()) : decodeWithBody(message, body);
        } catch (NoSuchFileException _) {
            return null;
        }
    }

    private ExportedMessage decodeWithBody(StoredMessage head, ExternalBody reference) throws IOException {
        byte[] prefix = reference.prefix(head.buffer(), head.offset(), head.length());
        byte[] whole = Arrays.copyOf(prefix, prefix.length + reference.length());
        StoredBody body = bodies.find(reference.id());
        for (int index = 0; body != null && index < body.chunkCount(); index++) {
            long position = body.position(index);
            Map.Entry<Long, JournalSegment> segment =
                    position == StoredBody.MISSING ? null : segments.floorEntry(position);
            ByteBuffer record = segment == null ? null : readChunk(segment.getValue(), position);
            if (record == null && segment != null) {
                // The scan found it intact, so a running broker has recycled the file.
                return null;
            }
            if (record != null) {
                record.get(CHUNK_CONTENT, whole, prefix.length + body.offset(index), body.length(index));
            }
        }
        StoredMessage message = StoredMessage.of(whole);
        return MessageChecksum.matches(reference.checksumWith(prefix), message.buffer(), 0, whole.length)
                ? MessageExportDecoder.read(message.decode())
                : ExportedMessage.DAMAGED;
    }

    private ByteBuffer readChunk(JournalSegment segment, long position) throws IOException {
        RawJournalSegmentReader file = file(segment);
        return file.record(file.header().journalId(), position);
    }

    /** Returns the file for a read, which overwrites the last record. */
    private RawJournalSegmentReader file(JournalSegment segment) throws IOException {
        storedPosition = NO_POSITION;
        RawJournalSegmentReader file = open.get(segment.basePosition());
        if (file == null) {
            if (open.size() == OPEN_LIMIT) {
                Map.Entry<Long, RawJournalSegmentReader> eldest =
                        open.entrySet().iterator().next();
                open.remove(eldest.getKey());
                eldest.getValue().close();
            }
            file = RawJournalSegmentReader.open(directory.resolve(segment.file()), segment.basePosition());
            open.put(segment.basePosition(), file);
        }
        return file;
    }

    @Override
    public void close() throws IOException {
        for (RawJournalSegmentReader file : open.values()) {
            file.close();
        }
    }
}
