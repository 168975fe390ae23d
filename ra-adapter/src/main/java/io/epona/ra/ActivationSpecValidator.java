package io.epona.ra;

import static io.epona.ra.config.AdapterPropertyValues.CLUSTER;
import static io.epona.ra.config.AdapterPropertyValues.DUPS_OK;
import static io.epona.ra.config.AdapterPropertyValues.DURABLE;
import static io.epona.ra.config.AdapterPropertyValues.QUEUE;
import static io.epona.ra.config.AdapterPropertyValues.TOPIC;
import static io.epona.ra.config.AdapterPropertyValues.contradiction;
import static io.epona.ra.config.AdapterPropertyValues.is;
import static io.epona.ra.config.AdapterPropertyValues.isEmpty;

import io.epona.logging.AsyncLogger;
import io.epona.protocol.SpellingSuggestion;
import io.epona.ra.inbound.MdbMetadata;
import jakarta.resource.spi.InvalidPropertyException;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;

/** Rejects activation properties that are unknown, have an invalid value, or contradict each other. */
final class ActivationSpecValidator {
    private static final AsyncLogger LOG = AsyncLogger.of(ActivationSpecValidator.class);

    private ActivationSpecValidator() {}

    static void check(EponaActivationSpec spec) throws InvalidPropertyException {
        requireOneOf("destinationType", spec.getDestinationType(), QUEUE, TOPIC);
        requireOneOf("acknowledgeMode", spec.getAcknowledgeMode(), "Auto-acknowledge", DUPS_OK);
        requireOneOf("subscriptionDurability", spec.getSubscriptionDurability(), DURABLE, "NonDurable");
        requireOneOf("subscriptionScope", spec.getSubscriptionScope(), CLUSTER, "Instance");
        if (!isEmpty(spec.ownParameters().url()) && !isEmpty(spec.getConnectionFactoryLookup())) {
            throw contradiction("url", "connectionFactoryLookup");
        }
        requireAtLeast("maxSessions", spec.getMaxSessions(), 1);
        requireAtLeast("batch", spec.getBatch(), 0);
        requireAtLeast("maxDeliveries", spec.getMaxDeliveries(), 0);
        checkSubscription(spec);
    }

    private static void checkSubscription(EponaActivationSpec spec) throws InvalidPropertyException {
        if (!spec.needsTopic()) {
            return;
        }
        String property = spec.isDurable() ? "subscriptionDurability=" + DURABLE : "sharedSubscription=true";
        if (is(spec.getDestinationType(), QUEUE)) {
            throw contradiction("destinationType=" + QUEUE, property);
        } else if (isEmpty(spec.getSubscriptionName()) && !is(spec.getSubscriptionScope(), CLUSTER)) {
            throw new InvalidPropertyException(
                    "subscription has no name: set subscriptionName, because of " + property);
        }
    }

    /** Servers drop the properties that the spec has no setter for, so a typo would otherwise go unnoticed. */
    static void checkDeclared(MdbMetadata metadata, EponaActivationSpec spec) throws InvalidPropertyException {
        List<String> known = names();
        for (String name : metadata.properties()) {
            if (!known.contains(name)
                    && !IgnoredActivationProperties.isIgnored(name)
                    && !isSetIgnoringCase(spec, name)) {
                throw new InvalidPropertyException("no such activation property: property=" + name + " nearest="
                        + SpellingSuggestion.closest(name, known.stream()));
            }
        }
        List<String> ignored = metadata.properties().stream()
                .filter(IgnoredActivationProperties::isIgnored)
                .toList();
        if (!ignored.isEmpty()) {
            LOG.warn(
                    "activation properties of another provider are ignored: bean={} properties={}",
                    metadata.name(),
                    ignored);
        }
    }

    /** GlassFish also applies {@code DestinationType}, as Open MQ's manual spells it; WildFly drops it. */
    private static boolean isSetIgnoringCase(EponaActivationSpec spec, String name) throws InvalidPropertyException {
        try {
            for (Method getter : EponaActivationSpec.class.getMethods()) {
                if (getter.getName().equalsIgnoreCase("get" + name) && getter.invoke(spec) != null) {
                    return true;
                }
            }
            return false;
        } catch (ReflectiveOperationException e) {
            throw new InvalidPropertyException("activation property cannot be read: property=" + name, e);
        }
    }

    /** Avoids the JDK's introspector, whose cache would keep the adapter's class loader after undeployment. */
    private static List<String> names() {
        return Arrays.stream(EponaActivationSpec.class.getMethods())
                .map(Method::getName)
                .filter(name -> name.startsWith("set") && !name.equals("setResourceAdapter"))
                .map(name -> Character.toLowerCase(name.charAt(3)) + name.substring(4))
                .sorted()
                .toList();
    }

    private static void requireOneOf(String property, String value, String... allowed) throws InvalidPropertyException {
        if (value != null && Arrays.stream(allowed).noneMatch(constant -> is(value, constant))) {
            throw new InvalidPropertyException("activation property not allowed: property=" + property + " value="
                    + value + " nearest=" + SpellingSuggestion.closest(value, Arrays.stream(allowed)));
        }
    }

    private static void requireAtLeast(String property, Integer value, int min) throws InvalidPropertyException {
        if (value != null && value < min) {
            throw new InvalidPropertyException(
                    "activation property not allowed: property=" + property + " value=" + value + " minimum=" + min);
        }
    }
}
