package io.epona.bridge.flow;

import io.epona.bridge.provider.Provider;
import jakarta.jms.JMSException;
import java.util.Optional;

/**
 * Which brokers a flow connects, and the names by which each of them knows it: as a client id, in the ids of XA
 * branches, and for a subscription.
 *
 * <p>A name must be unique only within its broker. So the name at the source is derived from the target's identity, and
 * the name at the target from the source's.
 *
 * @param source the identity of that broker, or else its address; likewise {@code target}
 * @param byAddress the name that is derived from the two addresses, which the flows of other machines may have too. It
 *     is used if the other broker has no identity, and earlier releases have always used it. For a bridge that the user
 *     has named, all three names are the same
 */
record FlowIdentity(String source, String target, String atSource, String atTarget, String byAddress) {
    /** Asks both brokers. Blocks. */
    static FlowIdentity of(FlowSettings settings, FlowEnds ends) throws JMSException {
        Optional<String> source = settings.source().findIdentity();
        Optional<String> target = findTarget(settings.target());
        String sourceAddress = settings.source().settings().address();
        String targetAddress = settings.target().settings().address();
        boolean isNamed = settings.name() != null;
        String byAddress = nameOf(isNamed ? settings.name() : FlowSettings.hash(sourceAddress, targetAddress), ends);
        // A subscription keeps its name, since a new one would lack its backlog.
        boolean usesTarget = !isNamed
                && target.isPresent()
                && (!ends.source().isTopic() || settings.source().lacksSubscription(byAddress));
        return new FlowIdentity(
                source.orElse(sourceAddress),
                target.orElse(targetAddress),
                usesTarget ? nameOf("to " + target.get(), ends) : byAddress,
                isNamed || source.isEmpty() ? byAddress : nameOf("from " + source.get(), ends),
                byAddress);
    }

    private static Optional<String> findTarget(Provider target) throws JMSException {
        try {
            return target.findIdentity();
        } catch (JMSException e) {
            throw new JMSException("target: " + e.getMessage(), e.getErrorCode());
        }
    }

    private static String nameOf(String bridge, FlowEnds ends) {
        return "epona-bridge-" + FlowSettings.hash(bridge, ends.source(), ends.target());
    }

    /** The client id at the target for one of the names. Source and target may be the same broker. */
    static String targetClientId(String name) {
        return name + "-target";
    }
}
