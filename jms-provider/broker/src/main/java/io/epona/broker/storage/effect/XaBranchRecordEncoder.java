package io.epona.broker.storage.effect;

import io.epona.broker.effects.BranchAcknowledgedEncoder;
import io.epona.broker.effects.BranchCompletedEncoder;
import io.epona.broker.effects.BranchForgottenEncoder;
import io.epona.broker.effects.BranchOutcome;
import io.epona.broker.effects.BranchPendingEncoder;
import io.epona.broker.effects.BranchPreparedEncoder;
import io.epona.broker.effects.BranchSentEncoder;
import io.epona.broker.effects.MessageHeaderEncoder;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.protocol.BranchXid;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.nio.charset.StandardCharsets;
import org.agrona.MutableDirectBuffer;

/** Encodes the effects of XA branches through an {@link JournalEffectWriter}. */
public final class XaBranchRecordEncoder {
    private static final int HEADER = MessageHeaderEncoder.ENCODED_LENGTH;
    /** Maximum count of message numbers in one record. */
    private static final int MAX_NUMBERS = 4096;

    private final JournalEffectWriter effects;
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final BranchSentEncoder sent = new BranchSentEncoder();
    private final BranchPendingEncoder pending = new BranchPendingEncoder();
    private final BranchAcknowledgedEncoder acknowledged = new BranchAcknowledgedEncoder();
    private final BranchPreparedEncoder prepared = new BranchPreparedEncoder();
    private final BranchCompletedEncoder completed = new BranchCompletedEncoder();
    private final BranchForgottenEncoder forgotten = new BranchForgottenEncoder();

    public XaBranchRecordEncoder(JournalEffectWriter effects) {
        this.effects = effects;
    }

    /**
     * The owner and start time of a branch.
     *
     * @param clientId the JMS client id of the connection that started the branch, empty for none
     */
    public record BranchOrigin(ConnectionId connection, String clientId, long startedMs) {}

    /**
     * The sessions of a branch.
     *
     * @param access names their users; empty if they are unknown
     */
    public record BranchSessions(LongArrayList producers, String access) {}

    /** Records a message sent by a branch that is being prepared. Needs an open group. */
    public void sent(long branch, StoredMessage message) {
        effects.requireGroup();
        int length =
                HEADER + BranchSentEncoder.BLOCK_LENGTH + BranchSentEncoder.messageHeaderLength() + message.length();
        MutableDirectBuffer buffer = effects.claim(EffectType.BRANCH_SENT, length);
        sent.wrapAndApplyHeader(buffer, effects.claimOffset(), header)
                .branch(branch)
                .checksum(message.checksumToKeep())
                .putMessage(message.buffer(), message.offset(), message.length());
        effects.commit();
    }

    /** Records that a large transaction belongs to a branch that is being prepared. Needs an open group. */
    public void pending(long branch, long transaction) {
        effects.requireGroup();
        MutableDirectBuffer buffer =
                effects.claim(EffectType.BRANCH_PENDING, HEADER + BranchPendingEncoder.BLOCK_LENGTH);
        pending.wrapAndApplyHeader(buffer, effects.claimOffset(), header)
                .branch(branch)
                .transaction(transaction);
        effects.commit();
    }

    /** Records the messages of a queue that a branch being prepared has locked. Needs an open group. */
    public void acknowledged(long branch, int queue, LongArrayList numbers) {
        effects.requireGroup();
        for (int start = 0; start < numbers.size(); start += MAX_NUMBERS) {
            int count = Math.min(MAX_NUMBERS, numbers.size() - start);
            int length = HEADER
                    + BranchAcknowledgedEncoder.BLOCK_LENGTH
                    + BranchAcknowledgedEncoder.NumbersEncoder.HEADER_SIZE
                    + count * BranchAcknowledgedEncoder.NumbersEncoder.sbeBlockLength();
            MutableDirectBuffer buffer = effects.claim(EffectType.BRANCH_ACKNOWLEDGED, length);
            BranchAcknowledgedEncoder.NumbersEncoder group = acknowledged
                    .wrapAndApplyHeader(buffer, effects.claimOffset(), header)
                    .branch(branch)
                    .queue(queue)
                    .numbersCount(count);
            for (int i = start; i < start + count; i++) {
                group.next().number(numbers.getLong(i));
            }
            effects.commit();
        }
    }

