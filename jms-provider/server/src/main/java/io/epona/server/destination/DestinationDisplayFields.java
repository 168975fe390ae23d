package io.epona.server.destination;

import io.epona.jms.admin.DestinationInfo;
import io.epona.jms.admin.SubscriptionInfo;
import java.util.LinkedHashMap;
import java.util.Map;

/** Converts queues, topics and subscriptions to the fields that commands print. */
final class DestinationDisplayFields {
    private DestinationDisplayFields() {}

    static String uri(DestinationInfo info) {
        return (info.isQueue() ? "queue://" : "topic://") + info.name();
    }

    static Map<String, Object> of(DestinationInfo info) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("destination", uri(info));
        fields.put("messages", info.messages());
        fields.put("inFlight", info.inFlight());
        fields.put("delayed", info.delayed());
        fields.put("bytes", info.bytes());
        fields.put("consumers", info.consumers());
        if (!info.isQueue()) {
            fields.put("subscriptions", info.subscriptions());
        }
        if (!info.paused().isEmpty()) {
            fields.put("paused", info.paused());
            fields.put("pauseReason", info.pauseReason());
        }
        if (!info.properties().isEmpty()) {
            fields.put("properties", info.properties());
        }
        return fields;
    }

    /** Flattens the properties into the other fields for key=value output, omitting duplicates. */
    static Map<String, Object> flatten(Map<String, Object> fields) {
        Map<String, Object> shown = new LinkedHashMap<>(fields);
        if (shown.remove("properties") instanceof Map<?, ?> properties) {
            properties.forEach((key, value) -> shown.putIfAbsent(key.toString(), value));
        }
        return shown;
    }

    static Map<String, Object> of(SubscriptionInfo info) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("clientId", info.clientId());
        fields.put("subscription", info.name());
        fields.put("messages", info.messages());
        fields.put("inFlight", info.inFlight());
        fields.put("bytes", info.bytes());
        fields.put("consumers", info.consumers());
        return fields;
    }
}
