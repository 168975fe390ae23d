package io.epona.broker.recovery;

import io.epona.broker.destination.SendingConnectionIdentity;
import io.epona.broker.destination.delivery.MessageNumberSequence;
import io.epona.broker.effects.BranchAcknowledgedDecoder;
import io.epona.broker.effects.BranchCompletedDecoder;
import io.epona.broker.effects.BranchForgottenDecoder;
import io.epona.broker.effects.BranchPendingDecoder;
import io.epona.broker.effects.BranchPreparedDecoder;
import io.epona.broker.effects.BranchSentDecoder;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.ReclaimedMessageLocks;
import io.epona.broker.storage.effect.ConnectionId;
import io.epona.broker.storage.effect.EffectHandler;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.effect.StoredXid;
import io.epona.broker.storage.effect.XaBranchRecordEncoder;
import io.epona.broker.storage.memory.InMemoryMessageStore;
import io.epona.broker.transaction.XaBranchWork;
import io.epona.broker.transaction.large.LargeTransaction;
import io.epona.broker.transaction.xa.XaBranch;
import io.epona.broker.transaction.xa.XaBranchAccess;
import io.epona.broker.transaction.xa.XaBranchStore;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.BranchXid;
import io.epona.shaded.org.agrona.collections.Long2ObjectHashMap;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntFunction;

/** Restores prepared XA branches, and the outcomes of completed ones, from the effects in the journal. */
public final class XaBranchRecovery implements EffectHandler.Branches {
    private static final AsyncLogger LOGGER = AsyncLogger.of(XaBranchRecovery.class);
    private static final XaBranchWork.XaBranchSend UNKNOWN_SEND = new XaBranchWork.XaBranchSend(null, null);

    private final XaBranchStore store;
    private final InMemoryMessageStore memory;
    private final MessageNumberSequence numbers;
    private final LargeTransactionRecovery largeTransactions;
    /** The work read so far for each branch number. The prepare record of a branch comes last. */
    private final Long2ObjectHashMap<RecoveredWork> works = new Long2ObjectHashMap<>();

    private static final class RecoveredWork {
        private final XaBranchWork sent;
        /** The numbers of the messages that the branch consumed, by queue. */
        private final Map<Integer, LongArrayList> locked = new HashMap<>();

        private final LongArrayList larges = new LongArrayList();
        /** The position of the branch's first record. */
        private final long position;

        private BranchXid xid;

        private RecoveredWork(XaBranchWork sent, long position) {
            this.sent = sent;
            this.position = position;
        }
    }

    public XaBranchRecovery(
            XaBranchStore store,
            InMemoryMessageStore memory,
            MessageNumberSequence numbers,
            LargeTransactionRecovery largeTransactions) {
        this.largeTransactions = largeTransactions;
        this.store = store;
        this.memory = memory;
        this.numbers = numbers;
    }

    private RecoveredWork work(long branch, long position) {
        RecoveredWork work = works.get(branch);
        if (work == null || work.xid != null) {
            // Compaction or a checkpoint repeats all records of the branch.
            drop(branch);
            work = new RecoveredWork(store.newWork(), position);
            works.put(branch, work);
            numbers.resumeAfter(branch);
        }
        return work;
    }

    private void drop(long branch) {
        RecoveredWork work = works.remove(branch);
        if (work != null) {
            work.sent.clear();
        }
    }

    @Override
    public void onBranchSent(BranchSentDecoder effect, long position) {
        RecoveredWork work = work(effect.branch(), position);
        int length = effect.messageLength();
        int start = effect.limit() + BranchSentDecoder.messageHeaderLength();
        work.sent.addSent(
                memory.store(new StoredMessage(effect.buffer(), start, length, effect.checksum())), UNKNOWN_SEND);
    }

    @Override
    public void onBranchPending(BranchPendingDecoder effect, long position) {
        work(effect.branch(), position).larges.addLong(effect.transaction());
    }

