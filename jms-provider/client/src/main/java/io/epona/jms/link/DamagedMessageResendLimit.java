package io.epona.jms.link;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Bounds how often one message may be damaged in transit. Each message has its own count, so that a noisy link that makes
 * progress is never given up. Event loop only.
 */
final class DamagedMessageResendLimit {
    static final int MAX_ATTEMPTS = 5;

    private static final int MAX_MESSAGES = 1_000;

    private final Map<String, Integer> failures = new LinkedHashMap<>();

    /**
     * Counts a failed attempt.
     *
     * @param reason names the message, and is the same each time that this message is damaged
     * @return whether there may be another attempt
     */
    boolean mayRetry(String reason) {
        int count = failures.merge(reason, 1, Integer::sum);
        if (failures.size() > MAX_MESSAGES) {
            failures.remove(failures.keySet().iterator().next());
        }
        return count < MAX_ATTEMPTS;
    }
}
