package io.epona.protocol.transport;

import org.agrona.DirectBuffer;

/**
 * Previews frames before they are dispatched, to warm the CPU cache. The state that they need may be spread over
 * thousands of objects; loading it for many frames at once overlaps the cache misses. Event loop only.
 */
public interface FrameCacheWarmer {
    /**
     * Previews a complete frame that is about to be dispatched, unless an earlier one closes the link.
     *
     * @param buffer holds the frame, valid during the call; its content has not been validated
     * @param offset of the SBE header
     * @param length of SBE header and body, at least 8
     */
    void preview(DirectBuffer buffer, int offset, int length);

    /** Loads the state for the previewed frames; the first of them is dispatched next. */
    void fetch();
}
