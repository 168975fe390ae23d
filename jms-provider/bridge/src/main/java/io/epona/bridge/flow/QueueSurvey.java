package io.epona.bridge.flow;

import io.epona.bridge.provider.ProviderSession;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageFormatException;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.util.Enumeration;

/**
 * What a flow would do with the messages that its source queue has now. Taking it changes neither broker.
 *
 * @param firstParkReason null if none would be parked
 */
public record QueueSurvey(Backlog backlog, long unconvertible, String firstParkReason) {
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
        return new QueueSurvey(Backlog.afterBrowsing(settings, ends, count), unconvertible, firstReason);
    }
}
