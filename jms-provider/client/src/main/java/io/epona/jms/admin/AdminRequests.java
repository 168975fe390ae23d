package io.epona.jms.admin;

import io.epona.jms.destination.EponaDestination;
import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.link.AdminRequestSender;
import io.epona.jms.link.AdminRequestSender.BulkStepResult;
import io.epona.jms.link.AdminRequestSender.ListingPage;
import io.epona.jms.link.AdminRequestSender.ListingRow;
import io.epona.jms.link.AdminRequestSender.QueueCursor;
import io.epona.jms.link.AdminRequestSender.ReportPage;
import io.epona.jms.link.AdminRequestSender.RequestEncoding;
import io.epona.jms.link.ClientSession;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.text.StartPosition;
import io.epona.protocol.wire.CloseConnectionEncoder;
import io.epona.protocol.wire.CreateDestinationEncoder;
import io.epona.protocol.wire.CreateScheduleEncoder;
import io.epona.protocol.wire.CreateSubscriptionEncoder;
import io.epona.protocol.wire.DeleteDestinationEncoder;
import io.epona.protocol.wire.DeleteScheduleEncoder;
import io.epona.protocol.wire.DeleteSubscriptionEncoder;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.ListDestinationsEncoder;
import io.epona.protocol.wire.ListSubscriptionsEncoder;
import io.epona.protocol.wire.MoveMessagesEncoder;
import io.epona.protocol.wire.PurgeMessagesEncoder;
import io.epona.protocol.wire.PurgeSubscriptionEncoder;
import io.epona.protocol.wire.ReloadEncoder;
import io.epona.protocol.wire.ReplayMessagesEncoder;
import io.epona.protocol.wire.RescheduleMessagesEncoder;
import io.epona.protocol.wire.SeekSubscriptionEncoder;
import io.epona.protocol.wire.SetPropertiesEncoder;
import io.epona.protocol.wire.SetShardMapEncoder;
import io.epona.protocol.wire.StepDownEncoder;
import jakarta.jms.JMSException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Encodes the administrative requests. A long listing or bulk operation runs as a series of bounded requests. Thread-safe;
 * each method blocks until the broker has responded, and a change is then durable.
 */
final class AdminRequests {
    private static final int PAGE_ROWS = 500;
    private static final int STEP_MESSAGES = 1_000;

    private final ClientSession session;
    private final AdminRequestSender sender;

    AdminRequests(ClientSession session) {
        this.session = session;
        this.sender = session.administration();
    }

    int shard() {
        return session.shard();
    }

    ClientSession session() {
        return session;
    }

    void requireVersion(int version) throws JMSException {
        if (session.protocolVersion() < version) {
            throw JmsExceptionFactory.of(
                    ErrorCode.NOT_SUPPORTED,
                    "broker is too old for this operation: protocolVersion=" + session.protocolVersion() + " wanted="
                            + version);
        }
    }

    private static short flag(boolean isSet) {
        return (short) (isSet ? 1 : 0);
    }

    /** @param kind NONE for queues and topics */
    void listDestinations(DestinationKind kind, String pattern, Consumer<ListingRow> consumer) throws JMSException {
        forEachPage(
                consumer,
                after -> sender.call(
                        "list",
                        List.of(after.name(), pattern),
                        (request, buffer, offset, header) -> new ListDestinationsEncoder()
                                .wrapAndApplyHeader(buffer, offset, header)
                                .request(request)
                                .kind(kind)
                                .afterKind(after.kind())
                                .maxRows(PAGE_ROWS)
                                .afterName(after.name())
                                .pattern(pattern)
                                .encodedLength()));
    }

    void listSubscriptions(String topic, Consumer<ListingRow> consumer) throws JMSException {
        forEachPage(
                consumer,
                after -> sender.call(
                        "list topic=" + topic,
                        List.of(topic, after.clientId(), after.name()),
                        (request, buffer, offset, header) -> new ListSubscriptionsEncoder()
                                .wrapAndApplyHeader(buffer, offset, header)
                                .request(request)
                                .maxRows(PAGE_ROWS)
                                .topic(topic)
                                .afterClientId(after.clientId())
                                .afterName(after.name())
                                .encodedLength()));
    }

    /** Requests the {@link ListingPage} that follows a row. */
    private interface PageRequest {
        Object after(ListingRow row) throws JMSException;
    }

