package io.epona.jms.request;

import io.epona.jms.destination.EponaDestination;
import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.link.AdminRequest;
import io.epona.jms.link.ShardRouting;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.wire.CreateScheduleEncoder;
import io.epona.protocol.wire.DeleteScheduleEncoder;
import io.epona.protocol.wire.DestinationKind;
import jakarta.jms.JMSException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/** Defines the requests for cron schedules. */
public final class ScheduleRequests {
    private ScheduleRequests() {}

    /** @throws JMSException if the schedule's destination is invalid */
    public static AdminRequest<Void> create(
            String name, String cron, String zone, String target, String text, Map<String, String> properties)
            throws JMSException {
        EponaDestination destination = destinationOf(target);
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        return new AdminRequest<>(
                ShardRouting.homeOf(destination.name(), destination.isQueue()),
                Void.class,
                "schedule name=" + name,
                AdminRequest.textsOf(properties, name, cron, zone, destination.name(), text),
                (request, buffer, offset, header) -> {
                    CreateScheduleEncoder create =
                            new CreateScheduleEncoder().wrapAndApplyHeader(buffer, offset, header);
                    create.request(request).kind(destination.isQueue() ? DestinationKind.QUEUE : DestinationKind.TOPIC);
                    CreateScheduleEncoder.PropertiesEncoder group = create.propertiesCount(properties.size());
                    properties.forEach((key, value) -> group.next().key(key).value(value));
                    return create.name(name)
                            .cron(cron)
                            .zone(zone)
                            .destination(destination.name())
                            .putBody(body, 0, body.length)
                            .encodedLength();
                });
    }

    private static EponaDestination destinationOf(String target) throws JMSException {
        try {
            return EponaDestination.parse(target);
        } catch (IllegalArgumentException e) {
            throw JmsExceptionFactory.of(ErrorCode.INVALID_DESTINATION, e.getMessage(), e);
        }
    }

    public static AdminRequest<Void> delete(String name) {
        return new AdminRequest<>(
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
