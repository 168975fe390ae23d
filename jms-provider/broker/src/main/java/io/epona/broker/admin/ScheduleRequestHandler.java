package io.epona.broker.admin;

import io.epona.broker.destination.DestinationNameValidator;
import io.epona.broker.destination.TemporaryDestinations;
import io.epona.broker.inbound.ClientRequestHandler;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.runtime.EnumFieldDecoder;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.schedule.CronExpression;
import io.epona.broker.schedule.CronSchedule;
import io.epona.broker.schedule.CronScheduler;
import io.epona.broker.schedule.ScheduleSizeValidator;
import io.epona.broker.session.BrokerConnection;
import io.epona.broker.session.ResponseSender;
import io.epona.broker.settings.NamePattern;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.text.Utf8;
import io.epona.protocol.wire.CreateScheduleDecoder;
import io.epona.protocol.wire.DeleteScheduleDecoder;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.MessageHeaderDecoder;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.DirectBuffer;

/** Creates and deletes cron schedules. Event loop only. */
public final class ScheduleRequestHandler implements ClientRequestHandler {
    /** The maximum number of schedules. All of them are scanned whenever one is due. */
    private static final int LIMIT = 10_000;

    private static final int CRON_VERSION = 7;

    private final BrokerState state;
    private final CronScheduler timetable;
    private final ResponseSender answers;

    public ScheduleRequestHandler(BrokerState state, CronScheduler timetable, ResponseSender answers) {
        this.state = state;
        this.timetable = timetable;
        this.answers = answers;
    }

    @Override
    public boolean handle(BrokerConnection connection, MessageHeaderDecoder header, DirectBuffer buffer, int offset) {
        if (header.templateId() == CreateScheduleDecoder.TEMPLATE_ID) {
            CreateScheduleDecoder frame = new CreateScheduleDecoder().wrapAndApplyHeader(buffer, offset, header);
            attempt(connection, frame.request(), () -> create(connection, frame));
        } else if (header.templateId() == DeleteScheduleDecoder.TEMPLATE_ID) {
            DeleteScheduleDecoder frame = new DeleteScheduleDecoder().wrapAndApplyHeader(buffer, offset, header);
            attempt(connection, frame.request(), () -> delete(connection, frame.name()));
        } else {
            return false;
        }
        return true;
    }

    /** An action that may be rejected. */
    private interface ScheduleAction {
        void run() throws RequestRejectedException;
    }

    private void attempt(BrokerConnection connection, long request, ScheduleAction work) {
        try {
            work.run();
            answers.doneWhenDurable(connection, request);
        } catch (RequestRejectedException e) {
            answers.reject(connection, request, e);
        }
    }

    private void create(BrokerConnection connection, CreateScheduleDecoder frame) throws RequestRejectedException {
        DestinationKind kind = EnumFieldDecoder.of(frame::kind, DestinationKind.NULL_VAL);
        Map<String, String> properties = new TreeMap<>();
        for (CreateScheduleDecoder.PropertiesDecoder property : frame.properties()) {
            String key = property.key();
            properties.put(key, property.value());
        }
        String name = frame.name();
        String cron = frame.cron();
        String zone = frame.zone();
        String destination = frame.destination();
        String body = body(frame);
        boolean isForQueue = kind == DestinationKind.QUEUE;
        PermissionScope scope = isForQueue ? PermissionScope.queue(destination) : PermissionScope.topic(destination);
        CronExpression line = answers.failureGuard().get(connection, () -> {
            validate(connection, name, kind, scope);
            ScheduleSizeValidator.check(properties, body);
            return parse(cron, zone);
        });
        if (line.needsEffectsVersion7() && !state.effects().format().allows(CRON_VERSION)) {
            throw rejection("cron expression is not supported by all nodes, upgrade them first: cron=\"" + cron + '"');
        }
        state.destinations().target(destination, isForQueue, connection.permissions());
        long number = state.publisher().takeNumber();
        CronSchedule schedule = new CronSchedule(number, name, line, isForQueue, destination, properties, body);
        connection.permissions().checkRoomFor(schedule.heapBytes());
        timetable.add(schedule);
        connection.permissions().audit("scheduled", "name", name, "cron", cron, "zone", zone, "destination", scope);
    }

    private static String body(CreateScheduleDecoder frame) {
        int length = frame.bodyLength();
        // Before allocating: a malformed frame may claim gigabytes.
        frame.buffer().boundsCheck(frame.limit() + CreateScheduleDecoder.bodyHeaderLength(), length);
        byte[] body = new byte[length];
        frame.getBody(body, 0, length);
        return new String(body, StandardCharsets.UTF_8);
    }

    private void validate(BrokerConnection connection, String name, DestinationKind kind, PermissionScope scope)
            throws RequestRejectedException {
        connection.permissions().require(Permission.ADMINISTER, scope);
        connection.permissions().require(Permission.SEND, scope);
        DestinationNameValidator.check(name);
        if (kind == DestinationKind.NONE
                || TemporaryDestinations.isTemporary(scope.name())
                || kind == DestinationKind.TOPIC && NamePattern.isPattern(scope.name())) {
            throw new RequestRejectedException(
                    ErrorCode.INVALID_DESTINATION, "invalid destination for a schedule: destination=" + scope);
        } else if (timetable.schedules().find(name) != null) {
            throw rejection("schedule exists, delete it first: name=" + name);
        } else if (timetable.schedules().all().size() >= LIMIT) {
            throw new RequestRejectedException(ErrorCode.RESOURCES_EXHAUSTED, "too many schedules: limit=" + LIMIT);
        }
    }

    private static CronExpression parse(String cron, String zone) throws RequestRejectedException {
        if (Utf8.encode(cron).length > Protocol.MAX_TEXT_LENGTH) {
            throw rejection("cron line is too long: limit=" + Protocol.MAX_TEXT_LENGTH);
        }
        try {
            return CronExpression.parse(cron, ZoneId.of(zone));
        } catch (DateTimeException e) {
            throw rejection("no such time zone: zone=" + zone + " allowed=Europe/Berlin,UTC,+01:00 and the like");
        } catch (IllegalArgumentException e) {
            throw rejection(e.getMessage());
        }
    }

    private void delete(BrokerConnection connection, String name) throws RequestRejectedException {
        CronSchedule schedule = timetable.schedules().find(name);
        if (schedule == null) {
            throw rejection("no such schedule: name=" + name);
        }
        PermissionScope scope = schedule.isForQueue()
                ? PermissionScope.queue(schedule.destination())
                : PermissionScope.topic(schedule.destination());
        connection.permissions().require(Permission.ADMINISTER, scope);
        timetable.remove(schedule);
        connection.permissions().audit("unscheduled", "name", name, "destination", scope);
    }

    private static RequestRejectedException rejection(String text) {
        return new RequestRejectedException(ErrorCode.ILLEGAL_STATE, text);
    }
}