    private static void forEachPage(Consumer<ListingRow> consumer, PageRequest pages) throws JMSException {
        ListingPage page = (ListingPage) pages.after(new ListingRow(DestinationKind.NONE, "", "", null, Map.of()));
        page.rows().forEach(consumer);
        while (!page.isComplete() && !page.rows().isEmpty()) {
            page = (ListingPage) pages.after(page.rows().get(page.rows().size() - 1));
            page.rows().forEach(consumer);
        }
    }

    void report(String report, String about, Consumer<Map<String, Object>> consumer) throws JMSException {
        requireVersion(Protocol.REPORT_VERSION);
        ReportPage page = null;
        while (page == null || !page.isComplete()) {
            long after = page == null ? 0 : page.next();
            page = sender.page(report, about, after, PAGE_ROWS);
            page.rows().forEach(consumer);
        }
    }

    void closeConnection(String connection) throws JMSException {
        requireVersion(Protocol.REPORT_VERSION);
        sender.call(
                "close connection=" + connection,
                List.of(connection),
                (request, buffer, offset, header) -> new CloseConnectionEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .request(request)
                        .connection(connection)
                        .encodedLength());
    }

    void reload() throws JMSException {
        if (session.protocolVersion() < Protocol.RELOAD_VERSION) {
            throw JmsExceptionFactory.of(
                    ErrorCode.NOT_SUPPORTED,
                    "broker is too old to reload, restart it instead: protocolVersion=" + session.protocolVersion());
        }
        sender.call(
                "reload",
                List.of(),
                (request, buffer, offset, header) -> new ReloadEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .request(request)
                        .encodedLength());
    }

    void stepDown(long term) throws JMSException {
        requireVersion(Protocol.STEP_DOWN_VERSION);
        sender.call(
                "step down term=" + term,
                List.of(),
                (request, buffer, offset, header) -> new StepDownEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .request(request)
                        .term(term)
                        .encodedLength());
    }

    void create(DestinationKind kind, String name) throws JMSException {
        sender.call(
                "create name=" + name,
                List.of(name),
                (request, buffer, offset, header) -> new CreateDestinationEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .request(request)
                        .kind(kind)
                        .name(name)
                        .encodedLength());
    }

    /** @param changes values by key; a null value removes the property */
    void setProperties(DestinationKind kind, String name, boolean isToBeCreated, Map<String, String> changes)
            throws JMSException {
        // A resend encodes the request again, and must not see what the caller has changed meanwhile.
        Map<String, String> copy = new HashMap<>(changes);
        sender.call("set name=" + name, texts(copy, name), (request, buffer, offset, header) -> {
            SetPropertiesEncoder set = new SetPropertiesEncoder().wrapAndApplyHeader(buffer, offset, header);
            set.request(request).kind(kind).create(flag(isToBeCreated));
            SetPropertiesEncoder.ChangesEncoder group = set.changesCount(copy.size());
            copy.forEach((key, value) ->
                    group.next().takenBack(flag(value == null)).key(key).value(value));
            return set.name(name).encodedLength();
        });
    }

    private static List<String> texts(Map<String, String> properties, String... others) {
        List<String> texts = new ArrayList<>(List.of(others));
        texts.addAll(properties.keySet());
        properties.values().stream().filter(Objects::nonNull).forEach(texts::add);
        return texts;
    }

    /** @return the number of messages dropped */
    long delete(DestinationKind kind, String name, boolean isForced) throws JMSException {
        return step(
                        "delete name=" + name,
                        List.of(name),
                        (request, buffer, offset, header) -> new DeleteDestinationEncoder()
                                .wrapAndApplyHeader(buffer, offset, header)
                                .request(request)
                                .kind(kind)
                                .force(flag(isForced))
                                .name(name)
                                .encodedLength())
                .count();
    }

    /** @return the number of messages dropped */
    long deleteSubscription(String clientId, String name, boolean isForced) throws JMSException {
        requireVersion(Protocol.SUBSCRIPTION_ADMIN_VERSION);
        return step(
                        "delete subscription=" + name,
                        List.of(clientId, name),
                        (request, buffer, offset, header) -> new DeleteSubscriptionEncoder()
                                .wrapAndApplyHeader(buffer, offset, header)
                                .request(request)
                                .force(flag(isForced))
                                .clientId(clientId)
                                .subscription(name)
                                .encodedLength())
                .count();
    }

