package io.epona.system.simulation.history;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Checks a complete history, in which every message that was left in the broker has been received and acknowledged. */
final class HistoryChecker {
    private final List<Work> works;
    private final List<SentMessage> messages;
    private final List<Receipt> receipts;
    private final RequeueSpans requeues;
    /** What has really happened to each work, as far as the history shows. */
    private final Map<Work, Outcome> effects = new HashMap<>();

    private final List<String> violations = new ArrayList<>();

    HistoryChecker(List<Work> works, List<SentMessage> messages, List<Receipt> receipts, RequeueSpans requeues) {
        this.works = works;
        this.messages = messages;
        this.receipts = receipts;
        this.requeues = requeues;
    }

    List<String> run() {
        works.forEach(work -> effects.put(work, effectBySends(work)));
        works.forEach(this::resolveByReceipts);
        for (SentMessage message : messages) {
            checkOrigin(message);
            message.sources.forEach(source -> checkConsumption(message, source));
            message.sources.forEach(source -> checkFlags(message, source));
        }
        checkOrder();
        checkCommitOrder();
        return violations;
    }

    /** Work is atomic, so any one of its messages shows the outcome, and the other checks then demand the rest. */
    private static Outcome effectBySends(Work work) {
        if (work.outcome == Outcome.OPEN) {
            return Outcome.REJECTED;
        } else if (work.outcome != Outcome.UNKNOWN) {
            return work.outcome;
        }
        List<SentMessage> durable =
                work.sends.stream().filter(message -> !message.isAtRisk).toList();
        if (durable.isEmpty()) {
            return Outcome.UNKNOWN;
        }
        return durable.stream().anyMatch(message -> !message.receipts.isEmpty()) ? Outcome.CONFIRMED : Outcome.REJECTED;
    }

    /** Work has had no effect if other work has consumed one of its messages. */
    private void resolveByReceipts(Work work) {
        if (work.isAtomic && effects.get(work) == Outcome.UNKNOWN) {
            boolean isUndone = work.receipts.stream()
                    .filter(receipt -> !receipt.message().isAtRisk)
                    .flatMap(receipt ->
                            receipt.message().receiptsFrom(receipt.reader().source()).stream())
                    .anyMatch(other -> effects.get(other.work()) == Outcome.CONFIRMED);
            if (isUndone) {
                effects.put(work, Outcome.REJECTED);
            }
        }
    }

    private void checkOrigin(SentMessage message) {
        for (Receipt receipt : message.receipts) {
            if (!message.sources.contains(receipt.reader().source())) {
                report("delivered from another destination", receipt);
            } else if (receipt.step() < message.work.requestedStep) {
                report("delivered without a commit", receipt);
            } else if (message.work.outcome == Outcome.REJECTED && !message.isAtRisk) {
                report("rejected but stored", receipt);
            }
        }
    }

    private void checkConsumption(SentMessage message, String source) {
        List<Receipt> all = message.receiptsFrom(source);
        List<Receipt> consumed = all.stream()
                .filter(receipt -> effects.get(receipt.work()) == Outcome.CONFIRMED)
                .toList();
        if (message.isAtRisk) {
            // A broker that has lost a persistent message may get it again from its sender.
            if (message.survives == Failure.NONE && consumed.size() > 1) {
                report("non-persistent but consumed twice", consumed.get(1));
            }
        } else if (consumed.size() > 1) {
            report("consumed twice, first by " + consumed.get(0).work(), consumed.get(1));
        } else if (consumed.size() == 1) {
            all.stream()
                    .filter(receipt -> isRedelivery(receipt, consumed.get(0).work()))
                    .forEach(receipt ->
                            report("redelivered after " + consumed.get(0).work() + " was confirmed", receipt));
        } else if (effects.get(message.work) == Outcome.CONFIRMED
                && all.stream().allMatch(receipt -> effects.get(receipt.work()) == Outcome.REJECTED)) {
            String problem = message.work.outcome == Outcome.CONFIRMED ? "confirmed but " : "partly committed and ";
            violations.add(problem + (all.isEmpty() ? "not stored" : "lost after a delivery") + ": message=" + message
                    + " sentBy=" + message.work + " source=" + source);
        }
    }

