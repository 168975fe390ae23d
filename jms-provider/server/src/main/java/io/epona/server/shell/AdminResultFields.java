package io.epona.server.shell;

import io.epona.jms.admin.MessagesHandled;
import java.util.LinkedHashMap;
import java.util.Map;

/** The results that commands print and HTTP routes return alike. */
public final class AdminResultFields {
    private AdminResultFields() {}

    /** @param name the destination or subscription */
    public static Map<String, Object> deleted(String name, long droppedMessages) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("deleted", name);
        fields.put("droppedMessages", droppedMessages);
        return fields;
    }

    /** @param verb names the bulk operation, such as {@code moved} */
    public static Map<String, Object> handled(String verb, MessagesHandled handled) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put(verb, handled.count());
        fields.put("leftInFlight", handled.leftInFlight());
        return fields;
    }
}
