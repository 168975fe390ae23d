package io.epona.bridge.provider;

import static io.epona.bridge.provider.Reflection.call;

import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Finds the AMQP messages at the head of a queue whose body has several sections. Artemis gives its own client only the
 * first, and no sign of the others. An AMQP browser gets them all, but not the broker's id of the message, so the check
 * browses with both protocols, and matches the messages by a checksum of their first section. If two have the same one,
 * and either has more, neither is complete.
 *
 * <p>No browser shows a message that is in flight, so the caller must hold none that it wants checked. Nor may
 * another consumer: the AMQP browser would miss its message, and could take a later one with the same first section for
 * it. A consumer that comes and goes unnoticed can spoil one pass of that browser, so two passes must agree.
 */
final class ArtemisSectionCheck {
    /**
     * In a filter, every AMQP message has a group sequence, whereas a core message has it under another name. Core
     * messages must not reach the AMQP browser: the broker would dead-letter one that it cannot convert.
     */
    private static final String STORED_AS_AMQP = "JMSXGroupSeq IS NOT NULL";

    /** A client has received such a message in its converted form, and has sent that again. */
    private static final String STORED_AS_CORE =
            "JMSXGroupSeq IS NULL AND " + ArtemisMessages.AMQP_ENCODING + " IS NOT NULL";

    private static final int WINDOW_COUNT = 10_000;
    private static final long WINDOW_BYTES = 64L * 1024 * 1024;

    /** For a message that another consumer has taken between the two browsers. */
    private static final long IDLE_MS = 500;

    private static final long MAX_IDLE_MS = 10_000;

    private final Session session;
    private final Object coreSession;
    private final String queue;
    private final String filter;
    private final Set<Long> complete = new HashSet<>();
    private final Set<Long> truncated = new HashSet<>();

    /** @param checksums by message id, of those that may be truncated */
    private record Window(Map<Long, Long> checksums, int messageCount) {}

    /** Throws if the queue has a consumer besides the caller's. */
    interface ConsumerCheck {
        void run() throws JMSException;
    }

    /**
     * @param queue {@code address::queue}
     * @param filter the consumer's; null for none
     */
    ArtemisSectionCheck(Session session, String queue, String filter) throws JMSException {
        this.session = session;
        this.queue = queue;
        this.filter = filter == null ? "" : " AND (" + filter + ")";
        coreSession = call(session, "getCoreSession");
    }

    boolean isComplete(long id) {
        return complete.contains(id);
    }

    boolean isTruncated(long id) {
        return truncated.contains(id);
    }

    long[] truncatedIds() {
        return truncated.stream().mapToLong(Long::longValue).sorted().toArray();
    }

    /**
     * Replaces the results with those for the queue's present head. Blocks.
     *
     * @param id the message that is expected there
     * @param effort from 1; multiplies the length of the head, and the wait for a missing message
     * @throws IOException if the queue cannot be browsed with AMQP
     */
    void run(long id, int effort, ConsumerCheck consumers) throws JMSException, IOException {
        complete.clear();
        truncated.clear();
        Window window = browse(STORED_AS_AMQP, id, effort);
        if (!window.checksums().containsKey(id)) {
            complete.addAll(browse(STORED_AS_CORE, id, effort).checksums().keySet());
        }
        if (!window.checksums().isEmpty() && !complete.contains(id)) {
            consumers.run();
            Map<Long, Boolean> first = browseAmqp(window, effort);
            consumers.run();
            Map<Long, Boolean> second = browseAmqp(window, effort);
            consumers.run();
            window.checksums().forEach((each, checksum) -> {
                if (first.getOrDefault(checksum, false) || second.getOrDefault(checksum, false)) {
                    truncated.add(each);
                } else if (first.containsKey(checksum) && second.containsKey(checksum)) {
                    complete.add(each);
                }
            });
        }
    }

    /** Throws if the queue cannot be browsed with AMQP. The browser has no credit, so it gets no message. */
    void probe() throws IOException {
        try (AmqpBrowser browser = new AmqpBrowser()) {
            browser.open(coreSession, queue, "FALSE");
        } catch (JMSException | RuntimeException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private Window browse(String kind, long id, int effort) throws JMSException {
        Map<Long, Long> checksums = new HashMap<>();
        int count = 0;
        long bytes = 0;
        int skips = 0;
        Object browser = call(coreSession, "createConsumer", queue, kind + filter, true);
        try {
            while (count < (long) WINDOW_COUNT * effort && bytes < WINDOW_BYTES * effort) {
                Object core = call(browser, "receiveImmediate");
                if (core != null) {
                    long size = ArtemisMessages.bodySize(core);
                    if (ArtemisMessages.mayBeTruncated(core) && size <= ArtemisMessages.MAX_BODY_SIZE) {
                        checksums.put((Long) call(core, "getMessageID"), ArtemisMessages.checksum(core, session));
                    }
                    count++;
                    bytes += size;
                    skips = 0;
                } else if (checksums.containsKey(id) || ++skips > ArtemisMessages.MAX_SKIPS_IN_A_ROW) {
                    break;
                }
            }
        } finally {
            call(browser, "close");
        }
        return new Window(checksums, count);
    }

    /**
     * By checksum, whether a message has more sections. Ends once it has seen each checksum as often as the window has
     * it.
     */
    private Map<Long, Boolean> browseAmqp(Window window, int effort) throws JMSException, IOException {
        Map<Long, Integer> missing = new HashMap<>();
        window.checksums().values().forEach(checksum -> missing.merge(checksum, 1, Integer::sum));
        missing.remove(AmqpBodyOutline.NONE);
        Map<Long, Boolean> hasMore = new HashMap<>();
        try (AmqpBrowser browser = new AmqpBrowser()) {
            browser.open(coreSession, queue, STORED_AS_AMQP + filter);
            // Twice the window leaves room for messages that the core browser has skipped, or that have overtaken
            // others.
            for (int count = 0; !missing.isEmpty() && count < 2L * WINDOW_COUNT * effort; count++) {
                int credit = Math.max(1, window.messageCount() - count);
                AmqpBodyOutline outline = browser.next(credit, Math.min(MAX_IDLE_MS, IDLE_MS * effort));
                if (outline == null) {
                    break;
                } else if (outline.checksum() != AmqpBodyOutline.NONE) {
                    hasMore.merge(outline.checksum(), outline.hasMore(), Boolean::logicalOr);
                    missing.computeIfPresent(outline.checksum(), (_, left) -> left == 1 ? null : left - 1);
                }
            }
        } catch (JMSException | RuntimeException e) {
            throw new IOException(e.getMessage(), e);
        }
        // A checksum that was seen too rarely may also belong to a message that has more.
        missing.keySet().forEach(checksum -> hasMore.remove(checksum, false));
        return hasMore;
    }
}
