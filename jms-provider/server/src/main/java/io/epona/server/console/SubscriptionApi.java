package io.epona.server.console;

import io.epona.jms.admin.DurableSubscriptionInfo;
import io.epona.jms.admin.DurableSubscriptions;
import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.report.SubscriptionRow;
import io.epona.server.http.HttpException;
import io.epona.server.http.HttpHandlerRequest;
import io.epona.server.http.HttpHandlerResponse;
import io.epona.server.shell.BrokerReports;
import io.epona.server.shell.DeletionResult;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** The API handlers that list, count, purge and delete durable subscriptions. */
final class SubscriptionApi {
    private static final int MAX_ROWS = 999_999_999;

    private static final Comparator<SubscriptionRow> BY_NAME =
            Comparator.comparing(SubscriptionRow::clientId).thenComparing(SubscriptionRow::subscription);
    private static final Comparator<SubscriptionRow> BY_BACKLOG = Comparator.comparingLong(row -> -row.messages());

    /** @param received the row for the response, with the columns of the broker's release */
    private record Match(SubscriptionRow row, Map<String, Object> received) {}

    HttpHandlerResponse list(HttpHandlerRequest request) throws HttpException, JMSException {
        Comparator<SubscriptionRow> order = order(request.text("sort", "subscription"));
        int offset = request.number("offset", 0, MAX_ROWS);
        int limit = request.number("limit", MAX_ROWS, MAX_ROWS);
        String search = request.text("search", "").toLowerCase(Locale.ROOT);
        String topic = request.text("topic", "");
        String name = request.text("subscription", "");
        EponaAdmin admin = request.connection().admin();
        List<Map<String, Object>> all = name.isEmpty()
                ? BrokerReports.received(admin, ReportType.SUBSCRIPTIONS, topic.isEmpty() ? "" : "topic://" + topic)
                : BrokerReports.received(
                        admin, ReportType.SUBSCRIPTION, SubscriptionRow.about(request.text("clientId", ""), name));
        List<Match> found = all.stream()
                .map(received -> new Match(ReportType.SUBSCRIPTIONS.read(received), received))
                .filter(each -> matches(each.row(), search)
                        && (topic.isEmpty() || topic.equals(each.row().topic())))
                .toList();
        return HttpHandlerResponse.rows(rows -> {
            found.stream()
                    .sorted(Comparator.comparing(Match::row, order))
                    .skip(offset)
                    .limit(limit)
                    .map(Match::received)
                    .forEach(rows);
            return Map.of("total", found.size());
        });
    }

    private static Comparator<SubscriptionRow> order(String sort) throws HttpException {
        return switch (sort) {
            case "subscription" -> BY_NAME;
            case "-messages" -> BY_BACKLOG.thenComparing(BY_NAME);
            default ->
                throw new HttpException(
                        HttpException.BAD_REQUEST, "sort must be subscription or -messages: sort=" + sort);
        };
    }

    private static boolean matches(SubscriptionRow row, String search) {
        return Stream.of(row.topic(), row.clientId(), row.subscription())
                .anyMatch(text -> text.toLowerCase(Locale.ROOT).contains(search));
    }

    HttpHandlerResponse purge(HttpHandlerRequest request) throws HttpException, JMSException {
        String name = request.require("subscription");
        String selector = MessageApi.selectorOfChange(request);
        DurableSubscriptions subscriptions = request.connection().admin().durableSubscriptions();
        String clientId = request.text("clientId", "");
        long limit = MessageApi.limit(request);
        OptionalLong last = MessageApi.lastMessage(request);
        return MessageApi.handled(
                "purged",
                last.isPresent()
                        ? subscriptions.purgeUpTo(clientId, name, selector, limit, last.getAsLong())
                        : subscriptions.purge(clientId, name, selector, limit, _ -> {}));
    }

    HttpHandlerResponse count(HttpHandlerRequest request) throws HttpException, JMSException {
        String name = request.require("subscription");
        DurableSubscriptions subscriptions = request.connection().admin().durableSubscriptions();
        return MessageApi.counted(
                subscriptions.count(request.text("clientId", ""), name, request.text("selector", "")));
    }

    /** Deletes a subscription as an application does, for which the permission to receive from its topic is enough. */
    HttpHandlerResponse unsubscribe(HttpHandlerRequest request) throws HttpException, JMSException {
        String name = request.require("subscription");
        String clientId = request.text("clientId", "");
        DurableSubscriptionInfo found =
                request.connection().admin().durableSubscriptions().find(clientId, name);
        if (found == null) {
            throw new HttpException(HttpException.NOT_FOUND, "no such subscription: subscription=" + name);
        }
        try (Connection connection = request.connection().connect()) {
            if (!clientId.isEmpty()) {
                connection.setClientID(clientId);
            }
            connection.createSession().unsubscribe(name);
        }
        return HttpHandlerResponse.json(new DeletionResult(name, found.backlog().messages()));
    }

    HttpHandlerResponse delete(HttpHandlerRequest request) throws HttpException, JMSException {
        String name = request.require("subscription");
        boolean isForced = request.flag("force");
        DurableSubscriptions subscriptions = request.connection().admin().durableSubscriptions();
        long dropped = subscriptions.delete(request.text("clientId", ""), name, isForced);
        return HttpHandlerResponse.json(new DeletionResult(name, dropped));
    }
}
