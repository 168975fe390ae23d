package io.epona.jms.admin;

import io.epona.jms.destination.EponaDestination;
import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.link.AdminRequest;
import io.epona.jms.link.MinVersion;
import io.epona.jms.link.ShardRouting;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.CreateScheduleEncoder;
import io.epona.protocol.wire.DeleteScheduleEncoder;
import io.epona.protocol.wire.DestinationKind;
import jakarta.jms.JMSException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/** Defines the requests for cron schedules. */
final class ScheduleRequests {
    private ScheduleRequests() {}

    /** @throws JMSException if the schedule's destination is invalid */
    static AdminRequest<Void> create(Schedule schedule) throws JMSException {
        EponaDestination destination = destinationOf(schedule);
        Map<String, String> properties = schedule.properties();
        String zone = schedule.zone().getId();
        byte[] body = schedule.body().getBytes(StandardCharsets.UTF_8);
        return new AdminRequest<>(
                MinVersion.of(Protocol.START_POSITION_VERSION),
                ShardRouting.homeOf(destination.name(), destination.isQueue()),
                Void.class,
                "schedule name=" + schedule.name(),
                AdminRequest.textsOf(
                        properties, schedule.name(), schedule.cron(), zone, destination.name(), schedule.body()),
                (request, buffer, offset, header) -> {
                    CreateScheduleEncoder create =
                            new CreateScheduleEncoder().wrapAndApplyHeader(buffer, offset, header);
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

    private static EponaDestination destinationOf(Schedule schedule) throws JMSException {
        try {
            return EponaDestination.parse(schedule.destination());
        } catch (IllegalArgumentException e) {
            throw JmsExceptionFactory.of(ErrorCode.INVALID_DESTINATION, e.getMessage(), e);
        }
    }

    static AdminRequest<Void> delete(String name) {
        return new AdminRequest<>(
                MinVersion.of(Protocol.START_POSITION_VERSION),
                ShardRouting.owner(ErrorCode.ILLEGAL_STATE),
                Void.class,
                "delete schedule=" + name,
                List.of(name),
                (request, buffer, offset, header) -> new DeleteScheduleEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .request(request)
                        .name(name)
                        .encodedLength());
    }
}
