package io.epona.bridge.flow;

import io.epona.bridge.provider.ProviderSession;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageFormatException;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.util.Enumeration;
import java.util.OptionalLong;

/**
 * What a flow would do with the messages that its source queue has now. Taking it changes neither broker.
 *
 * @param hidden the messages that are delayed or in flight, as far as the provider tells
 * @param isHiddenKnown false if it does not, or the user may not ask
 * @param firstParkReason null if none would be parked
 */
public record QueueSurvey(
        long movable, long unconvertible, long hidden, boolean isHiddenKnown, String firstParkReason) {
    /** Browses and converts every message. Blocks. */
    public static QueueSurvey of(FlowSettings settings, FlowEnds ends) throws JMSException {
        MessageReader reader = new MessageReader(settings, ends);
        long limit = settings.target().messageLimit();
        long count = 0;
        long unconvertible = 0;
        String firstReason = null;
        try (ProviderSession source = settings.source().connect(false, null);
                FlowTarget target = new FlowTarget(settings, null)) {
            Session session = source.session();
            Enumeration<?> messages = session.createBrowser(
                            (Queue) ends.source().in(session), settings.selector())
                    .getEnumeration();
            for (; messages.hasMoreElements(); count++) {
                BatchEntry entry = reader.read((Message) messages.nextElement());
                if (entry.size() >= limit) {
                    entry.park(new MessageFormatException(
                            "message is too long for the target: bodySize=" + entry.size() + " limit=" + limit));
                }
                if (target.convert(entry) == null && unconvertible++ == 0) {
                    firstReason = entry.parkReason();
                }
            }
            source.checkConnected();
        }
        OptionalLong hidden = settings.source().hiddenCount(ends.source().name());
        return new QueueSurvey(count - unconvertible, unconvertible, hidden.orElse(0), hidden.isPresent(), firstReason);
    }

    /** All messages of the queue. */
    public long total() {
        return movable + unconvertible + hidden;
    }
}
