package io.epona.jms.admin;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Wildcards;
import jakarta.jms.JMSException;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Rejects destination properties that would have no effect. The broker cannot do that, because it gets the same request
 * when the stored properties of one shard are copied to another.
 */
final class PropertyChangeCheck {
    /** A wildcard subscription takes these from the topic of each message. */
    private static final Set<String> PER_TOPIC_KEYS =
            Set.of("maxMessages", "maxBytes", "maxAgeMs", "atLimit", "lastValueKey");

    private static final Pattern STRING_LITERAL = Pattern.compile("'[^']*'");
    private static final Pattern DELIVERY_COUNT_CONDITION =
            Pattern.compile("\\s(?i:where)\\s.*(?<![\\w$.])JMSXDeliveryCount(?![\\w$.])");

    private PropertyChangeCheck() {}

    /** @param changes a null value removes its key, which is always allowed */
    static void check(String name, boolean isTopic, Map<String, String> changes) throws JMSException {
        for (Map.Entry<String, String> change : changes.entrySet()) {
            String key = change.getKey();
            if (change.getValue() == null) {
                continue;
            }
            if (isTopic && PER_TOPIC_KEYS.contains(key) && Wildcards.isPattern(name)) {
                String setting = key.equals("lastValueKey") ? "" : ", or configure destinations." + name + "." + key;
                throw JmsExceptionFactory.of(
                        ErrorCode.INVALID_PROPERTY,
                        "property has no effect on a wildcard topic: key=" + key + " destination=topic://" + name
                                + " remedy=\"set it on each topic" + setting + "\"");
            } else if (key.startsWith("route.") && selectsByDeliveryCount(change.getValue())) {
                throw JmsExceptionFactory.of(
                        ErrorCode.INVALID_PROPERTY,
                        "a route applies before any delivery, and cannot select by JMSXDeliveryCount: key=" + key
                                + " remedy=\"set maxDeliveries and deadLetterQueue\"");
            }
        }
    }

    private static boolean selectsByDeliveryCount(String route) {
        return DELIVERY_COUNT_CONDITION
                .matcher(STRING_LITERAL.matcher(route).replaceAll("''"))
                .find();
    }
}
