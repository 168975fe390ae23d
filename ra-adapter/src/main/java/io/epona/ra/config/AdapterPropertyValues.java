package io.epona.ra.config;

import jakarta.jms.Queue;
import jakarta.jms.Topic;
import jakarta.resource.spi.InvalidPropertyException;
import java.util.Locale;

/** The standard values of configuration properties, and their comparison. */
public final class AdapterPropertyValues {
    public static final String QUEUE = Queue.class.getName();
    public static final String TOPIC = Topic.class.getName();
    public static final String DURABLE = "Durable";
    public static final String DUPS_OK = "Dups-ok-acknowledge";
    public static final String CLUSTER = "Cluster";

    private AdapterPropertyValues() {}

    /** Compares as leniently as other providers do: without case, separators, and the package of an interface. */
    public static boolean is(String value, String constant) {
        return value != null && normalize(value).equals(normalize(constant));
    }

    private static String normalize(String value) {
        return value.toLowerCase(Locale.ROOT).replaceAll("(jakarta|javax)\\.jms\\.|[-_\\s]", "");
    }

    public static InvalidPropertyException contradiction(String one, String other) {
        return new InvalidPropertyException(
                "activation properties contradict each other: property=" + one + " other=" + other);
    }

    public static boolean isEmpty(String value) {
        return value == null || value.isBlank();
    }
}
