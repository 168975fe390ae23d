package io.epona.jms.link;

import io.epona.buffer.NioBuffer;
import io.epona.jms.errors.JmsErrors;
import io.epona.jms.receive.SessionLink;
import io.epona.jms.receive.Source;
import io.epona.jms.session.Frame;
import io.epona.jms.session.SessionContext;
import io.epona.jms.session.SessionMonitor;
import io.epona.jms.session.SessionRequests;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.text.Beginning;
import io.epona.protocol.text.Utf8;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.DestinationsListedDecoder;
import io.epona.protocol.wire.InspectedDecoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import io.epona.protocol.wire.MessagesHandledDecoder;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;

/** What an administrator asks of a broker. Any thread; methods that block say so and take the lock themselves. */
public final class Administration {
    private static final int QUOTED_LENGTH = 100;

    private final SessionMonitor monitor;
    private final SessionRequests requests;
    private final SessionLink link;
    /** Answers that say more than yes, by request. */
    private final Map<Integer, Object> answers = new HashMap<>();

    Administration(SessionContext context, SessionRequests requests, SessionLink link) {
        this.link = link;
        this.monitor = context.monitor();
        this.requests = requests;
    }

    /**
     * What the broker says of a queue, topic or subscription.
     *
     * @param kind NONE for a subscription
     * @param clientId of a subscription, else empty
     * @param properties that a queue or topic was given for itself
     */
    public record Row(
            DestinationKind kind, String name, String clientId, Counts counts, Map<String, String> properties) {}

    /** How much there is of what. */
    public record Counts(long messages, long inFlight, long delayed, long bytes, long consumers, long subscriptions) {}

    /** Some rows, and whether they are the last ones. */
    public record Page(List<Row> rows, boolean isComplete) {}

    /** Where the broker goes on in a queue. */
    public record Place(long lastMessage, int priority, long afterMessage) {
        /** Before the first message of those that there are now. */
        public static final Place START = new Place(0, 9, 0);
    }

    /**
     * What was done, and from where to go on.
     *
     * @param passedOver messages that were selected but are in flight
     */
    public record Handled(long count, long passedOver, Place place, boolean isComplete) {}

    /** Which messages are meant. */
    public record Selection(String queue, String selector) {}

    /** Blocks until the broker has answered. */
    public Page listDestinations(DestinationKind kind, Row after, int limit, String pattern) throws JMSException {
        return (Page) ask(number -> AdminFrames.listDestinations(number, kind, after, limit, pattern), "list");
    }

    /** Blocks until the broker has answered. */
    public Page listSubscriptions(String topic, Row after, int limit) throws JMSException {
        return (Page) ask(number -> AdminFrames.listSubscriptions(number, topic, after, limit), "list topic=" + topic);
    }

    /** Blocks until the broker has read users and rights again. */
    public void reload() throws JMSException {
        ask(AdminFrames::reload, "reload");
    }

    /** Blocks until the leader of this term has agreed to step down, or a later one responds. */
    public void stepDown(long term) throws JMSException {
        ask(number -> AdminFrames.stepDown(number, term), "step down term=" + term);
    }

    /** Some rows of a report, each with its values by name, and behind which place there are more. */
    public record ReportPage(List<Map<String, Object>> rows, long next, boolean isComplete) {}

    /** Blocks until the broker has answered. */
    public ReportPage inspect(String report, String about, long after, int limit) throws JMSException {
        return (ReportPage)
                ask(number -> AdminFrames.inspect(number, report, about, after, limit), "report name=" + report);
    }

    /** Blocks until the connection is closed. */
    public void closeConnection(String connection) throws JMSException {
        ask(number -> AdminFrames.closeConnection(number, connection), "close connection=" + connection);
    }

    /** Blocks until the destination is there for good. */
    public void create(DestinationKind kind, String name) throws JMSException {
        ask(number -> AdminFrames.create(number, kind, name), "create name=" + name);
    }

    /**
     * Blocks until the destination has the properties for good.
     *
     * @param isToBeCreated whether to create it if there is none
     * @param changes by key; null takes the key back
     */
    public void setProperties(DestinationKind kind, String name, boolean isToBeCreated, Map<String, String> changes)
            throws JMSException {
        ask(number -> AdminFrames.setProperties(number, kind, name, isToBeCreated, changes), "set name=" + name);
    }

