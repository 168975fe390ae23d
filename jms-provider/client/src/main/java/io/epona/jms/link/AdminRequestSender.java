package io.epona.jms.link;

import io.epona.buffer.NioBuffer;
import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.receive.ConsumerDestinationSpec;
import io.epona.jms.receive.SessionTransport;
import io.epona.jms.session.ErrorCodeAndText;
import io.epona.jms.session.OutgoingFrame;
import io.epona.jms.session.RequestsAwaitingResponse;
import io.epona.jms.session.SessionLock;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.report.ReceivedRow;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.row.Row;
import io.epona.protocol.text.StartPosition;
import io.epona.protocol.text.Utf8;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.DestinationsListedDecoder;
import io.epona.protocol.wire.InspectedDecoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import io.epona.protocol.wire.MessagesHandledDecoder;
import jakarta.jms.JMSException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.IntFunction;

/**
 * Sends administrative requests over a session, decodes their responses, and looks up messages in the broker's log. Any
 * thread; blocking methods take the session lock themselves.
 */
public final class AdminRequestSender {
    /** Upper bound on the fixed part of a frame, and on what each of its texts adds to that. */
    private static final int FIXED_LENGTH = 64;

    private static final int QUOTED_LENGTH = 100;

    private static final ErrorCodeAndText NOT_REPEATED =
            new ErrorCodeAndText(ErrorCode.ILLEGAL_STATE, "request may have taken effect before a reconnect");

    private enum Mode {
        REPEATED,
        OPTIONAL,
        AT_MOST_ONCE
    }

    /** The response to a request that was sent. */
    interface PendingResponse<R> {
        /** Blocks until it has arrived. Single use. */
        R await() throws JMSException;
    }

    private final SessionLock lock;
    private final RequestsAwaitingResponse requests;
    private final SessionTransport transport;
    /** Responses that carry data, by request number. */
    private final Map<Integer, Object> responses = new HashMap<>();

    AdminRequestSender(SessionLock lock, RequestsAwaitingResponse requests, SessionTransport transport) {
        this.lock = lock;
        this.transport = transport;
        this.requests = requests;
    }

    /**
     * One queue, topic or subscription in a listing.
     *
     * @param kind NONE for a subscription
     * @param clientId the subscription's client id, else empty
     * @param properties properties set on this queue or topic, which override the broker's settings
     */
    public record ListingRow(
            DestinationKind kind,
            String name,
            String clientId,
            DestinationCounts counts,
            Map<String, String> properties) {}

    /** The statistics of a queue, topic or subscription. */
    public record DestinationCounts(
            long messages, long inFlight, long delayed, long bytes, long consumers, long subscriptions) {}

    /** One page of a listing, and whether it is the last. */
    public record ListingPage(List<ListingRow> rows, boolean isComplete) {}

    /** The position in a queue at which the broker continues a bulk operation. */
    public record QueueCursor(long lastMessage, int priority, long afterMessage) {
        /** Before the first of the messages that are in the queue now. */
        public static final QueueCursor START = new QueueCursor(0, 9, 0);
    }

    /**
     * The result of one step of a bulk operation, and the cursor for the next.
     *
     * @param passedOver messages that matched but were skipped because they are in flight
     */
    public record BulkStepResult(long count, long passedOver, QueueCursor cursor, boolean isComplete) {}

    /** One page of a report, with each row's values by column name, and the cursor for the next page. */
    public record ReportPage(List<Map<String, Object>> rows, long next, boolean isComplete) {}

    /**
     * Returns the source with its start position resolved to a message number. Blocks while the broker searches its
     * log.
     *
     * @throws JMSException if the broker no longer has the message
     */
    public ConsumerDestinationSpec resolveStartPosition(ConsumerDestinationSpec spec) throws JMSException {
        StartPosition startPosition = spec.options().startPosition();
        if (startPosition.equals(StartPosition.AT_END)) {
            return spec;
        }
        return spec.from(new StartPosition(position(spec.kind(), spec.destination(), startPosition), null));
    }

    /**
     * Returns the number of the message after which a subscription starts. Blocks like {@link #resolveStartPosition}.
     */
    public long position(DestinationKind kind, String destination, StartPosition startPosition) throws JMSException {
        if (startPosition.messageId() == null) {
            return startPosition.position();
        }
        BulkStepResult handled = locate(kind, destination, startPosition.messageId());
        if (handled.count() == 0) {
            throw JmsExceptionFactory.of(
                    ErrorCode.ILLEGAL_STATE,
                    "message not found in the log: messageId=" + startPosition.messageId() + " destination="
                            + destination);
        }
        // A subscription starts after its position.
        return handled.cursor().lastMessage() - 1;
    }

