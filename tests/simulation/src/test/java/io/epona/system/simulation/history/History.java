package io.epona.system.simulation.history;

import java.util.ArrayList;
import java.util.List;

/** Records all that applications have done and were told, in the order in which it happened. */
public final class History {
    private final List<Work> works = new ArrayList<>();
    private final List<SentMessage> messages = new ArrayList<>();
    private final List<Receipt> receipts = new ArrayList<>();
    private final RequeueSpans requeues = new RequeueSpans();
    private int sessionCount;
    private long step;

    /** Returns the number of a new session. The messages of one session must stay in order. */
    public int newSession() {
        return ++sessionCount;
    }

    public Reader newReader(String source, int session, boolean isExclusive, boolean mayBeStale) {
        return new Reader(source, session, ++step, isExclusive, mayBeStale);
    }

    /** It may always be stale, since its client reads on after an error has ended the connection. */
    public Reader newGatewayReader(String source, int session, boolean isExclusive) {
        // Its client may leave at any time.
        onRequeue(new Object(), source);
        return new Reader(source, session, ++step, isExclusive, true);
    }

    public Work begin(int session, boolean isAtomic) {
        Work work = new Work(works.size(), session, isAtomic);
        works.add(work);
        return work;
    }

    /** Returns the id of the new message. */
    public int send(Work work, List<String> sources, Failure survives) {
        SentMessage message = new SentMessage(messages.size(), work, sources, survives, ++step);
        messages.add(message);
        work.sends.add(message);
        return message.id;
    }

    /** Makes a message keep its order only with those of its group, which may be on another shard than the rest. */
    public void setGroup(int id, String destination, String group) {
        messages.get(id).destination = destination;
        messages.get(id).group = group;
    }

    /** @param isFlagged whether the delivery says that it may be a redelivery */
    public void receive(Work work, Reader reader, int id, boolean isFlagged) {
        Receipt receipt = new Receipt(messages.get(id), reader, work, ++step, isFlagged);
        receipts.add(receipt);
        receipt.message().receipts.add(receipt);
        work.receipts.add(receipt);
    }

    /** A consumer of this worker closes, rolls back or fails, which may reorder the messages of its competitors. */
    public void onRequeue(Object worker, String source) {
        requeues.onRequeue(worker, source);
    }

    /** A consumer returns what it has prefetched, which may reorder the ungrouped messages of its competitors. */
    public void onRecall() {
        requeues.onRecall(++step);
    }

    /** The worker has received a message, so the broker has completed its earlier requeues. */
    public void onProgress(Object worker) {
        requeues.onReceipt(worker, ++step);
    }

    /** The work is a JMS transaction that the brokers decide: a local one, or a branch that commits in one phase. */
    public void onCommit(Work work) {
        work.isDecidedByBroker = true;
    }

    /**
     * Call with {@link Outcome#UNKNOWN} before the call that makes the work take effect, and with its result
     * afterwards.
     */
    public void setOutcome(Work work, Outcome outcome) {
        work.outcome = outcome;
        step++;
        if (outcome == Outcome.UNKNOWN) {
            work.requestedStep = Math.min(work.requestedStep, step);
        } else if (outcome == Outcome.CONFIRMED) {
            work.confirmedStep = Math.min(work.confirmedStep, step);
        }
    }

    public void onBrokerFailure(Failure failure) {
        messages.forEach(message -> message.isAtRisk |= message.survives.compareTo(failure) < 0);
    }

    /** Returns the violations of the guarantees. Call once, when all sources have been drained. */
    public List<String> violations() {
        return new HistoryChecker(works, messages, receipts, requeues).run();
    }
}