    /**
     * Which delivery was the first is unknown, since an application may take a prefetched message at any later time.
     */
    private void checkFlags(SentMessage message, String source) {
        List<Receipt> unflagged = message.receiptsFrom(source).stream()
                .filter(receipt -> !receipt.isFlagged())
                .toList();
        for (int i = 1; i < unflagged.size() && !message.isAtRisk; i++) {
            Work first = unflagged.get(i - 1).work();
            report("redelivered without a mark, first to " + first, unflagged.get(i));
        }
    }

    /** A consumer that is cut off does not know that its prefetched messages have gone to others. */
    private static boolean isRedelivery(Receipt receipt, Work acknowledgement) {
        Reader reader = receipt.reader();
        return receipt.step() > acknowledgement.confirmedStep
                && (!reader.mayBeStale()
                        || reader.session() == acknowledgement.session
                        || reader.openedStep() > acknowledgement.confirmedStep);
    }

    private void checkOrder() {
        record Lane(Reader reader, int sender, String group) {}
        Map<Lane, SentMessage> latest = new HashMap<>();
        for (Receipt receipt : receipts) {
            SentMessage message = receipt.message();
            Reader reader = receipt.reader();
            if (message.receiptsFrom(reader.source()).indexOf(receipt) == 0 && mustBeInOrder(receipt)) {
                SentMessage previous = latest.put(new Lane(reader, message.work.session, message.group), message);
                if (previous != null && previous.id > message.id && !previous.isAtRisk && !message.isAtRisk) {
                    report("out of order, after " + previous, receipt);
                }
            }
        }
    }

    /** Once a commit has shown anywhere, no session's send may overtake one of its messages with the same group. */
    private void checkCommitOrder() {
        record Lane(Reader reader, String destination, String group) {}
        Map<Lane, SentMessage> lastSent = new HashMap<>();
        for (Receipt receipt : receipts) {
            SentMessage message = receipt.message();
            Reader reader = receipt.reader();
            if (isOrderedByGroup(message)
                    && message.receiptsFrom(reader.source()).indexOf(receipt) == 0
                    && mustBeInOrder(receipt)) {
                SentMessage last = lastSent.merge(
                        new Lane(reader, message.destination, message.group),
                        message,
                        (former, next) -> former.id > next.id ? former : next);
                if (last != message && message.work.isDecidedByBroker && shownStep(message.work) < last.sentStep) {
                    report("commit overtaken by " + last, receipt);
                }
            }
        }
    }

    private static boolean isOrderedByGroup(SentMessage message) {
        return message.group != null && message.survives != Failure.NONE && !message.isAtRisk;
    }

    /**
     * The first step at which a commit was visible: its confirmation, a receipt of one of its sends, or the next
     * delivery of a group that it had consumed from.
     */
    private long shownStep(Work work) {
        Stream<Receipt> ofSends = work.sends.stream().flatMap(message -> message.receipts.stream());
        return Stream.concat(ofSends, work.receipts.stream().flatMap(this::successors))
                .mapToLong(Receipt::step)
                .reduce(work.confirmedStep, Math::min);
    }

    /**
     * The receipts of the same group by other sessions. Only messages sent after the first receipt count, since earlier
     * ones may have been prefetched.
     */
    private Stream<Receipt> successors(Receipt first) {
        SentMessage consumed = first.message();
        String source = first.reader().source();
        if (!isOrderedByGroup(consumed) || consumed.receiptsFrom(source).size() > 1) {
            return Stream.empty();
        }
        return receipts.stream()
                .filter(next -> next.reader().source().equals(source)
                        && next.work().session != first.work().session
                        && consumed.group.equals(next.message().group)
                        && consumed.destination.equals(next.message().destination)
                        && next.message().sentStep > first.step());
    }

    /**
     * A message may be late only if a competitor can have prefetched and requeued it. A recall never reorders a group.
     */
    private boolean mustBeInOrder(Receipt receipt) {
        Reader reader = receipt.reader();
        boolean mayBeRecalled = receipt.message().group == null
                && requeues.hasRecall(receipt.message().work.requestedStep, receipt.step());
        return reader.isExclusive()
                || !reader.mayBeStale()
                        && !mayBeRecalled
                        && !requeues.hasAny(reader.source(), receipt.message().work.requestedStep, receipt.step());
    }

    private void report(String problem, Receipt receipt) {
        violations.add(problem + ": message=" + receipt.message() + " sentBy=" + receipt.message().work + " source="
                + receipt.reader().source() + " receivedBy=" + receipt.work());
    }
}