    /**
     * @param isForced whether to purge even while a restarted broker still waits for clients to report their
     *     unacknowledged messages
     */
    MessagesHandled purge(String queue, String selector, boolean isForced, long limit, LongConsumer progress)
            throws JMSException {
        return inSteps(
                "purge queue=" + queue,
                List.of(queue, selector),
                limit,
                progress,
                (cursor, count) -> (request, buffer, offset, header) -> new PurgeMessagesEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .request(request)
                        .maxMessages(count)
                        .priority((short) cursor.priority())
                        .lastMessage(cursor.lastMessage())
                        .afterMessage(cursor.afterMessage())
                        .force(flag(isForced))
                        .queue(queue)
                        .selector(selector)
                        .encodedLength());
    }

    MessagesHandled purgeSubscription(String clientId, String name, String selector, long limit, LongConsumer progress)
            throws JMSException {
        requireVersion(Protocol.SUBSCRIPTION_ADMIN_VERSION);
        boolean isAll = selector.isEmpty() && limit == Long.MAX_VALUE;
        return inSteps(
                "purge subscription=" + name,
                List.of(clientId, name, selector),
                limit,
                progress,
                (cursor, count) -> (request, buffer, offset, header) -> new PurgeSubscriptionEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .request(request)
                        .maxMessages(count)
                        .priority((short) cursor.priority())
                        .lastMessage(cursor.lastMessage())
                        .afterMessage(cursor.afterMessage())
                        .all(flag(isAll))
                        .clientId(clientId)
                        .subscription(name)
                        .selector(selector)
                        .encodedLength());
    }

    MessagesHandled move(String queue, String target, String selector, long limit, LongConsumer progress)
            throws JMSException {
        return inSteps(
                "move queue=" + queue + " target=" + target,
                List.of(queue, selector, target),
                limit,
                progress,
                (cursor, count) -> (request, buffer, offset, header) -> new MoveMessagesEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .request(request)
                        .maxMessages(count)
                        .priority((short) cursor.priority())
                        .lastMessage(cursor.lastMessage())
                        .afterMessage(cursor.afterMessage())
                        .queue(queue)
                        .selector(selector)
                        .target(target)
                        .encodedLength());
    }

    /** @param dueMs the new delivery time; 0 delivers at once, a negative value removes the messages */
    MessagesHandled reschedule(String queue, String selector, long dueMs, long limit, LongConsumer progress)
            throws JMSException {
        return inSteps(
                "reschedule queue=" + queue,
                List.of(queue, selector),
                limit,
                progress,
                (cursor, count) -> (request, buffer, offset, header) -> new RescheduleMessagesEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .request(request)
                        .maxMessages(count)
                        .priority((short) cursor.priority())
                        .lastMessage(cursor.lastMessage())
                        .afterMessage(cursor.afterMessage())
                        .dueMs(dueMs)
                        .queue(queue)
                        .selector(selector)
                        .encodedLength());
    }

    /** @param encodings gives the request for a cursor and a number of messages */
    private MessagesHandled inSteps(
            String what,
            List<String> texts,
            long limit,
            LongConsumer progress,
            BiFunction<QueueCursor, Integer, RequestEncoding> encodings)
            throws JMSException {
        if (limit < 1) {
            throw JmsExceptionFactory.of(ErrorCode.ILLEGAL_STATE, "limit must be at least 1: limit=" + limit);
        }
        long count = 0;
        long leftInFlight = 0;
        QueueCursor cursor = QueueCursor.START;
        boolean isComplete = false;
        while (!isComplete && count < limit) {
            BulkStepResult result =
                    step(what, texts, encodings.apply(cursor, (int) Math.min(STEP_MESSAGES, limit - count)));
            count += result.count();
            leftInFlight += result.passedOver();
            cursor = result.cursor();
            isComplete = result.isComplete();
            progress.accept(count);
        }
        return new MessagesHandled(count, leftInFlight);
    }

    private BulkStepResult step(String what, List<String> texts, RequestEncoding encoding) throws JMSException {
        return (BulkStepResult) sender.call(what, texts, encoding);
    }

