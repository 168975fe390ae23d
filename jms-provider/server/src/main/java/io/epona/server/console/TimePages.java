package io.epona.server.console;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.Schedule;
import io.epona.protocol.text.Beginning;
import io.epona.server.http.Answer;
import io.epona.server.http.HttpException;
import io.epona.server.http.Request;
import io.epona.server.subscription.NewSubscription;
import io.epona.server.text.DueTime;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.Map;

/** The API handlers for delayed messages, schedules, and the start positions of durable subscriptions. */
final class TimePages {
    Answer delayed(Request request) throws HttpException, JMSException {
        String queue = "queue://" + request.require("queue");
        return Answer.report(request.login(), "delayedMessages", queue);
    }

    Answer reschedule(Request request) throws HttpException, JMSException {
        String queue = request.require("queue");
        Instant due;
        try {
            due = DueTime.parse(request.require("to"), InstantSource.system().instant());
        } catch (IllegalArgumentException e) {
            throw new HttpException(HttpException.BAD_REQUEST, e.getMessage());
        }
        return MessagePages.handled(
                "rescheduled",
                request.login()
                        .admin()
                        .delayed(queue)
                        .reschedule(MessagePages.selectorOfChange(request), due, EponaAdmin.NO_LIMIT, count -> {}));
    }

    Answer cancel(Request request) throws HttpException, JMSException {
        String queue = request.require("queue");
        return MessagePages.handled(
                "cancelled",
                request.login()
                        .admin()
                        .delayed(queue)
                        .cancel(MessagePages.selectorOfChange(request), EponaAdmin.NO_LIMIT, count -> {}));
    }

    Answer schedules(Request request) throws HttpException, JMSException {
        return Answer.report(request.login(), "schedules", "");
    }

    Answer createSchedule(Request request) throws HttpException, JMSException {
        ZoneId zone;
        try {
            zone = ZoneId.of(request.text("zone", "UTC"));
        } catch (DateTimeException e) {
            throw new HttpException(HttpException.BAD_REQUEST, "no such time zone: reason=" + e.getMessage());
        }
        request.login()
                .admin()
                .createSchedule(new Schedule(
                        request.require("name"),
                        request.require("cron"),
                        zone,
                        request.require("destination"),
                        request.text("body", "")));
        return Answer.json(Map.of("created", request.require("name")));
    }

    Answer deleteSchedule(Request request) throws HttpException, JMSException {
        request.login().admin().deleteSchedule(request.require("name"));
        return Answer.json(Map.of("deleted", request.require("name")));
    }

    Answer createSubscription(Request request) throws HttpException, JMSException {
        NewSubscription subscription = new NewSubscription(
                request.require("topic"),
                request.require("subscription"),
                request.text("clientId", ""),
                request.flag("shared"),
                point(request.text("from", "end")),
                request.text("selector", ""));
        if (subscription.exists(request.login().admin())) {
            throw new HttpException(HttpException.CONFLICT, "subscription exists: subscription=" + subscription.name());
        }
        try (Connection connection = request.login().connect()) {
            subscription.create(connection);
        }
        return Answer.json(Map.of("created", subscription.name()));
    }

    Answer seek(Request request) throws HttpException, JMSException {
        String point = point(request.require("to"));
        request.login().admin().seek(request.text("clientId", ""), request.require("subscription"), point);
        return Answer.json(Map.of("sought", request.require("subscription")));
    }

    private static String point(String text) throws HttpException {
        try {
            Beginning.parse(text);
        } catch (IllegalArgumentException e) {
            throw new HttpException(HttpException.BAD_REQUEST, e.getMessage());
        }
        return text;
    }
}
