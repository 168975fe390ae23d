package io.epona.protocol;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The URL options of other brokers' clients, each with what the manual's migration page gives in its place. */
final class ForeignUriOptions {
    static final List<Replacement> ARTEMIS = List.of(
            new Replacement(
                    "ha reconnectAttempts retryInterval retryIntervalMultiplier maxRetryInterval",
                    "not needed: the client always reconnects, and calls wait for resumeTimeoutMs"),
            new Replacement("initialConnectAttempts", "none: the first connection fails after connectTimeoutMs"),
            new Replacement("connectionTTL clientFailureCheckPeriod", "heartbeatMs"),
            new Replacement("sslEnabled", "epona+tls://"),
            new Replacement("trustStorePath", "tlsTrust"),
            new Replacement("keyStorePath", "tlsCertificate"),
            new Replacement("clientID", "clientId"),
            new Replacement("consumerWindowSize", "prefetchBytes; for 0, prefetchMessages=0"),
            new Replacement("blockOnAcknowledge", "asyncAcknowledge=true; by default acknowledge waits for an fsync"),
            new Replacement("blockOnDurableSend", "none: send with a CompletionListener"),
            new Replacement("callTimeout", "requestTimeoutMs"),
            new Replacement("compressLargeMessage", "compression=lz4"),
            new Replacement("deserializationAllowList", "objectClasses"),
            new Replacement("confirmationWindowSize minLargeMessageSize", "not needed"),
            new Replacement("groupID autoGroup", "none: set JMSXGroupID on each message"));

    static final List<Replacement> CLASSIC = List.of(
            new Replacement(
                    "maxReconnectAttempts initialReconnectDelay maxReconnectDelay randomize timeout",
                    "not needed: the client always reconnects, and calls wait for resumeTimeoutMs"),
            new Replacement("startupMaxReconnectAttempts", "none: the first connection fails after connectTimeoutMs"),
            new Replacement("connectionTimeout", "connectTimeoutMs"),
            new Replacement("wireFormat.maxInactivityDuration", "heartbeatMs"),
            new Replacement("jms.clientID", "clientId"),
            new Replacement("jms.prefetchPolicy.", "prefetchMessages, for all kinds of consumers"),
            new Replacement("jms.sendAcksAsync", "asyncAcknowledge=true; by default acknowledge waits for an fsync"),
            new Replacement(
                    "jms.redeliveryPolicy.",
                    "none: set maxDeliveries and redeliveryDelayMs for the destination, on the broker"),
            new Replacement("jms.useCompression", "compression=lz4"),
            new Replacement("jms.sendTimeout", "sendTimeoutMs under backpressure, requestTimeoutMs for a response"),
            new Replacement("jms.useAsyncSend", "none: send with a CompletionListener"),
            new Replacement("trustedPackages", "objectClasses=com.acme."));

    /** @param names separated by spaces; one that ends in a dot stands for all options that begin with it */
    record Replacement(String names, String text) {
        boolean isFor(String key) {
            return Stream.of(names.split(" "))
                    .anyMatch(name -> name.endsWith(".") ? key.startsWith(name) : key.equals(name));
        }
    }

    private ForeignUriOptions() {}

    /** The error text for an option of another broker; empty for any other name. */
    static Optional<String> errorFor(String key) {
        return errorFor(key, "Artemis", ARTEMIS).or(() -> errorFor(key, "ActiveMQ Classic", CLASSIC));
    }

    private static Optional<String> errorFor(String key, String broker, List<Replacement> replacements) {
        return replacements.stream()
                .filter(replacement -> replacement.isFor(key))
                .findFirst()
                .map(replacement -> "unknown option: option=" + key + " of=\"" + broker + "\" replacement=\""
                        + replacement.text() + "\"");
    }
}
