package io.epona.tools.site;

import io.epona.broker.effects.MessageHeaderDecoder;
import io.epona.broker.effects.PendingCommittedDecoder;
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
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.LongPredicate;

/**
 * Finds the lost messages that have reached the new site since its promotion: by an earlier import, or because it has
 * dead-lettered them too. They are compared by a hash of their id, destination, timestamp and body, in a paged index:
 * an AMQP sender chooses its ids, and may use one again. An external body is not compared, since it may be deleted.
 * Without an id, the other headers and the properties are compared too. Each arrival accounts for one lost message. Not
 * thread-safe.
 */
final class ArrivedMessages {
    /**
     * The factor by which counts are scaled. The indexes store a count in place of a journal position, which must be
     * aligned.
     */
    private static final long UNIT = Long.BYTES;

    private static final long FNV_PRIME = 0x100000001b3L;

    private final QueueMemory memory;
    private final LongPredicate isOldProducer;
    private final PagedMessageIndex expected;
    private final PagedMessageIndex arrivals;
    private final PagedMessageIndex claims;
    private final PagedMessageIndex similar;
    private final JournalMessageRecord record = new JournalMessageRecord();

    enum Match {
        NONE,
        /** An equal message has reached the new site, but it may not be the lost one. */
        SIMILAR,
        ARRIVED
    }

    private record Route(long transaction, int destination) {}

    /** @param isOldProducer whether a session has sent to the old site */
    ArrivedMessages(QueueMemory memory, LongPredicate isOldProducer) {
        this.memory = memory;
        this.isOldProducer = isOldProducer;
        expected = new PagedMessageIndex(memory);
        arrivals = new PagedMessageIndex(memory);
        claims = new PagedMessageIndex(memory);
        similar = new PagedMessageIndex(memory);
    }

    /** Called for each lost message, before {@link #search}. */
    void expect(ExportedMessage lost) {
        increment(expected, hash(key(lost)));
        increment(expected, hash(key(lost), lost));
    }

    /**
     * Searches the new site's log for the expected messages.
     *
     * @param markPosition the position of the promotion's mark. It is 0 if compaction has dropped the mark, and
     *     compaction's copies of messages then count as sends
     * @param isOtherShard whether equal messages may be those of another shard's report
     */
    void search(SiteLog newSite, long markPosition, boolean isOtherShard) throws IOException {
        Map<Route, Long> shifts = findLargeCommits(newSite, markPosition);
        // Compaction repeats a message under its number.
        PagedMessageIndex seen = new PagedMessageIndex(memory);
        newSite.read(view -> {
            if (!record.wrap(view) || record.isSpilled()) {
                return;
            }
            if (record.transaction() != 0) {
                Long shift = shifts.get(new Route(record.transaction(), record.destination()));
                if (shift != null) {
                    note(newSite.queue(record.destination()), shift + record.number(), seen, isOtherShard);
                }
            } else if (view.position() > markPosition && (record.isAdded() || markPosition == 0)) {
                do {
                    if (record.targets().count() > 0) {
                        note(newSite.queue(record.targets().queue(0)), record.number(), seen, isOtherShard);
                    }
                } while (record.next());
            }
        });
        seen.discard();
    }

    /** Returns the offsets from a message's ordinal in its transaction to its number. */
    private static Map<Route, Long> findLargeCommits(SiteLog newSite, long markPosition) throws IOException {
        Map<Route, Long> shifts = new HashMap<>();
        newSite.read(view -> {
            if (view.position() > markPosition && view.type() == PendingCommittedDecoder.TEMPLATE_ID) {
                PendingCommittedDecoder commit = new PendingCommittedDecoder()
                        .wrapAndApplyHeader(view.buffer(), view.offset(), new MessageHeaderDecoder());
                commit.routes()
                        .forEach(route ->
                                shifts.put(new Route(commit.transaction(), (int) route.destination()), commit.shift()));
            }
        });
        return shifts;
    }

    private void note(Optional<DestinationUri> queue, long number, PagedMessageIndex seen, boolean isOtherShard) {
        ExportedMessage head = OfflineMessageReader.headOf(record.stored());
        if (head.isDamaged()) {
            return;
        }
        String key = key(queue.map(DestinationUri::toString).orElse(head.destination()), head);
        long hash = hash(key);
        if (count(expected, hash) > 0 && record.stored().externalBody() == null) {
            hash = hash(key, OfflineMessageReader.contentOf(record.stored()));
        }
        if (count(expected, hash) > 0 && seen.put(number, UNIT, 0, 0)) {
            boolean isSame = isOtherShard
                    ? queue.isPresent() && head.headers().messageId() != null
                    : isIdentified(head.headers());
            increment(isSame ? arrivals : similar, hash);
        }
    }

    /**
     * Whether an arrived message can be told from equal ones. Without an id, its timestamp is not always enough: a lost
     * message may share it with one that was replicated, or that a resumed session has sent.
     */
    private boolean isIdentified(ExportedMessage.Headers headers) {
        return headers.messageId() != null
                || headers.timestamp() != null
                        && headers.timestamp() != 0
                        && record.stored().externalBody() == null
                        && !record.isRelocated()
                        && !isOldProducer.test(record.producerId());
    }

    /**
     * Matches a lost message with an arrival that no earlier one has claimed. Called once for each lost message, oldest
     * first.
     */
    Match claim(ExportedMessage lost) {
        long head = hash(key(lost));
        if (count(expected, head) == 0) {
            return Match.NONE;
        }
        long whole = hash(key(lost), lost);
        if (claim(whole, count(arrivals, whole)) || claim(head, count(arrivals, head))) {
            return Match.ARRIVED;
        }
        boolean isSimilar = claim(whole, count(arrivals, whole) + count(similar, whole))
                || claim(head, count(arrivals, head) + count(similar, head));
        return isSimilar ? Match.SIMILAR : Match.NONE;
    }

    private boolean claim(long hash, long limit) {
        boolean isLeft = count(claims, hash) < limit;
        if (isLeft) {
            increment(claims, hash);
        }
        return isLeft;
    }

    private static long count(PagedMessageIndex counts, long hash) {
        return Math.max(0, counts.position(hash)) / UNIT;
    }

    private static void increment(PagedMessageIndex counts, long hash) {
        counts.put(hash, (count(counts, hash) + 1) * UNIT, 0, 0);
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
        ExportedMessage.Headers headers = message.headers();
        Object identity = headers.messageId() != null
                ? headers.messageId()
                : Arrays.asList(
                        headers.correlationId(),
                        headers.correlationIdBytes(),
                        headers.type(),
                        headers.replyTo(),
                        headers.priority(),
                        headers.expiration());
        return identity + " " + destination + " " + headers.timestamp();
    }

    private static long hash(String key, ExportedMessage message) {
        ExportedMessage.Body body = message.body();
        String properties = message.headers().messageId() == null ? body.kind() + message.properties() : "";
        return hash(key + " " + checksum(properties) + " "
                + checksum(String.valueOf(body.content() == null ? body.malformed() : body.content())));
    }

    /** Hashes a text without copying it, since it may take much of the heap. */
    private static long checksum(String text) {
        return text.chars().asLongStream().reduce(text.length(), (sum, each) -> (sum ^ each) * FNV_PRIME);
    }

    private static long hash(String text) {
        UUID digest = UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8));
        return Math.max(1, digest.getLeastSignificantBits() & (1L << MessageNumbers.BITS) - 1);
    }
}
