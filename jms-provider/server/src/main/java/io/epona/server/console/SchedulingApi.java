package io.epona.server.console;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.Schedule;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.text.StartPosition;
import io.epona.server.http.HttpException;
import io.epona.server.http.HttpHandlerRequest;
import io.epona.server.http.HttpHandlerResponse;
import io.epona.server.shell.DestinationUriParser;
import io.epona.server.subscription.DurableSubscriptionRequest;
import io.epona.server.text.DueTimeParser;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.Map;

/** The API handlers for delayed messages, schedules, and the start positions of durable subscriptions. */
final class SchedulingApi {
    HttpHandlerResponse delayed(HttpHandlerRequest request) throws HttpException, JMSException {
        String queue = "queue://" + DestinationUriParser.queueName(request.require("queue"));
        return HttpHandlerResponse.report(request.connection(), ReportType.DELAYED_MESSAGES, queue);
    }

    HttpHandlerResponse reschedule(HttpHandlerRequest request) throws HttpException, JMSException {
        String queue = DestinationUriParser.queueName(request.require("queue"));
        Instant due;
        try {
            due = DueTimeParser.parse(
                    request.require("to"), InstantSource.system().instant());
        } catch (IllegalArgumentException e) {
            throw new HttpException(HttpException.BAD_REQUEST, e.getMessage());
        }
        return MessageApi.handled(
                "rescheduled",
                request.connection()
                        .admin()
                        .delayed(queue)
                        .reschedule(MessageApi.selectorOfChange(request), due, EponaAdmin.NO_LIMIT, _ -> {}));
    }

    HttpHandlerResponse cancel(HttpHandlerRequest request) throws HttpException, JMSException {
        String queue = DestinationUriParser.queueName(request.require("queue"));
        return MessageApi.handled(
                "cancelled",
                request.connection()
                        .admin()
                        .delayed(queue)
                        .cancel(MessageApi.selectorOfChange(request), EponaAdmin.NO_LIMIT, _ -> {}));
    }

    HttpHandlerResponse createSchedule(HttpHandlerRequest request) throws HttpException, JMSException {
        ZoneId zone;
        try {
            zone = ZoneId.of(request.text("zone", "UTC"));
        } catch (DateTimeException e) {
            throw new HttpException(HttpException.BAD_REQUEST, "no such time zone: reason=" + e.getMessage());
        }
        request.connection()
                .admin()
                .createSchedule(new Schedule(
                        request.require("name"),
                        request.require("cron"),
                        zone,
                        request.require("destination"),
                        request.text("body", "")));
        return HttpHandlerResponse.json(Map.of("created", request.require("name")));
    }

    HttpHandlerResponse deleteSchedule(HttpHandlerRequest request) throws HttpException, JMSException {
        request.connection().admin().deleteSchedule(request.require("name"));
        return HttpHandlerResponse.json(Map.of("deleted", request.require("name")));
    }

    HttpHandlerResponse createSubscription(HttpHandlerRequest request) throws HttpException, JMSException {
        DurableSubscriptionRequest subscription = new DurableSubscriptionRequest(
                request.require("topic"),
                request.require("subscription"),
                request.text("clientId", ""),
                request.flag("shared"),
                point(request.text("from", "end")),
                request.text("selector", ""));
        if (subscription.exists(request.connection().admin())) {
            throw new HttpException(HttpException.CONFLICT, "subscription exists: subscription=" + subscription.name());
        }
        try (Connection connection = request.connection().connect()) {
            subscription.create(connection);
        }
        return HttpHandlerResponse.json(Map.of("created", subscription.name()));
    }

    HttpHandlerResponse seek(HttpHandlerRequest request) throws HttpException, JMSException {
        String point = point(request.require("to"));
        request.connection().admin().seek(request.text("clientId", ""), request.require("subscription"), point);
        return HttpHandlerResponse.json(Map.of("sought", request.require("subscription")));
    }

    private static String point(String text) throws HttpException {
        try {
            StartPosition.parse(text);
        } catch (IllegalArgumentException e) {
            throw new HttpException(HttpException.BAD_REQUEST, e.getMessage());
        }
        return text;
    }
}
