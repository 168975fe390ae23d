package io.epona.server.console;

import io.epona.jms.admin.DurableSubscriptions;
import io.epona.jms.admin.EponaAdmin;
import io.epona.server.http.HttpException;
import io.epona.server.http.HttpHandlerRequest;
import io.epona.server.http.HttpHandlerResponse;
import io.epona.server.monitor.BrokerStatusSnapshot;
import io.epona.server.shell.AdminResultFields;
import jakarta.jms.JMSException;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** The API handlers that list, purge and delete durable subscriptions. */
final class SubscriptionApi {
    private static final int MAX_ROWS = 999_999_999;

    private static final Comparator<Map<String, Object>> BY_NAME = Comparator.comparing(
                    (Map<String, Object> row) -> row.get("clientId").toString())
            .thenComparing(row -> row.get("subscription").toString());

    private static final Comparator<Map<String, Object>> BY_BACKLOG =
            Comparator.comparingLong(row -> -BrokerStatusSnapshot.number(row, "messages"));

    HttpHandlerResponse list(HttpHandlerRequest request) throws HttpException, JMSException {
        Comparator<Map<String, Object>> order = order(request.text("sort", "subscription"));
        int offset = request.number("offset", 0, MAX_ROWS);
        int limit = request.number("limit", MAX_ROWS, MAX_ROWS);
        String search = request.text("search", "").toLowerCase(Locale.ROOT);
        String topic = request.text("topic", "");
        String name = request.text("subscription", "");
        EponaAdmin admin = request.connection().admin();
        List<Map<String, Object>> found = name.isEmpty()
                ? BrokerStatusSnapshot.rows(admin, "subscriptions", topic.isEmpty() ? "" : "topic://" + topic)
                : BrokerStatusSnapshot.rows(admin, "subscription", request.text("clientId", "") + '\n' + name);
        found.removeIf(row -> !matches(row, search) || !topic.isEmpty() && !topic.equals(row.get("topic")));
        return HttpHandlerResponse.rows(rows -> {
            found.stream().sorted(order).skip(offset).limit(limit).forEach(rows);
            return Map.of("total", found.size());
        });
    }

    private static Comparator<Map<String, Object>> order(String sort) throws HttpException {
        return switch (sort) {
            case "subscription" -> BY_NAME;
            case "-messages" -> BY_BACKLOG.thenComparing(BY_NAME);
            default ->
                throw new HttpException(
                        HttpException.BAD_REQUEST, "sort must be subscription or -messages: sort=" + sort);
        };
    }

    private static boolean matches(Map<String, Object> row, String search) {
        return Stream.of("topic", "clientId", "subscription")
                .anyMatch(column ->
                        row.get(column).toString().toLowerCase(Locale.ROOT).contains(search));
    }

    HttpHandlerResponse purge(HttpHandlerRequest request) throws HttpException, JMSException {
        String name = request.require("subscription");
        String selector = MessageApi.selectorOfChange(request);
        DurableSubscriptions subscriptions = request.connection().admin().durableSubscriptions();
        return MessageApi.handled(
                "purged",
                subscriptions.purge(request.text("clientId", ""), name, selector, EponaAdmin.NO_LIMIT, count -> {}));
    }

    HttpHandlerResponse delete(HttpHandlerRequest request) throws HttpException, JMSException {
        String name = request.require("subscription");
        boolean isForced = request.flag("force");
        DurableSubscriptions subscriptions = request.connection().admin().durableSubscriptions();
        long dropped = subscriptions.delete(request.text("clientId", ""), name, isForced);
        return HttpHandlerResponse.json(AdminResultFields.deleted(name, dropped));
    }
}