    private BulkStepResult locate(DestinationKind kind, String destination, String messageId) throws JMSException {
        BulkStepResult handled = call(LookupRequests.locate(kind, destination, messageId, 0));
        while (!handled.isComplete()) {
            long after = handled.cursor().afterMessage();
            handled = call(LookupRequests.locate(kind, destination, messageId, after));
        }
        return handled;
    }

    /**
     * Searches the broker's log for a message. Blocks.
     *
     * @param sentTo the URI of its destination; empty if that is unknown
     * @return empty if it is found; otherwise for how many milliseconds the log has had every message, which is {@link
     *     Long#MAX_VALUE} if it has dropped none, and 0 if the broker is too old to tell
     */
    public OptionalLong searchLog(String messageId, String sentTo) throws JMSException {
        boolean isNameUnderstood = transport.protocolVersion() >= Protocol.LOG_SPAN_VERSION;
        BulkStepResult result = locate(DestinationKind.NONE, isNameUnderstood ? sentTo : "", messageId);
        return result.count() != 0 ? OptionalLong.empty() : OptionalLong.of(result.passedOver());
    }

    /** Blocks until the broker has sent the page of a report that follows a cursor. */
    public ReportPage page(String report, String about, long after, int maxRows) throws JMSException {
        return call(LookupRequests.inspect(report, about, after, maxRows));
    }

    /** The row of a report that has at most one. Blocks. */
    public <R extends Row> Optional<R> firstRow(ReportType<R> report, String about) throws JMSException {
        return page(report.name(), about, 0, 1).rows().stream().findFirst().map(report::read);
    }

    /**
     * Encodes a request once on trial, and returns its size. One that cannot be encoded, or that the broker would not
     * read, must never become an open request: it would fail again on each reconnect.
     */
    private static int measure(AdminRequest<?> request) throws JMSException {
        int maxLength = FIXED_LENGTH;
        for (String text : request.texts()) {
            maxLength += FIXED_LENGTH + text.getBytes(StandardCharsets.UTF_8).length;
        }
        String problem;
        try {
            int length = Protocol.HEADER_LENGTH
                    + request.encoding().encode(0, NioBuffer.growable(maxLength), 0, new MessageHeaderEncoder());
            if (length <= Protocol.MAX_FRAME_LENGTH) {
                return length;
            }
            problem = "length=" + length + " limit=" + Protocol.MAX_FRAME_LENGTH;
        } catch (IllegalStateException | IllegalArgumentException e) {
            // The generated encoders throw these for a text or a group that exceeds its field.
            problem = "limit=" + Protocol.MAX_TEXT_LENGTH + " reason=" + e.getMessage();
        }
        throw JmsExceptionFactory.of(
                ErrorCode.FRAME_TOO_LONG,
                "request or one of its fields is too long: " + problem + " request="
                        + Utf8.truncate(request.description(), QUOTED_LENGTH));
    }

    /**
     * Sends a request, and blocks until the broker responds, through a reconnect too.
     *
     * @return the decoded response; null if it has no data
     */
    public <R> R call(AdminRequest<R> request) throws JMSException {
        return call(request, Mode.REPEATED, OptionalLong.empty());
    }

    /**
     * Like {@link #call(AdminRequest)}, but returns null if this is a shard that is unreachable or silent, or if it
     * rejects the request.
     */
    public <R> R tryCall(AdminRequest<R> request) throws JMSException {
        return call(request, Mode.OPTIONAL, OptionalLong.empty());
    }

    /**
     * Like {@link #call(AdminRequest)}, for a request that is not idempotent. Returns null after a reconnect, instead
     * of repeating a request that the broker may have executed.
     *
     * @param link the {@link #linkNumber} of an earlier request that this one continues, if any. It then counts as a
     *     repetition on every other link
     */
    public <R> R callAtMostOnce(AdminRequest<R> request, OptionalLong link) throws JMSException {
        return call(request, Mode.AT_MOST_ONCE, link);
    }

    /** Changes with each reconnect. */
    public long linkNumber() {
        lock.lock();
        try {
            return requests.replayCount();
        } finally {
            lock.unlock();
        }
    }

