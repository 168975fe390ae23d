package io.epona.jms.admin;

/** Which clients of a destination are paused. */
public enum Paused {
    /** Producers. */
    SENDERS("senders"),
    /** Consumers. */
    RECEIVERS("receivers"),
    /** Producers and consumers. */
    BOTH("both");

    private final String label;

    Paused(String label) {
        this.label = label;
    }

    /** The spelling used in properties, JSON and commands. */
    public String label() {
        return label;
    }
}