    @Override
    public void onBranchAcknowledged(BranchAcknowledgedDecoder effect, long position) {
        LongArrayList locked =
                work(effect.branch(), position).locked.computeIfAbsent((int) effect.queue(), _ -> new LongArrayList());
        for (BranchAcknowledgedDecoder.NumbersDecoder number : effect.numbers()) {
            locked.addLong(number.number());
        }
    }

    @Override
    public void onBranchPrepared(BranchPreparedDecoder effect, long position) {
        long number = effect.branch();
        ConnectionId connection = new ConnectionId(effect.connectionIdHigh(), effect.connectionIdLow());
        long startedMs = effect.startedMs();
        long preparedMs = effect.preparedMs();
        LongArrayList producers = new LongArrayList();
        effect.producers().forEach(producer -> producers.addLong(producer.producerId()));
        BranchXid xid = StoredXid.read(effect).toXid();
        RecoveredWork work = work(number, position);
        work.xid = xid;
        XaBranch branch = new XaBranch(
                xid, new XaBranchRecordEncoder.BranchOrigin(connection, effect.clientId(), startedMs), 0, work.sent);
        XaBranchAccess.parse(effect.access()).users().forEach(branch::addUser);
        work.sent.restoreSender(senderOf(branch));
        branch.prepare(number, preparedMs, effect.shards());
        if (effect.committing() == 1) {
            branch.markCommitting();
        }
        store.outcomes().remove(xid);
        store.add(branch);
        producers.forEachLong(producerId -> store.involve(branch, producerId));
        store.recordedAt(branch, work.position, position);
    }

    private static SendingConnectionIdentity senderOf(XaBranch branch) {
        return new SendingConnectionIdentity(
                branch.origin().connection(), branch.origin().clientId());
    }

    @Override
    public void onBranchCompleted(BranchCompletedDecoder effect, long position) {
        BranchXid xid = StoredXid.read(effect).toXid();
        XaBranch branch = store.find(xid);
        if (branch != null) {
            drop(branch.number());
            store.remove(branch);
        }
        store.outcomes().put(xid, effect.outcome(), effect.completedMs(), effect.shards(), position, effect.access());
    }

    @Override
    public void onBranchForgotten(BranchForgottenDecoder effect, long position) {
        store.outcomes().remove(StoredXid.read(effect).toXid());
    }

    private void claim(XaBranch branch, long number) {
        LargeTransaction transaction = largeTransactions.claim(number);
        if (transaction == null) {
            LOGGER.warn("messages of an in-doubt transaction are lost: xid={} transaction={}", branch.xid(), number);
        } else {
            branch.work().addLarge(transaction, senderOf(branch));
        }
    }

    private static void lock(XaBranch branch, MessageQueue queue, LongArrayList messageNumbers) {
        if (queue != null) {
            messageNumbers.forEachLong(number -> ReclaimedMessageLocks.lockNumber(
                    queue, number, (chunk, index) -> branch.work().addConsumed(queue, chunk, index)));
        }
    }

    /**
     * Called after the whole journal is read: locks the messages that prepared branches consumed.
     *
     * @param queues looks up queues by number, and returns null for a deleted one
     */
    void finish(IntFunction<MessageQueue> queues, long nowMs) {
        store.outcomes().finishRecovery(nowMs);
        for (XaBranch branch : store.all()) {
            RecoveredWork work = works.get(branch.number());
            work.larges.forEachLong(number -> claim(branch, number));
            work.locked.forEach((number, messages) -> lock(branch, queues.apply(number), messages));
            LOGGER.info(
                    "transaction in doubt: xid={} preparedMs={} clientId={} sent={} consumed={}",
                    branch.xid(),
                    branch.preparedMs(),
                    branch.origin().clientId(),
                    branch.work().sentCount(),
                    branch.work().consumedCount());
        }
        works.values().forEach(work -> {
            if (work.xid == null) {
                work.sent.clear();
            }
        });
        works.clear();
    }
}
