package io.epona.bridge.provider;

import static io.epona.bridge.provider.Reflection.call;

import jakarta.jms.JMSException;
import java.time.Clock;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/**
 * Finds the AMQP messages of a queue that Artemis cannot convert for its own client, such as those with a nested map.
 * The broker closes a consumer that meets one, and counts a failed delivery for every message in flight. A browser
 * merely skips it, so these are the messages that management lists and a browser lacks.
 *
 * @param filter the consumer's; null for none
 */
record ArtemisScan(ArtemisProvider provider, String queue, String filter) {
    static final String REASON = "Artemis cannot convert an AMQP message for its own client";

    /** Artemis's JMS client sets the property, and its messages need no conversion. */
    private static final String CANDIDATES = "_AMQ_ROUTING_TYPE IS NULL";

    private static final Pattern MESSAGE_ID = Pattern.compile("[{,]\"messageID\":\"?(\\d+)");
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(20);
    private static final long EXPIRY_MARGIN_MS = TimeUnit.MINUTES.toMillis(3);

    /**
     * Their ids. Blocks.
     *
     * @throws JMSException also if the user may not manage the broker, or the queue is too long
     */
    long[] find() throws JMSException {
        // A browser also skips what has expired.
        long endMs = Clock.systemUTC().millis() + EXPIRY_MARGIN_MS;
        String candidates = CANDIDATES + " AND (AMQExpiration = 0 OR AMQExpiration > " + endMs + ")"
                + (filter == null ? "" : " AND (" + filter + ")");
        long count = ((Number) provider.manageQueue(queue, "countMessages", candidates)).longValue();
        // A list costs the broker much memory, so it is requested only if a message is missing.
        if (count == 0 || browse(candidates, count).length >= count) {
            return new long[0];
        }
        long[] listed = list(candidates);
        long[] browsed = browse(candidates, listed.length);
        // Another consumer may have taken some meanwhile.
        long[] remaining = list(candidates);
        return LongStream.of(listed)
                .filter(id -> Arrays.binarySearch(browsed, id) < 0 && Arrays.binarySearch(remaining, id) >= 0)
                .toArray();
    }

    /** The sorted ids. */
    private long[] list(String candidates) throws JMSException {
        return MESSAGE_ID
                .matcher(String.valueOf(provider.manageQueue(queue, "listMessagesAsJSON", candidates)))
                .results()
                .mapToLong(match -> Long.parseLong(match.group(1)))
                .sorted()
                .toArray();
    }

    /** The sorted ids. A skipped message may look like the queue's end, so it asks once for each that is expected. */
    private long[] browse(String candidates, long expectedCount) throws JMSException {
        LongStream.Builder ids = LongStream.builder();
        long startNs = System.nanoTime();
        try (ProviderSession connection = provider.connect(false, null)) {
            Object browser =
                    call(call(connection.session(), "getCoreSession"), "createConsumer", queue, candidates, true);
            Object core = null;
            for (long i = 0; i < expectedCount || core != null; i++) {
                core = call(browser, "receiveImmediate");
                if (core != null) {
                    ids.add((Long) call(core, "getMessageID"));
                }
                if (System.nanoTime() - startNs > TIMEOUT_NS) {
                    throw new JMSException("search for the message timed out: queue=" + queue);
                }
            }
        }
        return ids.build().sorted().toArray();
    }
}
