package io.epona.broker.admin;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.TemporaryDestinations;
import io.epona.broker.destination.delivery.MessageNumberSequence;
import io.epona.broker.destination.policy.DestinationNameValidator;
import io.epona.broker.destination.schedule.CronExpression;
import io.epona.broker.destination.schedule.CronSchedule;
import io.epona.broker.destination.schedule.CronScheduler;
import io.epona.broker.destination.schedule.ScheduleSizeValidator;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.settings.NamePattern;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.text.Utf8;
import io.epona.protocol.wire.DestinationKind;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.Map;

/** Creates and deletes cron schedules. Event loop only. */
public final class ScheduleRequestHandler {
    /** The maximum number of schedules. All of them are scanned whenever one is due. */
    private static final int LIMIT = 10_000;

    private final DestinationRegistry destinations;
    private final MessageNumberSequence numbers;
    private final CronScheduler scheduler;

    public ScheduleRequestHandler(
            DestinationRegistry destinations, MessageNumberSequence numbers, CronScheduler scheduler) {
        this.destinations = destinations;
        this.numbers = numbers;
        this.scheduler = scheduler;
    }

    /** A schedule as its creator has given it, not yet validated. */
    public record Definition(
            DestinationKind kind,
            Map<String, String> properties,
            String name,
            String cron,
            String zone,
            String destination,
            String body) {}

    public void create(AdminRequest request, Definition definition) throws RequestRejectedException {
        String name = definition.name();
        String cron = definition.cron();
        String destination = definition.destination();
        boolean isForQueue = definition.kind() == DestinationKind.QUEUE;
        PermissionScope scope = isForQueue ? PermissionScope.queue(destination) : PermissionScope.topic(destination);
        Map<String, String> properties = request.get(() -> {
            request.require(Permission.ADMINISTER, scope);
            request.authorizer().require(Permission.SEND, scope);
            return request.senderVerifier().stamp(definition.properties(), scope);
        });
        CronExpression line = request.get(() -> {
            validate(name, definition.kind(), scope);
            ScheduleSizeValidator.check(properties, definition.body());
            return parse(cron, definition.zone());
        });
        destinations.target(destination, isForQueue, request.authorizer());
        long number = numbers.take();
        CronSchedule schedule =
                new CronSchedule(number, name, line, isForQueue, destination, properties, definition.body());
        request.authorizer().checkRoomFor(schedule.heapBytes());
        scheduler.add(schedule);
        request.authorizer()
                .audit("scheduled", "name", name, "cron", cron, "zone", definition.zone(), "destination", scope);
        request.doneWhenDurable();
    }

    private void validate(String name, DestinationKind kind, PermissionScope scope) throws RequestRejectedException {
        DestinationNameValidator.check(name);
        if (kind == DestinationKind.NONE
                || TemporaryDestinations.isTemporary(scope.name())
                || kind == DestinationKind.TOPIC && NamePattern.isPattern(scope.name())) {
            throw new RequestRejectedException(
                    ErrorCode.INVALID_DESTINATION, "invalid destination for a schedule: destination=" + scope);
        } else if (scheduler.schedules().find(name) != null) {
            throw rejection("schedule exists, delete it first: name=" + name);
        } else if (scheduler.schedules().all().size() >= LIMIT) {
            throw new RequestRejectedException(ErrorCode.RESOURCES_EXHAUSTED, "too many schedules: limit=" + LIMIT);
        }
    }

    /** Rejects an invalid expression or time zone. */
    public static CronExpression parse(String cron, String zone) throws RequestRejectedException {
        if (Utf8.encode(cron).length > Protocol.MAX_TEXT_LENGTH) {
            throw rejection("cron line is too long: limit=" + Protocol.MAX_TEXT_LENGTH);
        }
        try {
            return CronExpression.parse(cron, ZoneId.of(zone));
        } catch (DateTimeException _) {
            throw rejection("no such time zone: zone=" + zone + " allowed=Europe/Berlin,UTC,+01:00 and the like");
        } catch (IllegalArgumentException e) {
            throw rejection(e.getMessage());
        }
    }

    public void delete(AdminRequest request, String name) throws RequestRejectedException {
        if (request.authorizer().shards().isReconciler()) {
            request.authorizer().shards().checkDefinitionChange();
        }
        CronSchedule schedule = scheduler.schedules().find(name);
        if (schedule == null) {
            throw rejection("no such schedule: name=" + name);
        }
        PermissionScope scope = schedule.isForQueue()
                ? PermissionScope.queue(schedule.destination())
                : PermissionScope.topic(schedule.destination());
        request.authorizer().require(Permission.ADMINISTER, scope);
        if (scheduler.isLeaving(schedule)) {
            throw rejection("schedule is moving to another shard, try again: name=" + name);
        }
        scheduler.remove(schedule);
        request.authorizer().audit("unscheduled", "name", name, "destination", scope);
        request.doneWhenDurable();
    }

    private static RequestRejectedException rejection(String text) {
        return new RequestRejectedException(ErrorCode.ILLEGAL_STATE, text);
    }
}
