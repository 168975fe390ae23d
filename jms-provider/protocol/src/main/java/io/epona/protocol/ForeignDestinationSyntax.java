package io.epona.protocol;

/**
 * Detects the destination syntax of ActiveMQ Classic, Artemis, IBM MQ and RabbitMQ, and names its replacement in Epona.
 */
public enum ForeignDestinationSyntax {
    URI("a destination URI", "use the bare name, as the argument of createQueue or createTopic in JMS"),
    EXCHANGE("a RabbitMQ address", "use the name of a queue or topic, with routes in place of bindings"),
    OPTIONS("destination options", "set them in the connection URI, or as properties of the destination"),
    FULLY_QUALIFIED_QUEUE(
            "a fully qualified queue name",
            "use the queue's own name, or a shared durable subscription for a multicast address"),
    COMPOSITE("a composite destination", "send to a destination with a route to each, or open a consumer for each"),
    VIRTUAL_TOPIC_QUEUE(
            "a virtual topic's queue", "route the topic to these queues, or use a shared durable subscription to it"),
    QUEUE_WILDCARD("a queue wildcard", "open a consumer for each queue, or use topics"),
    TOPIC_WILDCARD("the wildcard >", "use #"),
    MANAGEMENT("an advisory or management destination", "use EponaAdmin, the HTTP API or the metrics");

    private final String meaning;
    private final String remedy;

    ForeignDestinationSyntax(String meaning, String remedy) {
        this.meaning = meaning;
        this.remedy = remedy;
    }

    /** The problem with a destination in this syntax, for a warning or an error. */
    public String problem(String destination) {
        return "name has another broker's syntax, which Epona takes literally: destination=" + destination
                + " syntax=\"" + meaning + "\"";
    }

    /** The form to use instead. */
    public String remedy() {
        return remedy;
    }

    /** Returns null for an ordinary name, without allocating: an anonymous producer calls this for each send. */
    public static ForeignDestinationSyntax of(String name, boolean isQueue) {
        int query = name.indexOf('?');
        if (name.startsWith("queue://") || name.startsWith("topic://")) {
            return URI;
        } else if (name.startsWith("/exchange/") || name.startsWith("/exchanges/") || name.startsWith("/amq/queue/")) {
            return EXCHANGE;
        } else if (query > 0 && name.indexOf('=', query) > 0) {
            return OPTIONS;
        } else if (name.contains("::")) {
            return FULLY_QUALIFIED_QUEUE;
        } else if (name.indexOf(',') >= 0) {
            return COMPOSITE;
        } else if (isManagement(name)) {
            return MANAGEMENT;
        }
        boolean hasClassicWildcard = name.equals(">") || name.endsWith(".>");
        if (!isQueue) {
            return hasClassicWildcard ? TOPIC_WILDCARD : null;
        } else if (name.startsWith("Consumer.") && name.contains(".VirtualTopic.")) {
            return VIRTUAL_TOPIC_QUEUE;
        }
        // The broker names the dead-letter and expiry queues of a wildcard subscription after its pattern.
        boolean isOfSubscription = name.startsWith("DLQ.") || name.startsWith("EXPIRED.");
        return hasClassicWildcard || !isOfSubscription && Wildcards.isPattern(name) ? QUEUE_WILDCARD : null;
    }

    private static boolean isManagement(String name) {
        return name.startsWith("ActiveMQ.Advisory.")
                || name.startsWith("ActiveMQ.Statistics.")
                || name.equals("ActiveMQ.Scheduler.Management")
                || name.equals("activemq.management")
                || name.equals("activemq.notifications");
    }
}
