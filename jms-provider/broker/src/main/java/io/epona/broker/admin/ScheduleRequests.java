package io.epona.broker.admin;

import io.epona.broker.agent.KnownValue;
import io.epona.broker.agent.RefusedException;
import io.epona.broker.destination.DestinationName;
import io.epona.broker.destination.TemporaryDestinations;
import io.epona.broker.inbound.RequestHandler;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.schedule.CronLine;
import io.epona.broker.schedule.Schedule;
import io.epona.broker.schedule.ScheduleSize;
import io.epona.broker.schedule.Timetable;
import io.epona.broker.session.Answers;
import io.epona.broker.session.Connection;
import io.epona.broker.settings.NamePattern;
import io.epona.broker.users.Right;
import io.epona.broker.users.Scope;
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
public final class ScheduleRequests implements RequestHandler {
    /** The maximum number of schedules. All of them are scanned whenever one is due. */
    private static final int LIMIT = 10_000;

    private static final int CRON_VERSION = 7;

    private final BrokerState state;
    private final Timetable timetable;
    private final Answers answers;

    public ScheduleRequests(BrokerState state, Timetable timetable, Answers answers) {
        this.state = state;
        this.timetable = timetable;
        this.answers = answers;
    }

    @Override
    public boolean handle(Connection connection, MessageHeaderDecoder header, DirectBuffer buffer, int offset) {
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
    private interface Work {
        void run() throws RefusedException;
    }

    private void attempt(Connection connection, long request, Work work) {
        try {
            work.run();
            answers.doneWhenDurable(connection, request);
        } catch (RefusedException e) {
            answers.refuse(connection, request, e);
        }
    }

    private void create(Connection connection, CreateScheduleDecoder frame) throws RefusedException {
        DestinationKind kind = KnownValue.of(frame::kind, DestinationKind.NULL_VAL);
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
        Scope scope = isForQueue ? Scope.queue(destination) : Scope.topic(destination);
        CronLine line = answers.containment().get(connection, () -> {
            validate(connection, name, kind, scope);
            ScheduleSize.check(properties, body);
            return parse(cron, zone);
        });
        if (line.needsEffectsVersion7() && !state.effects().format().allows(CRON_VERSION)) {
            throw refused("cron expression is not supported by all nodes, upgrade them first: cron=\"" + cron + '"');
        }
        state.destinations().target(destination, isForQueue, connection.permissions());
        long number = state.publisher().takeNumber();
        Schedule schedule = new Schedule(number, name, line, isForQueue, destination, properties, body);
        connection.permissions().checkRoomFor(schedule.heapBytes());
        timetable.add(schedule);
        connection.permissions().note("scheduled", "name", name, "cron", cron, "zone", zone, "destination", scope);
    }

    private static String body(CreateScheduleDecoder frame) {
        int length = frame.bodyLength();
        // Before allocating: a malformed frame may claim gigabytes.
        frame.buffer().boundsCheck(frame.limit() + CreateScheduleDecoder.bodyHeaderLength(), length);
        byte[] body = new byte[length];
        frame.getBody(body, 0, length);
        return new String(body, StandardCharsets.UTF_8);
    }

    private void validate(Connection connection, String name, DestinationKind kind, Scope scope)
            throws RefusedException {
        connection.permissions().require(Right.ADMINISTER, scope);
        connection.permissions().require(Right.SEND, scope);
        DestinationName.check(name);
        if (kind == DestinationKind.NONE
                || TemporaryDestinations.isTemporary(scope.name())
                || kind == DestinationKind.TOPIC && NamePattern.isPattern(scope.name())) {
            throw new RefusedException(
                    ErrorCode.INVALID_DESTINATION, "invalid destination for a schedule: destination=" + scope);
        } else if (timetable.schedules().find(name) != null) {
            throw refused("schedule exists, delete it first: name=" + name);
        } else if (timetable.schedules().all().size() >= LIMIT) {
            throw new RefusedException(ErrorCode.RESOURCES_EXHAUSTED, "too many schedules: limit=" + LIMIT);
        }
    }

    private static CronLine parse(String cron, String zone) throws RefusedException {
        if (Utf8.encode(cron).length > Protocol.MAX_TEXT_LENGTH) {
            throw refused("cron line is too long: limit=" + Protocol.MAX_TEXT_LENGTH);
        }
        try {
            return CronLine.parse(cron, ZoneId.of(zone));
        } catch (DateTimeException e) {
            throw refused("no such time zone: zone=" + zone + " allowed=Europe/Berlin,UTC,+01:00 and the like");
        } catch (IllegalArgumentException e) {
            throw refused(e.getMessage());
        }
    }

    private void delete(Connection connection, String name) throws RefusedException {
        Schedule schedule = timetable.schedules().find(name);
        if (schedule == null) {
            throw refused("no such schedule: name=" + name);
        }
        Scope scope = schedule.isForQueue() ? Scope.queue(schedule.destination()) : Scope.topic(schedule.destination());
        connection.permissions().require(Right.ADMINISTER, scope);
        timetable.remove(schedule);
        connection.permissions().note("unscheduled", "name", name, "destination", scope);
    }

    private static RefusedException refused(String text) {
        return new RefusedException(ErrorCode.ILLEGAL_STATE, text);
    }
}
