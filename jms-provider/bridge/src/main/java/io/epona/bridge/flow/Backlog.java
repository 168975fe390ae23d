package io.epona.bridge.flow;

import io.epona.bridge.provider.MessageFeed;
import io.epona.bridge.provider.Provider;
import io.epona.bridge.provider.ProviderSession;
import jakarta.jms.JMSException;
import java.util.OptionalLong;

/**
 * The messages that a flow's source queue has now. Counting them blocks, and needs no target.
 *
 * @param hidden those of the total that a browser has not shown, because they are delayed or in flight
 * @param isHiddenKnown false if the provider does not tell, or the user may not ask
 * @param isTruncated whether the browser may have stopped before the queue's end
 */
public record Backlog(long total, long hidden, boolean isHiddenKnown, boolean isTruncated) {
    /** Asks the broker for the total if it tells, so that a long queue is not read. */
    public static Backlog count(FlowSettings settings, FlowEnds ends) throws JMSException {
        OptionalLong depth = depth(settings, ends);
        return depth.isPresent() ? new Backlog(depth.getAsLong(), 0, true, false) : browse(settings, ends);
    }

    /** Browses the queue, and so tells the hidden messages from the others. */
    public static Backlog browse(FlowSettings settings, FlowEnds ends) throws JMSException {
        long visible = 0;
        try (ProviderSession source = settings.source().connect(false, null)) {
            MessageFeed feed = settings.source().browse(source.session(), ends.source(), settings.selector());
            while (feed.skip()) {
                visible++;
            }
            source.checkConnected();
        }
        return afterBrowsing(settings, ends, visible);
    }

    /** @param visible the number of messages that a browser has just shown */
    static Backlog afterBrowsing(FlowSettings settings, FlowEnds ends, long visible) throws JMSException {
        Provider source = settings.source();
        OptionalLong hidden = source.hiddenCount(ends.source().name());
        OptionalLong depth = depth(settings, ends);
        long total = Math.max(visible + hidden.orElse(0), depth.orElse(0));
        return new Backlog(
                total, total - visible, hidden.isPresent() || depth.isPresent(), visible >= source.browseLimit());
    }

    /** The broker's own count includes the messages that a selector leaves. */
    private static OptionalLong depth(FlowSettings settings, FlowEnds ends) throws JMSException {
        return settings.selector() == null
                ? settings.source().depth(ends.source().name())
                : OptionalLong.empty();
    }

    /** False if the queue may have more messages than the total. */
    public boolean isExact() {
        return isHiddenKnown && !isTruncated;
    }
}
