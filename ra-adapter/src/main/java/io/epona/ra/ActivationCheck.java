package io.epona.ra;

import io.epona.protocol.SpellingSuggestion;
import jakarta.jms.Queue;
import jakarta.jms.Topic;
import jakarta.resource.spi.InvalidPropertyException;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Rejects activation properties that are unknown, have an invalid value, or contradict each other. */
final class ActivationCheck {
    static final String QUEUE = Queue.class.getName();
    static final String TOPIC = Topic.class.getName();
    static final String DURABLE = "Durable";
    static final String DUPS_OK = "Dups-ok-acknowledge";
    static final String CLUSTER = "Cluster";

    private static final Logger LOG = LoggerFactory.getLogger(ActivationCheck.class);

    private ActivationCheck() {}

    static void check(EponaActivationSpec spec) throws InvalidPropertyException {
        requireOneOf("destinationType", spec.getDestinationType(), QUEUE, TOPIC);
        requireOneOf("acknowledgeMode", spec.getAcknowledgeMode(), "Auto-acknowledge", DUPS_OK);
        requireOneOf("subscriptionDurability", spec.getSubscriptionDurability(), DURABLE, "NonDurable");
        requireOneOf("subscriptionScope", spec.getSubscriptionScope(), CLUSTER, "Instance");
        if (!isEmpty(spec.account().url()) && !isEmpty(spec.getConnectionFactoryLookup())) {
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
    static void checkDeclared(BeanDeclaration bean, EponaActivationSpec spec) throws InvalidPropertyException {
        List<String> known = names();
        for (String name : bean.properties()) {
            if (!known.contains(name) && !VendorProperties.isIgnored(name) && !isSetIgnoringCase(spec, name)) {
                throw new InvalidPropertyException("no such activation property: property=" + name + " nearest="
                        + SpellingSuggestion.closest(name, known.stream()));
            }
        }
        List<String> ignored =
                bean.properties().stream().filter(VendorProperties::isIgnored).toList();
        if (!ignored.isEmpty()) {
            LOG.warn(
                    "activation properties of another provider are ignored: bean={} properties={}",
                    bean.name(),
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

    /** Compares as leniently as other providers do: without case, separators, and the package of an interface. */
    static boolean is(String value, String constant) {
        return value != null && normalize(value).equals(normalize(constant));
    }

    private static String normalize(String value) {
        return value.toLowerCase(Locale.ROOT).replaceAll("(jakarta|javax)\\.jms\\.|[-_\\s]", "");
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

    static InvalidPropertyException contradiction(String one, String other) {
        return new InvalidPropertyException(
                "activation properties contradict each other: property=" + one + " other=" + other);
    }

    static boolean isEmpty(String value) {
        return value == null || value.isBlank();
    }
}
