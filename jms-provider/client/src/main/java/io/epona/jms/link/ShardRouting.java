package io.epona.jms.link;

import io.epona.protocol.ErrorCode;
import jakarta.jms.JMSException;
import java.util.Set;

/**
 * Says which shards get an administrative request. A broker without shards is the only shard under every rule.
 *
 * @param missing the errors of a shard that lacks the request's subject; they fail the call only if no shard has it
 * @param destination null unless the targets depend on one
 * @param feature names the operation in the error of {@link Targets#UNPARTITIONED}, else null
 */
public record ShardRouting(
        Targets targets, Set<ErrorCode> missing, String destination, boolean isQueue, String feature) {
    private static final Set<ErrorCode> NO_SUCH_SUBJECT =
            Set.of(ErrorCode.NO_SUCH_DESTINATION, ErrorCode.NO_SUCH_SUBSCRIPTION);

    /** See {@link Targets#ADDRESSED}. */
    public static final ShardRouting ADDRESSED = of(Targets.ADDRESSED, Set.of());

    /** See {@link Targets#ENTRY}. */
    public static final ShardRouting ENTRY = of(Targets.ENTRY, Set.of());

    /** A change that must succeed on every shard. */
    public static final ShardRouting ALL = of(Targets.ALL, Set.of());

    /** A change to a destination or subscription, which need not exist on every shard. */
    public static final ShardRouting WHERE_PRESENT = of(Targets.ALL, NO_SUCH_SUBJECT);

    /** A listing, whose rows are merged. */
    public static final ShardRouting LISTING = of(Targets.READABLE, NO_SUCH_SUBJECT);

    /** The shards to which a request is sent, one after the other. */
    public enum Targets {
        /** The caller chooses the broker, which need not be a shard yet. */
        ADDRESSED,
        /** The shard that the URI has led to. */
        ENTRY,
        /** All shards; none unless all are reachable. */
        ALL,
        /** Like {@link #ALL}, but only the reachable ones if the application allows partial results. */
        READABLE,
        /** The shards with slots of the destination; none unless all shards are reachable. */
        SLOTS,
        /** The destination's home shard. */
        HOME,
        /** The destination's only shard; the call fails if it has several. */
        UNPARTITIONED
    }

    private static ShardRouting of(Targets targets, Set<ErrorCode> missing) {
        return new ShardRouting(targets, missing, null, false, null);
    }

    /** For a subject whose shard is not known: each is asked, and those without it respond with one of these errors. */
    public static ShardRouting owner(ErrorCode... missing) {
        return of(Targets.READABLE, Set.of(missing));
    }

    /** See {@link Targets#SLOTS}. */
    public static ShardRouting slotsOf(String destination, boolean isQueue) {
        return new ShardRouting(Targets.SLOTS, Set.of(), destination, isQueue, null);
    }

    /** See {@link Targets#HOME}. */
    public static ShardRouting homeOf(String destination, boolean isQueue) {
        return new ShardRouting(Targets.HOME, Set.of(), destination, isQueue, null);
    }

    /** See {@link Targets#UNPARTITIONED}. */
    public static ShardRouting unpartitioned(String destination, boolean isQueue, String feature) {
        return new ShardRouting(Targets.UNPARTITIONED, Set.of(), destination, isQueue, feature);
    }

    /** Whether a shard's error only says that it lacks the subject. */
    public boolean isMissing(JMSException error) {
        return missing.stream().anyMatch(code -> code.label().equals(error.getErrorCode()));
    }
}
