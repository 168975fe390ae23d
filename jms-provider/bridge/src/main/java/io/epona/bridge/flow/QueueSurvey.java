package io.epona.bridge.flow;

import io.epona.bridge.provider.MessageFeed;
import io.epona.bridge.provider.ProviderSession;
import io.epona.bridge.provider.UndeliverableMessageException;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageFormatException;

/**
 * A forecast of what a flow would do with the messages now in its source queue. Taking it moves no message.
 *
 * @param firstParkReason null if none would be parked
 */
public record QueueSurvey(Backlog backlog, long unconvertible, String firstParkReason) {
    /** Browses and converts every message. Blocks. */
    public static QueueSurvey of(FlowSettings settings, FlowEnds ends) throws JMSException {
        MessageReader reader = new MessageReader(settings, ends);
        reader.identify(FlowIdentity.of(settings, ends));
        long limit = settings.target().messageLimit();
        long count = 0;
        long unconvertible = 0;
        String firstReason = null;
        try (ProviderSession source = settings.source().connect(false, null);
                FlowTarget target = new FlowTarget(settings, ends.target(), null)) {
            MessageFeed feed = settings.source().browse(source.session(), ends.source(), settings.selector());
            feed.warnOfLimits();
            for (BatchEntry entry = next(feed, reader, source);
                    entry != null;
                    entry = next(feed, reader, source), count++) {
                if (entry.size() >= limit) {
                    entry.park(new MessageFormatException(
                            "message is too long for the target: bodySize=" + entry.size() + " limit=" + limit));
                }
                if (target.convert(entry) == null && unconvertible++ == 0) {
                    firstReason = entry.parkReason();
                }
            }
            for (String reason : settings.source().findSkipped(feed)) {
                count++;
                if (unconvertible++ == 0) {
                    firstReason = reason;
                }
            }
            source.checkConnected();
        }
        return new QueueSurvey(Backlog.afterBrowsing(settings, ends, count), unconvertible, firstReason);
    }

    private static BatchEntry next(MessageFeed feed, MessageReader reader, ProviderSession source) throws JMSException {
        try {
            Message message = feed.receive(0);
            return message == null ? null : reader.read(message, source.session());
        } catch (UndeliverableMessageException e) {
            BatchEntry entry = new BatchEntry(null, null);
            entry.park(e);
            return entry;
        }
    }
}
