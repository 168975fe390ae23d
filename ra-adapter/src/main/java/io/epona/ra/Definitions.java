package io.epona.ra;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.destination.EponaQueue;
import io.epona.jms.destination.EponaTopic;
import io.epona.logging.AsyncLogger;
import io.epona.ra.config.AdapterPropertyValues;
import io.epona.ra.config.ConnectionParameters;
import java.util.Map;
import java.util.Set;

/**
 * Creates what {@code @JMSDestinationDefinition} and {@code @JMSConnectionFactoryDefinition} describe, for the WildFly
 * extension, which calls it by reflection.
 *
 * <p>Each method takes the server's configured connection factory and a definition: the annotation's elements by name,
 * with {@code jndiName} for its name, and the names of its {@code application}, {@code module} and {@code component}.
 * Each throws {@link IllegalArgumentException} for a definition that is not valid.
 */
public final class Definitions {
    private static final AsyncLogger LOG = AsyncLogger.of(Definitions.class);

    private Definitions() {}

    /** The queue or topic. The broker creates it on first use. */
    public static Object destination(Object configured, Map<String, Object> definition) {
        String name = text(definition, "destinationName");
        if (name == null) {
            name = defaultName(definition);
        }
        warnOfProperties(definition);
        String type = text(definition, "interfaceName");
        if (AdapterPropertyValues.is(type, AdapterPropertyValues.QUEUE)) {
            return new EponaQueue(name);
        } else if (AdapterPropertyValues.is(type, AdapterPropertyValues.TOPIC)) {
            return new EponaTopic(name);
        }
        throw new IllegalArgumentException("interfaceName must be " + AdapterPropertyValues.QUEUE + " or "
                + AdapterPropertyValues.TOPIC + ": name=" + definition.get("jndiName") + " interfaceName=" + type);
    }

    /** The JNDI name, qualified as far as its scope requires, so that two applications do not share a private queue. */
    private static String defaultName(Map<String, Object> definition) {
        String application = definition.get("application") + "/";
        String module = application + definition.get("module") + "/";
        Object component = definition.get("component");
        String name = text(definition, "jndiName");
        Map<String, String> scopes = Map.of(
                "java:app/", application,
                "java:module/", module,
                "java:comp/",
                        component == null || component.equals(definition.get("module"))
                                ? module
                                : module + component + "/");
        String scope = name.substring(0, name.indexOf('/') + 1);
        return scopes.containsKey(scope)
                ? scopes.get(scope) + name.substring(scope.length())
                : name.replaceFirst("^java:(global/|/)?", "");
    }

    /** A factory for the configured broker. If it is transactional, it shares the configured pool and its recovery. */
    public static Object connectionFactory(Object configured, Map<String, Object> definition) {
        if (properties(definition).contains("url")) {
            throw new IllegalArgumentException("a defined connection factory cannot have its own url, since the server"
                    + " could not recover its transactions: add a connection definition to the server instead: name="
                    + definition.get("jndiName"));
        }
        warnOfProperties(definition);
        SignOn signOn =
                new SignOn(text(definition, "user"), text(definition, "password"), text(definition, "clientId"));
        if (configured instanceof EponaConnectionFactory client) {
            return signOn.applyTo(ConnectionParameters.of(client)).localFactory(null);
        }
        ServerConnectionFactory pooled = ((ServerConnectionFactory) configured).with(signOn);
        return Boolean.FALSE.equals(definition.get("transactional")) ? pooled.unmanaged() : pooled;
    }

    private static void warnOfProperties(Map<String, Object> definition) {
        if (!properties(definition).isEmpty()) {
            LOG.warn(
                    "properties of a JMS definition are ignored: name={} properties={}",
                    definition.get("jndiName"),
                    properties(definition));
        }
    }

    private static Set<?> properties(Map<String, Object> definition) {
        return definition.get("properties") instanceof Map<?, ?> properties ? properties.keySet() : Set.of();
    }

    /** Null for an empty element, which is an annotation's default. */
    private static String text(Map<String, Object> definition, String element) {
        return definition.get(element) instanceof String value && !value.isEmpty() ? value : null;
    }
}
