package io.epona.broker.destination;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.settings.Addressing;
import io.epona.broker.settings.NamePattern;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.ForeignDestinationSyntax;
import io.epona.protocol.message.ForeignPropertySyntax;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Decides whether a name without a kind means a queue or a topic, and reports addresses that may not lead where their
 * clients expect. Event loop only.
 */
public final class AddressResolver {
    private static final AsyncLogger LOGGER = AsyncLogger.of(AddressResolver.class);

    /** Each interval has one warning per name, and this many in all: applications may generate names. */
    private static final int WARNING_LIMIT = 100;

    private static final long WARNING_INTERVAL_MS = TimeUnit.HOURS.toMillis(1);

    private final DestinationRegistry destinations;
    private final Set<String> warned = new HashSet<>();
    private long intervalStartMs;
    private long conflictCount;

    AddressResolver(DestinationRegistry destinations) {
        this.destinations = destinations;
    }

    /** How often a name was ambiguous, or used as another kind than its setting says. */
    public long conflictCount() {
        return conflictCount;
    }

    public boolean exists(String name, boolean isQueue) {
        if (TemporaryDestinations.isTemporary(name)) {
            return destinations.temporaries().find(name, isQueue) != null;
        }
        return (isQueue ? destinations.findQueue(name) : destinations.findTopic(name)) != null;
    }

    /** Whether a name without a kind means the queue. */
    public boolean isQueue(String name) {
        return switch (kind(name)) {
            case QUEUE -> true;
            case TOPIC -> false;
            case AUTO -> exists(name, true) || !exists(name, false) && !NamePattern.isPattern(name);
        };
    }

    /** Whether no setting gives the name a kind. */
    public boolean isGuessed(String name) {
        return kind(name) == Addressing.Kind.AUTO;
    }

    private Addressing.Kind kind(String name) {
        return TemporaryDestinations.isTemporary(name)
                ? Addressing.Kind.AUTO
                : destinations.policies().kind(name);
    }

    /**
     * Reports a name without a kind that is taken for a queue although it may mean a topic.
     *
     * @throws RequestRejectedException for a send that the topic's own subscribers would miss
     */
    public void checkGuess(String name, boolean sends, Supplier<String> client) throws RequestRejectedException {
        if (!isGuessed(name) || !isQueue(name) || TemporaryDestinations.isTemporary(name)) {
            return;
        }
        Topic topic = destinations.findTopic(name);
        if (topic == null && (!sends || destinations.queuesOf(name, false).isEmpty())) {
            return;
        }
        conflictCount++;
        String details = " name=" + name + " remedy=\"give the address a kind, or set the kind of this name\""
                + " setting=destinations.PATTERN.kind";
        if (sends && topic != null && !topic.ownSubscriptions().isEmpty()) {
            String problem = "address is ambiguous, it names a queue and a topic with subscriptions:" + details;
            warn("rejected", name, problem, client);
            throw new RequestRejectedException(ErrorCode.INVALID_DESTINATION, problem);
        }
        String other = topic == null ? "a wildcard subscription matches it" : "a topic has the same name";
        warn("guessed", name, "address without a kind is taken for a queue, but " + other + ":" + details, client);
    }

    /**
     * Reports the use of a destination against the setting {@code kind}, or in another broker's syntax.
     *
     * @param isGateway false for a JMS client, which checks the syntax itself
     * @throws RequestRejectedException if the setting {@code foreignSyntax} says so
     */
    public void checkUse(String name, boolean isQueue, boolean isGateway, Supplier<String> client)
            throws RequestRejectedException {
        if (kind(name) == (isQueue ? Addressing.Kind.TOPIC : Addressing.Kind.QUEUE)) {
            conflictCount++;
            String problem = "destination is used against the setting of its name: destination=" + uri(name, isQueue)
                    + " kind=" + (isQueue ? "topic" : "queue") + " setting=destinations.PATTERN.kind";
            warn("contradicted", name, problem, client);
        }
        ForeignDestinationSyntax syntax = isGateway ? ForeignDestinationSyntax.of(name, isQueue) : null;
        if (syntax != null) {
            String problem = syntax.problem(uri(name, isQueue));
            report(ErrorCode.INVALID_DESTINATION, name, isQueue, problem, syntax.remedy(), client);
        }
    }

    /**
     * Reports another broker's property in a message of a gateway's client.
     *
     * @throws RequestRejectedException if the destination's setting {@code foreignSyntax} says so
     */
    public void checkProperty(ForeignPropertySyntax syntax, String name, boolean isQueue, Supplier<String> client)
            throws RequestRejectedException {
        // As the destination's last-value key, the property does have an effect.
        if (!destinations.properties(name, !isQueue).lastValueKey().equals(syntax.property())) {
            String problem = syntax.problem() + " destination=" + uri(name, isQueue);
            report(ErrorCode.INVALID_MESSAGE, name, isQueue, problem, syntax.remedy(), client);
        }
    }

    private void report(
            ErrorCode code, String name, boolean isQueue, String problem, String remedy, Supplier<String> client)
            throws RequestRejectedException {
        Addressing.ForeignSyntax response = destinations.policies().foreignSyntax(name, !isQueue);
        if (response != Addressing.ForeignSyntax.ALLOW) {
            String text = problem + " remedy=\"" + remedy + "\" setting=destinations.PATTERN.foreignSyntax";
            warn(problem, name, text, client);
            if (response == Addressing.ForeignSyntax.REJECT) {
                throw new RequestRejectedException(code, text);
            }
        }
    }

    private static String uri(String name, boolean isQueue) {
        return (isQueue ? "queue://" : "topic://") + name;
    }

    private void warn(String reason, String name, String problem, Supplier<String> client) {
        long nowMs = destinations.sendDestinations().nowMs();
        // The clock may be set back.
        if (Math.abs(nowMs - intervalStartMs) >= WARNING_INTERVAL_MS) {
            intervalStartMs = nowMs;
            warned.clear();
        }
        if (warned.size() < WARNING_LIMIT && warned.add(reason + " " + name)) {
            LOGGER.warn("{} {}", problem, client.get());
        }
    }
}
