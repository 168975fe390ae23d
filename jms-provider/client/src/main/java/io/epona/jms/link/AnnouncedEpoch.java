package io.epona.jms.link;

import io.epona.protocol.wire.WelcomeDecoder;

/**
 * The site epoch in a broker's {@code Welcome}. All fields are 0 without sites.
 *
 * @param forcedMs identifies the last forced promotion; 0 if there was none
 */
record AnnouncedEpoch(long deploymentId, long number, long forcedMs) {
    private static final AnnouncedEpoch NONE = new AnnouncedEpoch(0, 0, 0);

    static AnnouncedEpoch of(WelcomeDecoder welcome) {
        return new AnnouncedEpoch(welcome.deploymentId(), welcome.siteEpoch(), welcome.forcedPromotionMs());
    }

    /**
     * Whether another epoch supersedes this one. Two promoted sites may have the same number, so the time of the
     * promotion breaks a tie, and clients do not alternate between them.
     */
    boolean isBefore(AnnouncedEpoch other) {
        return number < other.number || number == other.number && forcedMs < other.forcedMs;
    }
}