    /** Blocks until the destination is gone for good, and returns how many messages went with it. */
    public long delete(DestinationKind kind, String name, boolean isForced) throws JMSException {
        return ((Handled) ask(number -> AdminFrames.delete(number, kind, name, isForced), "delete name=" + name))
                .count();
    }

    /**
     * Blocks until the broker has removed some messages for good.
     *
     * @param isForced whether also before clients have said, after a restart of the broker, what they still have
     */
    public Handled purge(Selection selection, Place place, int limit, boolean isForced) throws JMSException {
        return (Handled) ask(
                number -> AdminFrames.purge(number, selection, place, limit, isForced),
                "purge queue=" + selection.queue());
    }

    /** Blocks until the broker has moved some messages for good. */
    public Handled move(Selection selection, String target, Place place, int limit) throws JMSException {
        return (Handled) ask(
                number -> AdminFrames.move(number, selection, target, place, limit),
                "move queue=" + selection.queue() + " target=" + target);
    }

    /**
     * Messages that came to a queue or topic, and the queue in which they are to come again.
     *
     * @param toMs before when they came, 0 for all until now
     * @param name by which the broker finds the replay again, empty for none
     */
    public record Past(
            DestinationKind kind, String source, long fromMs, long toMs, String selector, String target, String name) {}

    /**
     * Blocks until the broker has begun a replay, or done some of it for good.
     *
     * @param place where it goes on, with the replay as last message; {@link Place#START} to begin one
     */
    public Handled replay(Past past, Place place) throws JMSException {
        return (Handled) ask(
                number -> AdminFrames.replay(number, past, place, false),
                "replay source=" + past.source() + " target=" + past.target());
    }

    /**
     * Blocks until the name of a replay is free for good.
     *
     * @param replay the number that the name must stand for, 0 for any
     */
    public void forgetReplay(Past past, long replay) throws JMSException {
        ask(
                number -> AdminFrames.replay(number, past, new Place(replay, 0, 0), true),
                "forget replay source=" + past.source() + " target=" + past.target());
    }

    /**
     * As {@link #move}, for those that wait for their time.
     *
     * @param dueMs until when they wait then; 0 for no longer, negative to remove them
     */
    public Handled reschedule(Selection selection, long dueMs, Place place, int limit) throws JMSException {
        return (Handled) ask(
                number -> AdminFrames.reschedule(number, selection, dueMs, place, limit),
                "reschedule queue=" + selection.queue());
    }

    /** When a schedule is due. */
    public record Appointment(String name, String cron, String zone) {}

    /** Blocks until a schedule is there for good. */
    public void createSchedule(
            DestinationKind kind,
            String destination,
            Appointment appointment,
            String body,
            Map<String, String> properties)
            throws JMSException {
        ask(
                number -> AdminFrames.createSchedule(number, kind, destination, appointment, body, properties),
                "schedule name=" + appointment.name());
    }

    /** Blocks until a schedule is gone for good. */
    public void deleteSchedule(String name) throws JMSException {
        ask(number -> AdminFrames.deleteSchedule(number, name), "delete schedule=" + name);
    }

    /**
     * What a consumer consumes from, with the number of the message where it is to begin. Blocks while the broker looks for that.
     *
     * @throws JMSException if the broker does not have the message any more, or is too old
     */
    public Source located(Source source) throws JMSException {
        Beginning beginning = source.terms().beginning();
        if (beginning.equals(Beginning.AT_END)) {
            return source;
        }
        return source.from(new Beginning(position(source.kind(), source.destination(), beginning), null));
    }

    private long position(DestinationKind kind, String destination, Beginning beginning) throws JMSException {
        if (link.protocolVersion() < Protocol.BEGINNING_VERSION) {
            throw JmsErrors.of(
                    ErrorCode.NOT_SUPPORTED,
                    "broker is too old for subscriptions that begin in the past: protocolVersion="
                            + link.protocolVersion());
        } else if (beginning.messageId() == null) {
            return beginning.position();
        }
        Handled handled = locate(kind, destination, beginning.messageId());
        if (handled.count() == 0) {
            throw JmsErrors.of(
                    ErrorCode.ILLEGAL_STATE,
                    "log does not have the message: messageId=" + beginning.messageId() + " destination="
                            + destination);
        }
        // A subscription begins behind a position.
        return handled.place().lastMessage() - 1;
    }

