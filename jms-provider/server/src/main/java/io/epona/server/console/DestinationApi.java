package io.epona.server.console;

import io.epona.jms.admin.DestinationInfo;
import io.epona.jms.admin.Paused;
import io.epona.protocol.report.DestinationRow;
import io.epona.protocol.row.Row;
import io.epona.server.console.DestinationRateTracker.RatedDestination;
import io.epona.server.destination.AdminDestination;
import io.epona.server.destination.DestinationFigures;
import io.epona.server.http.HttpException;
import io.epona.server.http.HttpHandlerRequest;
import io.epona.server.http.HttpHandlerResponse;
import io.epona.server.http.HttpUserBrokerConnection;
import io.epona.server.shell.DeletionResult;
import io.epona.server.shell.DestinationUriParser;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.stream.Collectors;

/** The API handlers for queues and topics. */
final class DestinationApi {
    private static final int DEFAULT_ROWS = 50;
    private static final int MAX_ROWS = 1_000;
    private static final int MAX_OFFSET = 1_000_000;

    private final Map<HttpUserBrokerConnection, DestinationRateTracker> traffic =
            Collections.synchronizedMap(new WeakHashMap<>());

    HttpHandlerResponse list(HttpHandlerRequest request) throws HttpException, JMSException {
        String search = request.text("search", "").toLowerCase(Locale.ROOT);
        List<RatedDestination> found = new ArrayList<>(rated(request));
        found.removeIf(row -> !row.destination().toLowerCase(Locale.ROOT).contains(search));
        sort(found, request.text("sort", "destination"));
        int offset = Math.min(found.size(), request.number("offset", 0, MAX_OFFSET));
        int limit = request.number("limit", DEFAULT_ROWS, MAX_ROWS);
        List<RatedDestination> page = List.copyOf(found.subList(offset, Math.min(found.size(), offset + limit)));
        int total = found.size();
        return HttpHandlerResponse.rows(rows -> {
            page.forEach(rows);
            return Map.of("total", total);
        });
    }

    /** @param wildcardMessages how many of a topic's messages are in wildcard subscriptions */
    private record Statistics(
            RatedDestination destination, long wildcardMessages, List<DestinationFigures.Subscription> subscriptions)
            implements Row {}

    /** Unlike a row of the list, the counts are never cached, and those of a topic include wildcard subscriptions. */
    HttpHandlerResponse stats(HttpHandlerRequest request) throws HttpException, JMSException {
        AdminDestination destination = destination(request);
        DestinationFigures figures =
                DestinationFigures.read(request.connection().admin(), destination);
        if (figures == null) {
            throw new HttpException(HttpException.NOT_FOUND, "no such destination: destination=" + destination.uri());
        }
        DestinationInfo info = figures.info();
        Map<String, Object> row = figures.own().toMap();
        row.putAll(Map.of(
                "messages", info.messages(),
                "bytes", info.bytes(),
                "inFlight", info.inFlight(),
                "delayed", info.delayed(),
                "consumers", info.consumers(),
                "subscriptions", info.subscriptions(),
                "oldestMs", figures.oldestMs()));
        Set<String> parts = figures.rows().map(DestinationRow::destination).collect(Collectors.toSet());
        Double inRate = null;
        Double outRate = null;
        for (RatedDestination each : rated(request)) {
            if (each.inRate() != null && parts.contains(each.destination())) {
                if (each.destination().equals(destination.uri())) {
                    inRate = each.inRate();
                }
                outRate = each.outRate() + (outRate == null ? 0 : outRate);
            }
        }
        return HttpHandlerResponse.json(new Statistics(
                new RatedDestination(row, inRate, outRate),
                figures.wildcardMessages(),
                figures.subscriptions(request.connection().admin(), true)));
    }

