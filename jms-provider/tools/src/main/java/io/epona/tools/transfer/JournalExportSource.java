package io.epona.tools.transfer;

import io.epona.broker.destination.SubscriptionKey;
import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.effects.MessageHeaderDecoder;
import io.epona.broker.effects.SubscriptionCreatedDecoder;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.recovery.BrokerRecovery;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.storage.body.ExternalBodyStore;
import io.epona.broker.storage.effect.EffectType;
import io.epona.broker.storage.effect.MessageRole;
import io.epona.broker.transaction.xa.XaBranch;
import io.epona.journal.JournalRecordView;
import io.epona.tools.inspect.OfflineBrokerState;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Predicate;

/**
 * The state that a broker would recover from a journal, for an export. It runs the broker's own recovery on the records
 * that it is given, so an export cannot disagree with a restart. Records that cannot be applied are counted and
 * skipped.
 */
public final class JournalExportSource implements AutoCloseable {
    private final OfflineBrokerState offline = new OfflineBrokerState();
    private final BrokerState state = offline.state();
    private final BrokerRecovery recovery = new BrokerRecovery(state);
    /** The creation records of subscriptions, for those that recovery skips because their topic's record is lost. */
    private final Map<Integer, DurableSubscriptionDefinition> subscriptions = new HashMap<>();

    private long unknownCount;
    private boolean hasRemovals;

    /** Applies the next record of the log. */
    public void onRecord(JournalRecordView view) {
        try {
            recovery.onRecord(view);
        } catch (IllegalStateException | IndexOutOfBoundsException _) {
            unknownCount++;
            return;
        }
        hasRemovals |= EffectType.roleOf(view.type()) == MessageRole.REMOVAL;
        if (view.type() == SubscriptionCreatedDecoder.TEMPLATE_ID) {
            note(new SubscriptionCreatedDecoder()
                    .wrapAndApplyHeader(view.buffer(), view.offset(), new MessageHeaderDecoder()));
        }
    }

    private void note(SubscriptionCreatedDecoder effect) {
        SubscriptionKey key = new SubscriptionKey(effect.clientId(), effect.name());
        subscriptions.put(
                (int) effect.queue(),
                new DurableSubscriptionDefinition(
                        key, null, effect.selector(), effect.shared() == 1, effect.noLocal() == 1));
    }

    /** Called after the last record. */
    public void finish(long nowMs) {
        recovery.finish(nowMs);
    }

    /** The number of records that were skipped, because a newer version wrote them. */
    public long unknownCount() {
        return unknownCount;
    }

    /** Whether the log may retain consumed messages without recording for which destinations. */
    public boolean mayHaveUnknownRetention() {
        return hasRemovals && !state.versions().allows(EffectType.HISTORY_RETAINED);
    }

    /** The queues and subscriptions that have messages, but whose creation record is lost. */
    public List<MessageQueue> unnamedQueues() {
        return recovery.unknownQueues().stream()
                .filter(queue -> queue.messageCount() > 0)
                .toList();
    }

    /** All but the messages and the prepared branches of the selected destinations. */
    public ExportedBrokerState exportedState(Predicate<DestinationUri> isSelected, boolean withClients) {
        ExportedBrokerState exported = new ExportedBrokerState(state, isSelected);
        if (withClients) {
            exported.addClients(state);
        } else {
            exported.addHistoryGaps(state);
        }
        return exported;
    }

    /** The broker's number as a shard; empty if it is none. */
    public OptionalInt shard() {
        ShardMembership membership = state.shards();
        return membership.map() == null ? OptionalInt.empty() : OptionalInt.of(membership.shard());
    }

    /**
     * Whether the shard has an open transfer, which its target may have stored too, or expects the backlog of a move.
     */
    public boolean isInHandover() {
        return state.shards().outgoing().open() != null || state.shards().arriving() != null;
    }

    /** The prepared branches, oldest first. */
    public List<PreparedBranchExport> branches() {
        return state.branches().all().stream()
                .sorted(Comparator.comparingLong(XaBranch::number))
                .map(PreparedBranchExport::new)
                .toList();
    }

    /** The bodies that are stored apart from their messages. */
    public ExternalBodyStore bodies() {
        return state.bodies();
    }

    /** The queues and durable subscriptions, including the {@linkplain #unnamedQueues unnamed} ones. */
    public Map<Integer, MessageQueue> queuesByNumber() {
        Map<Integer, MessageQueue> queues = new HashMap<>();
        state.destinations().durableQueues().forEach(queue -> queues.put(queue.number(), queue));
        unnamedQueues().forEach(queue -> queues.put(queue.number(), queue));
        return queues;
    }

    public BrokerState state() {
        return state;
    }

    /**
     * The subscription that a queue belongs to; null if it is a plain queue, or its creation record is lost.
     *
     * @param sentTo the destination of one of its messages, which stands in for a lost topic
     */
    DurableSubscriptionDefinition subscriptionOf(MessageQueue queue, DestinationUri sentTo) {
        DurableSubscriptionDefinition known = subscriptions.get(queue.number());
        return known == null
                ? null
                : new DurableSubscriptionDefinition(
                        known.key(),
                        destinationOf(queue, sentTo),
                        known.selector(),
                        known.isShared(),
                        known.isNoLocal());
    }

    /** The queue's name or the subscription's topic; {@code sentTo} if that is lost. */
    DestinationUri destinationOf(MessageQueue queue, DestinationUri sentTo) {
        return state.destinations().queueByNumber(queue.number()) == queue
                ? QueueReference.of(queue).destination()
                : sentTo;
    }

    @Override
    public void close() {
        offline.close();
    }
}