    /**
     * Starts a replay, runs one step of it, or releases its name.
     *
     * @param name under which the broker finds the replay again, empty for none
     * @param cursor where to continue, with the replay number as its last message; {@link QueueCursor#START} starts a new
     *     replay, or releases the name of any
     */
    BulkStepResult replay(Replay replay, String name, QueueCursor cursor, boolean isToBeForgotten) throws JMSException {
        String what =
                (isToBeForgotten ? "forget " : "") + "replay source=" + replay.source() + " target=" + replay.target();
        return step(
                what,
                List.of(replay.source(), replay.selector(), replay.target(), name),
                (request, buffer, offset, header) -> new ReplayMessagesEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .request(request)
                        .kind(replay.isOfQueue() ? DestinationKind.QUEUE : DestinationKind.TOPIC)
                        .replay(cursor.lastMessage())
                        .afterMessage(cursor.afterMessage())
                        .fromMs(replay.from().toEpochMilli())
                        .toMs(replay.to() == null ? 0 : replay.to().toEpochMilli())
                        .forget(flag(isToBeForgotten))
                        .source(replay.source())
                        .selector(replay.selector())
                        .target(replay.target())
                        .name(name)
                        .encodedLength());
    }

    void seek(String clientId, String subscription, String point) throws JMSException {
        requireVersion(Protocol.START_POSITION_VERSION);
        long position = sender.position(DestinationKind.TOPIC, "", StartPosition.parse(point));
        sender.call(
                "seek subscription=" + subscription,
                List.of(clientId, subscription),
                (request, buffer, offset, header) -> new SeekSubscriptionEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .request(request)
                        .from(position)
                        .clientId(clientId)
                        .subscription(subscription)
                        .encodedLength());
    }

    void createSchedule(Schedule schedule) throws JMSException {
        requireVersion(Protocol.START_POSITION_VERSION);
        EponaDestination destination = destinationOf(schedule);
        Map<String, String> properties = schedule.properties();
        String zone = schedule.zone().getId();
        byte[] body = schedule.body().getBytes(StandardCharsets.UTF_8);
        List<String> texts =
                texts(properties, schedule.name(), schedule.cron(), zone, destination.name(), schedule.body());
        sender.call("schedule name=" + schedule.name(), texts, (request, buffer, offset, header) -> {
            CreateScheduleEncoder create = new CreateScheduleEncoder().wrapAndApplyHeader(buffer, offset, header);
            create.request(request).kind(destination.isQueue() ? DestinationKind.QUEUE : DestinationKind.TOPIC);
            CreateScheduleEncoder.PropertiesEncoder group = create.propertiesCount(properties.size());
            properties.forEach((key, value) -> group.next().key(key).value(value));
            return create.name(schedule.name())
                    .cron(schedule.cron())
                    .zone(zone)
                    .destination(destination.name())
                    .putBody(body, 0, body.length)
                    .encodedLength();
        });
    }

    static EponaDestination destinationOf(Schedule schedule) throws JMSException {
        try {
            return EponaDestination.parse(schedule.destination());
        } catch (IllegalArgumentException e) {
            throw JmsExceptionFactory.of(ErrorCode.INVALID_DESTINATION, e.getMessage(), e);
        }
    }

    void deleteSchedule(String name) throws JMSException {
        requireVersion(Protocol.START_POSITION_VERSION);
        sender.call(
                "delete schedule=" + name,
                List.of(name),
                (request, buffer, offset, header) -> new DeleteScheduleEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .request(request)
                        .name(name)
                        .encodedLength());
    }

    void setShardMap(int shard, ShardMap map) throws JMSException {
        String text = map.toString();
        sender.call(
                "set shard map shard=" + shard,
                List.of(text),
                (request, buffer, offset, header) -> new SetShardMapEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .request(request)
                        .shard((short) shard)
                        .text(text)
                        .encodedLength());
    }

    void createSubscription(DurableSubscriptionInfo definition) throws JMSException {
        sender.call(
                "create subscription=" + definition.name(),
                List.of(definition.clientId(), definition.name(), definition.topic(), definition.selector()),
                (request, buffer, offset, header) -> new CreateSubscriptionEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .request(request)
                        .shared(flag(definition.isShared()))
                        .noLocal(flag(definition.isNoLocal()))
                        .clientId(definition.clientId())
                        .subscription(definition.name())
                        .topic(definition.topic())
                        .selector(definition.selector())
                        .encodedLength());
    }

    /** All rows of a report. */
    List<Map<String, Object>> rows(String report, String about) throws JMSException {
        List<Map<String, Object>> rows = new ArrayList<>();
        report(report, about, rows::add);
        return rows;
    }
}