    private List<RatedDestination> rated(HttpHandlerRequest request) throws HttpException, JMSException {
        HttpUserBrokerConnection connection = request.connection();
        return traffic.computeIfAbsent(connection, _ -> new DestinationRateTracker())
                .read(connection.admin(), request.missingShards());
    }

    /** Sorts by a column, in descending order if its name has a leading minus. */
    private static void sort(List<RatedDestination> rows, String order) throws HttpException {
        boolean isDescending = order.startsWith("-");
        String column = isDescending ? order.substring(1) : order;
        if (!rows.isEmpty() && !rows.getFirst().toMap().containsKey(column)) {
            throw new HttpException(
                    HttpException.BAD_REQUEST,
                    "no such column: sort=" + order + " known="
                            + rows.getFirst().toMap().keySet());
        }
        Comparator<RatedDestination> byName = Comparator.comparing(RatedDestination::destination);
        if (column.equals("destination")) {
            rows.sort(isDescending ? byName.reversed() : byName);
            return;
        }
        Comparator<RatedDestination> byValue = Comparator.comparingDouble(row -> value(row.get(column)));
        rows.sort((isDescending ? byValue.reversed() : byValue).thenComparing(byName));
    }

    private static double value(Object value) {
        return value instanceof Number number ? number.doubleValue() : Boolean.TRUE.equals(value) ? 1 : 0;
    }

    HttpHandlerResponse create(HttpHandlerRequest request) throws HttpException, JMSException {
        AdminDestination destination = destination(request);
        destination.create(request.connection().admin());
        traffic.remove(request.connection());
        return HttpHandlerResponse.json(Map.of("created", destination.uri()));
    }

    HttpHandlerResponse delete(HttpHandlerRequest request) throws HttpException, JMSException {
        AdminDestination destination = destination(request);
        boolean isForced = request.flag("force");
        DeletionResult result = destination.delete(request.connection().admin(), isForced);
        // The cached list still has the destination.
        traffic.remove(request.connection());
        return HttpHandlerResponse.json(result);
    }

    HttpHandlerResponse pause(HttpHandlerRequest request) throws HttpException, JMSException {
        AdminDestination destination = destination(request);
        String label = request.text("who", Paused.BOTH.label());
        Paused who = Arrays.stream(Paused.values())
                .filter(each -> each.label().equals(label))
                .findFirst()
                .orElseThrow(() -> new HttpException(
                        HttpException.BAD_REQUEST, "who must be senders, receivers or both: who=" + label));
        String reason = request.text("reason", "");
        destination.pause(request.connection().admin(), who, reason);
        return HttpHandlerResponse.json(Map.of("paused", destination.uri()));
    }

    HttpHandlerResponse resume(HttpHandlerRequest request) throws HttpException, JMSException {
        AdminDestination destination = destination(request);
        destination.resume(request.connection().admin());
        return HttpHandlerResponse.json(Map.of("resumed", destination.uri()));
    }

    /** An empty value removes the property, so that the broker's configuration applies again. */
    HttpHandlerResponse set(HttpHandlerRequest request) throws HttpException, JMSException {
        AdminDestination destination = destination(request);
        String value = request.text("value", "");
        Map<String, String> change = new HashMap<>();
        change.put(request.require("property"), value.isEmpty() ? null : value);
        return change(request, destination, change);
    }

    static HttpHandlerResponse change(
            HttpHandlerRequest request, AdminDestination destination, Map<String, String> change)
            throws HttpException, JMSException {
        destination.setProperties(request.connection().admin(), false, change);
        return HttpHandlerResponse.json(Map.of("changed", destination.uri()));
    }

    /** Returns the queue or topic that a request names. */
    static AdminDestination destination(HttpHandlerRequest request) throws HttpException {
        String uri = request.require("destination");
        if (!DestinationUriParser.isValid(uri)) {
            throw new HttpException(
                    HttpException.BAD_REQUEST, "destination must be queue://name or topic://name: destination=" + uri);
        }
        return new AdminDestination(uri);
    }
}