    /**
     * Records that a branch is prepared, as the last effect of the open group.
     *
     * @param shards the set of shards of a cross-shard transaction; usually 0
     */
    public void prepared(
            long branch,
            BranchXid xid,
            BranchOrigin origin,
            long preparedMs,
            BranchSessions sessions,
            int shards,
            boolean isCommitting) {
        effects.requireGroup();
        byte[] globalId = xid.getGlobalTransactionId();
        byte[] qualifier = xid.getBranchQualifier();
        byte[] clientId = origin.clientId().getBytes(StandardCharsets.UTF_8);
        byte[] access = sessions.access().getBytes(StandardCharsets.UTF_8);
        LongArrayList producers = sessions.producers();
        int length = HEADER
                + BranchPreparedEncoder.BLOCK_LENGTH
                + BranchPreparedEncoder.ProducersEncoder.HEADER_SIZE
                + producers.size() * BranchPreparedEncoder.ProducersEncoder.sbeBlockLength()
                + BranchPreparedEncoder.globalIdHeaderLength()
                + globalId.length
                + BranchPreparedEncoder.qualifierHeaderLength()
                + qualifier.length
                + BranchPreparedEncoder.clientIdHeaderLength()
                + clientId.length
                + BranchPreparedEncoder.accessHeaderLength()
                + access.length;
        MutableDirectBuffer buffer = effects.claim(EffectType.BRANCH_PREPARED, length);
        prepared.wrapAndApplyHeader(buffer, effects.claimOffset(), header)
                .branch(branch)
                .startedMs(origin.startedMs())
                .preparedMs(preparedMs)
                .connectionIdHigh(origin.connection().high())
                .connectionIdLow(origin.connection().low())
                .shards(shards)
                .committing((short) (isCommitting ? 1 : 0))
                .formatId(xid.getFormatId());
        BranchPreparedEncoder.ProducersEncoder group = prepared.producersCount(producers.size());
        for (int i = 0; i < producers.size(); i++) {
            group.next().producerId(producers.getLong(i));
        }
        prepared.putGlobalId(globalId, 0, globalId.length)
                .putQualifier(qualifier, 0, qualifier.length)
                .putClientId(clientId, 0, clientId.length)
                .putAccess(access, 0, access.length);
        effects.commit();
    }

    /**
     * Records the outcome of a branch.
     *
     * @param shards the set of shards for which it is pinned; usually 0
     */
    public void completed(BranchXid xid, BranchOutcome outcome, long completedMs, int shards) {
        completed(xid, outcome, completedMs, shards, "");
    }

    /** @param accessText says who may see and forget a heuristic outcome */
    public void completed(BranchXid xid, BranchOutcome outcome, long completedMs, int shards, String accessText) {
        byte[] access = accessText.getBytes(StandardCharsets.UTF_8);
        byte[] globalId = xid.getGlobalTransactionId();
        byte[] qualifier = xid.getBranchQualifier();
        int length = HEADER
                + BranchCompletedEncoder.BLOCK_LENGTH
                + BranchCompletedEncoder.globalIdHeaderLength()
                + globalId.length
                + BranchCompletedEncoder.qualifierHeaderLength()
                + qualifier.length
                + BranchCompletedEncoder.accessHeaderLength()
                + access.length;
        MutableDirectBuffer buffer = effects.claim(EffectType.BRANCH_COMPLETED, length);
        completed
                .wrapAndApplyHeader(buffer, effects.claimOffset(), header)
                .outcome(outcome)
                .completedMs(completedMs)
                .shards(shards)
                .formatId(xid.getFormatId())
                .putGlobalId(globalId, 0, globalId.length)
                .putQualifier(qualifier, 0, qualifier.length)
                .putAccess(access, 0, access.length);
        effects.commit();
    }

    /** Records that the outcome of a branch is no longer needed. */
    public void forgotten(BranchXid xid) {
        byte[] globalId = xid.getGlobalTransactionId();
        byte[] qualifier = xid.getBranchQualifier();
        int length = HEADER
                + BranchForgottenEncoder.BLOCK_LENGTH
                + BranchForgottenEncoder.globalIdHeaderLength()
                + globalId.length
                + BranchForgottenEncoder.qualifierHeaderLength()
                + qualifier.length;
        MutableDirectBuffer buffer = effects.claim(EffectType.BRANCH_FORGOTTEN, length);
        forgotten
                .wrapAndApplyHeader(buffer, effects.claimOffset(), header)
                .formatId(xid.getFormatId())
                .putGlobalId(globalId, 0, globalId.length)
                .putQualifier(qualifier, 0, qualifier.length);
        effects.commit();
    }
}