    /** Like {@link #call(AdminRequest)}, but does not block. A response is kept until it is awaited. */
    <R> PendingResponse<R> begin(AdminRequest<R> request) throws JMSException {
        return begin(request, Mode.REPEATED, OptionalLong.empty());
    }

    private <R> R call(AdminRequest<R> request, Mode mode, OptionalLong link) throws JMSException {
        return begin(request, mode, link).await();
    }

    private <R> PendingResponse<R> begin(AdminRequest<R> request, Mode mode, OptionalLong link) throws JMSException {
        int length = measure(request);
        AdminRequest.Encoding encoding = request.encoding();
        IntFunction<OutgoingFrame> frame = number -> new OutgoingFrame(
                length,
                (buffer, offset, header) -> Protocol.HEADER_LENGTH + encoding.encode(number, buffer, offset, header));
        lock.lock();
        try {
            ErrorCodeAndText refusal = refusalOf(request, false);
            if (refusal != null) {
                throw refusal.toException();
            }
            if (link.isPresent() && link.getAsLong() != requests.replayCount()) {
                return () -> null;
            }
            RequestsAwaitingResponse.Request sent = requests.beginAwaited(frame);
            sent.checkBeforeReplay(() -> mode == Mode.AT_MOST_ONCE && (sent.isInDoubt() || link.isPresent())
                    ? NOT_REPEATED
                    : refusalOf(request, sent.isInDoubt()));
            return () -> await(request, mode, sent);
        } finally {
            lock.unlock();
        }
    }

    private <R> R await(AdminRequest<R> request, Mode mode, RequestsAwaitingResponse.Request sent) throws JMSException {
        lock.lock();
        try {
            if (mode == Mode.OPTIONAL) {
                requests.awaitIfReachable(sent, request.description());
            } else {
                requests.await(sent, request.description());
            }
            Object response = responses.remove(sent.number());
            if (mode != Mode.OPTIONAL && sent.rejection() != NOT_REPEATED) {
                sent.throwIfRejected();
            }
            return request.response().cast(response);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Why the broker cannot be sent a request; null if it can, or was never reached. A reconnect may lead to an older
     * node.
     *
     * @param isInDoubt whether the former broker may have executed it
     */
    private ErrorCodeAndText refusalOf(AdminRequest<?> request, boolean isInDoubt) {
        int version = transport.protocolVersion();
        if (version == 0 || version >= request.minVersion()) {
            return null;
        }
        return new ErrorCodeAndText(
                ErrorCode.NOT_SUPPORTED,
                (isInDoubt ? "request may have taken effect before a reconnect, and now the " : "")
                        + "broker is too old for this operation: protocolVersion=" + version + " wanted="
                        + request.minVersion());
    }

    // Called by the event loop; these methods take the lock

    void onListed(DestinationsListedDecoder frame) {
        int request = (int) frame.request();
        boolean isComplete = frame.complete() != 0;
        List<ListingRow> rows = new ArrayList<>();
        for (DestinationsListedDecoder.RowsDecoder row : frame.rows()) {
            DestinationCounts counts = new DestinationCounts(
                    row.messages(), row.inFlight(), row.delayed(), row.bytes(), row.consumers(), row.subscriptions());
            DestinationKind kind = row.kind();
            String name = row.name();
            rows.add(new ListingRow(kind, name, row.clientId(), counts, new TreeMap<>()));
        }
        for (DestinationsListedDecoder.PropertiesDecoder property : frame.properties()) {
            Map<String, String> properties = rows.get(property.row()).properties();
            String key = property.key();
            properties.put(key, property.value());
        }
        onResponse(request, new ListingPage(rows, isComplete));
    }

    void onInspected(InspectedDecoder frame) {
        int request = (int) frame.request();
        boolean isComplete = frame.complete() != 0;
        long next = frame.next();
        onResponse(request, new ReportPage(ReceivedRow.all(frame), next, isComplete));
    }

    void onHandled(MessagesHandledDecoder frame) {
        QueueCursor cursor = new QueueCursor(frame.lastMessage(), frame.priority(), frame.afterMessage());
        onResponse(
                (int) frame.request(),
                new BulkStepResult(frame.count(), frame.passedOver(), cursor, frame.complete() != 0));
    }

    void onResponse(int request, Object response) {
        lock.lock();
        try {
            if (requests.isPending(request)) {
                responses.put(request, response);
                requests.complete(request, null);
            }
        } finally {
            lock.unlock();
        }
    }
}
