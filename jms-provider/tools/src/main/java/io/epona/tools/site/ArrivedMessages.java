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
 * dead-lettered them too. They are compared by a hash of their id and destination, in a paged index. Not thread-safe.
 */
final class ArrivedMessages {
    private static final long MISSING = Long.BYTES;
    private static final long ARRIVED = 2 * Long.BYTES;

    private final PagedMessageIndex hashes;
    private final JournalMessageRecord record = new JournalMessageRecord();

    ArrivedMessages(QueueMemory memory) {
        hashes = new PagedMessageIndex(memory);
    }

    /** Called for each lost message, before {@link #search}. */
    void expect(ExportedMessage lost) {
        if (lost.headers().messageId() != null) {
            hashes.put(hash(lost), MISSING, 0, 0);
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
            long hash = hash(destination, head);
            if (hashes.position(hash) == MISSING) {
                hashes.put(hash, ARRIVED, 0, 0);
            }
        }
    }

    boolean hasArrived(ExportedMessage lost) {
        return hashes.position(hash(lost)) == ARRIVED;
    }

    private static long hash(ExportedMessage entry) {
        boolean isWildcard = DestinationUri.parse(entry.destination()).isWildcard();
        return hash(
                isWildcard && entry.state() instanceof QueuedMessageState state
                        ? state.jmsDestination()
                        : entry.destination(),
                entry);
    }

    private static long hash(String destination, ExportedMessage message) {
        UUID digest = UUID.nameUUIDFromBytes(
                (message.headers().messageId() + " " + destination).getBytes(StandardCharsets.UTF_8));
        return Math.max(1, digest.getLeastSignificantBits() & (1L << MessageNumbers.BITS) - 1);
    }
}
