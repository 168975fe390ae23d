package io.epona.testing.driver;

/** The name of a queue or topic. */
public record DestinationAddress(String name, boolean isTopic) {
    /** Names of temporary destinations start with this. A driver may map them to other names. */
    public static final String TEMPORARY_PREFIX = "$temp.";

    public static DestinationAddress queue(String name) {
        return new DestinationAddress(name, false);
    }

    public static DestinationAddress topic(String name) {
        return new DestinationAddress(name, true);
    }

    public boolean isTemporary() {
        return name.startsWith(TEMPORARY_PREFIX);
    }

    /** Whether it is a wildcard pattern of topics. */
    public boolean isPattern() {
        return isTopic && (name.endsWith("*") || name.endsWith("#"));
    }

    @Override
    public String toString() {
        int shown = 30;
        return (isTopic ? "topic://" : "queue://") + (name.length() > shown ? name.substring(0, shown) + "..." : name);
    }
}