    private Handled locate(DestinationKind kind, String destination, String messageId) throws JMSException {
        Handled handled = null;
        while (handled == null || !handled.isComplete()) {
            long after = handled == null ? 0 : handled.place().afterMessage();
            handled = (Handled) ask(
                    number -> AdminFrames.locate(number, kind, destination, messageId, after),
                    "locate messageId=" + messageId);
        }
        return handled;
    }

    /** Whether the broker's log has a message. Blocks while the broker looks for it. */
    public boolean isStored(String messageId) throws JMSException {
        if (link.protocolVersion() < Protocol.BEGINNING_VERSION) {
            throw JmsErrors.of(
                    ErrorCode.NOT_SUPPORTED,
                    "broker is too old to look for messages: protocolVersion=" + link.protocolVersion());
        }
        return locate(DestinationKind.NONE, "", messageId).count() != 0;
    }

    /**
     * Has a durable subscription begin elsewhere; blocks until it does.
     *
     * @param clientId empty if only one client has a subscription of this name
     */
    public void seek(String clientId, String subscription, Beginning beginning) throws JMSException {
        long position = position(DestinationKind.TOPIC, "", beginning);
        ask(number -> AdminFrames.seek(number, clientId, subscription, position), "seek subscription=" + subscription);
    }

    /**
     * Encodes a request once on trial. One that cannot be encoded, or that the broker would not read, must never become an open
     * request: it would fail again on each reconnect.
     */
    private static void requireEncodable(Frame frame, String what) throws JMSException {
        String problem;
        try {
            int length = frame.encoding().encode(NioBuffer.allocate(frame.maxLength()), 0, new MessageHeaderEncoder());
            if (length <= Protocol.MAX_FRAME_LENGTH) {
                return;
            }
            problem = "length=" + length + " limit=" + Protocol.MAX_FRAME_LENGTH;
        } catch (IllegalStateException | IllegalArgumentException e) {
            // The generated encoders throw these for a text or a group that exceeds its field.
            problem = "limit=" + Protocol.MAX_TEXT_LENGTH + " reason=" + e.getMessage();
        }
        throw JmsErrors.of(
                ErrorCode.FRAME_TOO_LONG,
                "request or one of its fields is too long: " + problem + " request="
                        + Utf8.truncate(what, QUOTED_LENGTH));
    }

    private Object ask(IntFunction<Frame> frame, String what) throws JMSException {
        requireEncodable(frame.apply(0), what);
        monitor.lock();
        try {
            SessionRequests.Request request = requests.ask(frame, what);
            Object answer = answers.remove(request.number());
            request.throwIfRefused();
            return answer;
        } finally {
            monitor.unlock();
        }
    }

    // Events of the event loop, which take the lock

    void onListed(DestinationsListedDecoder frame) {
        int request = (int) frame.request();
        boolean isComplete = frame.complete() != 0;
        List<Row> rows = new ArrayList<>();
        for (DestinationsListedDecoder.RowsDecoder row : frame.rows()) {
            Counts counts = new Counts(
                    row.messages(), row.inFlight(), row.delayed(), row.bytes(), row.consumers(), row.subscriptions());
            DestinationKind kind = row.kind();
            String name = row.name();
            rows.add(new Row(kind, name, row.clientId(), counts, new TreeMap<>()));
        }
        for (DestinationsListedDecoder.PropertiesDecoder property : frame.properties()) {
            Map<String, String> properties = rows.get(property.row()).properties();
            String key = property.key();
            properties.put(key, property.value());
        }
        answer(request, new Page(rows, isComplete));
    }

    void onInspected(InspectedDecoder frame) {
        int request = (int) frame.request();
        boolean isComplete = frame.complete() != 0;
        long next = frame.next();
        answer(request, new ReportPage(ReportRow.all(frame), next, isComplete));
    }

    void onHandled(MessagesHandledDecoder frame) {
        Place place = new Place(frame.lastMessage(), frame.priority(), frame.afterMessage());
        // Older brokers do not say it.
        long passedOver = Math.max(0, frame.passedOver());
        answer((int) frame.request(), new Handled(frame.count(), passedOver, place, frame.complete() != 0));
    }

    private void answer(int request, Object answer) {
        monitor.lock();
        try {
            if (requests.isOpen(request)) {
                answers.put(request, answer);
                requests.answer(request, null);
            }
        } finally {
            monitor.unlock();
        }
    }
}
