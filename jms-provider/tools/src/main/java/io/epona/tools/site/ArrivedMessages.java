package io.epona.tools.site;

import io.epona.broker.message.MessageNumbers;
import io.epona.broker.message.queue.QueueMemory;
import io.epona.broker.storage.effect.JournalMessageRecord;
import io.epona.tools.inspect.ExportedMessage;
import io.epona.tools.inspect.OfflineMessageReader;
import io.epona.tools.inspect.PagedMessageIndex;
import io.epona.tools.transfer.DestinationUri;
import io.epona.tools.transfer.QueuedMessageState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/**
 * Finds the lost messages that have reached the new site since its promotion: by an earlier import, or because it has
 * dead-lettered them too. They are compared by a hash of their id, destination, timestamp and body, in a paged index: an AMQP sender
 * chooses its ids, and may use one again. An external body is not compared, since it may be deleted. Not thread-safe.
 */
final class ArrivedMessages {
    private static final long MISSING = Long.BYTES;
    private static final long ARRIVED = 2 * Long.BYTES;
    private static final long FNV_PRIME = 0x100000001b3L;

    private final PagedMessageIndex hashes;
    private final JournalMessageRecord record = new JournalMessageRecord();

    ArrivedMessages(QueueMemory memory) {
        hashes = new PagedMessageIndex(memory);
    }

    /** Called for each lost message, before {@link #search}. */
    void expect(ExportedMessage lost) {
        if (lost.headers().messageId() != null) {
            hashes.put(hash(key(lost)), MISSING, 0, 0);
            hashes.put(hash(key(lost), lost.body()), MISSING, 0, 0);
        }
    }

    /** @param markPosition 0 if the mark is dropped; compaction's copies then stand in for the sends that are dropped with it */
    void search(SiteLog newSite, long markPosition) throws IOException {
        newSite.read(view -> {
            if (view.position() > markPosition
                    && record.wrap(view)
                    && !record.isSpilled()
                    && (record.isAdded() || record.isRelocated() && markPosition == 0)) {
                do {
                    note(newSite);
                } while (record.next());
            }
        });
    }

    private void note(SiteLog newSite) {
        ExportedMessage head = OfflineMessageReader.headOf(record.stored());
        if (!head.isDamaged() && record.targets().count() > 0) {
            String destination = newSite.queue(record.targets().queue(0))
                    .map(DestinationUri::toString)
                    .orElse(head.destination());
            String key = key(destination, head);
            long hash = hash(key);
            if (hashes.position(hash) == MISSING && record.stored().externalBody() == null) {
                hash = hash(key, OfflineMessageReader.bodyOf(record.stored()));
            }
            if (hashes.position(hash) == MISSING) {
                hashes.put(hash, ARRIVED, 0, 0);
            }
        }
    }

    boolean hasArrived(ExportedMessage lost) {
        long head = hashes.position(hash(key(lost)));
        return head == ARRIVED || head == MISSING && hashes.position(hash(key(lost), lost.body())) == ARRIVED;
    }

    private static String key(ExportedMessage entry) {
        boolean isWildcard = DestinationUri.parse(entry.destination()).isWildcard();
        return key(
                isWildcard && entry.state() instanceof QueuedMessageState state
                        ? state.jmsDestination()
                        : entry.destination(),
                entry);
    }

    private static String key(String destination, ExportedMessage message) {
        return message.headers().messageId() + " " + destination + " "
                + message.headers().timestamp();
    }

    private static long hash(String key, ExportedMessage.Body body) {
        return hash(key + " " + checksum(String.valueOf(body.content() == null ? body.malformed() : body.content())));
    }

    /** Does not copy the text, which may take much of the heap. */
    private static long checksum(String text) {
        return text.chars().asLongStream().reduce(text.length(), (sum, each) -> (sum ^ each) * FNV_PRIME);
    }

    private static long hash(String text) {
        UUID digest = UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8));
        return Math.max(1, digest.getLeastSignificantBits() & (1L << MessageNumbers.BITS) - 1);
    }
}
