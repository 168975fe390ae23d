package io.epona.jms.link;

import io.epona.protocol.ErrorCode;
import io.epona.protocol.transport.FrameLink;
import io.epona.protocol.transport.FrameListener;
import org.agrona.DirectBuffer;

/** Ignores all events of a link whose connection attempt was abandoned. */
final class DiscardingFrameListener implements FrameListener {
    /** Closes a new link, and returns its listener. */
    static FrameListener closing(FrameLink link) {
        link.close();
        return new DiscardingFrameListener();
    }

    @Override
    public void onFrame(DirectBuffer buffer, int offset, int length) {}

    @Override
    public void onFramesEnd() {}

    @Override
    public void onMalformed(ErrorCode code, String reason) {}

    @Override
    public void onWritabilityChanged() {}

    @Override
    public void onClosed() {}
}
