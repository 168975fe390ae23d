package io.epona.tools.site;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.protocol.BranchXid;
import io.epona.protocol.row.Row;
import io.epona.tools.inspect.ExportedMessage;
import io.epona.tools.inspect.OfflineMessageReader;
import io.epona.tools.transfer.BrokerDefinitions;
import io.epona.tools.transfer.DestinationDefinition;
import io.epona.tools.transfer.ExportedBrokerState;
import io.epona.tools.transfer.ExportedMessageIterator;
import io.epona.tools.transfer.ExportedXaBranch;
import io.epona.tools.transfer.JournalExportSource;
import io.epona.tools.transfer.PreparedBranchExport;
import io.epona.tools.transfer.QueueReference;
import io.epona.tools.transfer.QueuedMessageState;
import io.epona.tools.transfer.RetainedMessageIndex;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Exports the messages that the old primary has and the new one did not start with, each into the file that says what
 * to do with it. Single use.
 */
final class LostMessages {
    private final SiteLog oldSite;
    private final JournalExportSource atEnd;
    private final StateAtMark promoted;
    private final ComparedSites own;
    private final MovedMessages moved;
    private final LossReport.Output output;
    private final long nowMs;
    private final ArrivedMessages arrived;
    private final Set<QueueReference> queues = new HashSet<>();
    private final BranchFiles branches;
    private final RedeliveryList redeliveries;
    private final Map<String, Long> counts = new HashMap<>();
    private long damagedCount;
    private long similarCount;

    /**
     * One message, with those of its queues for which it goes into the same file of the report.
     *
     * @param consumer the undecided branch that has consumed it there
     * @param isWhole whether the message has no other part
     */
    private record Part(long number, Set<MessageQueue> queues, Optional<BranchXid> consumer, boolean isWhole) {}

    private interface EntryHandler {
        void onEntry(Part part, ExportedMessage entry) throws IOException;
    }

    LostMessages(
            ComparedSites own, MovedMessages moved, RedeliveryList redeliveries, LossReport.Output output, long nowMs) {
        this.own = own;
        this.moved = moved;
        oldSite = own.oldSite();
        atEnd = own.atEnd();
        promoted = own.promoted();
        branches = own.branches();
        this.redeliveries = redeliveries;
        this.output = output;
        this.nowMs = nowMs;
        arrived = new ArrivedMessages(
                own.oldAtMark().state().destinations().queueMemory(),
                producer -> producer != 0 && atEnd.state().duplicateDetector().lastSequence(producer) != 0);
    }

    /**
     * Finds the lost messages that the new site already has. All shards are searched, because the new site's map routes
     * an import. Must be called before {@link #write}.
     */
    void findArrived(List<ComparedSites> shards) throws IOException {
        List<ComparedSites> available =
                shards.stream().filter(ComparedSites::hasNewSite).toList();
        if (available.isEmpty()) {
            return;
        }
        forEach((_, entry) -> {
            if (!entry.isDamaged()) {
                arrived.expect(entry);
            }
        });
        for (ComparedSites shard : available) {
            shard.searchNewSite(arrived, shard != own);
        }
    }

    void write() throws IOException {
        output.beginExport(LossReport.LOST);
        counts.put(LossReport.LOST, 0L);
        forEach(this::writeQueued);
        writePreparedSends();
        writeDefinitions();
        for (Map.Entry<String, Long> file : counts.entrySet()) {
            output.endExport(file.getKey(), file.getValue(), own.origin());
        }
    }

    private void writeQueued(Part part, ExportedMessage entry) throws IOException {
        if (entry.isDamaged()) {
            damagedCount++;
            return;
        }
        // A handed-over message is in one queue.
        MovedMessages.Location origin =
                moved.origin(part.queues().iterator().next().number(), part.number());
        if (origin.isPromoted()) {
            listInput(part, entry);
            return;
        }
        String file = fileOf(part, origin, entry);
        if (part.consumer().isPresent() && file.equals(LossReport.LOST)) {
            file = branches.lostInput(part.consumer().get());
        } else {
            listInput(part, entry);
        }
        // An online import cannot keep delivery counts, and would ask the operator to accept all differences for them.
        write(file, entry.with(entry.destination(), ((QueuedMessageState) entry.state()).undelivered()));
    }

    private void listInput(Part part, ExportedMessage entry) throws IOException {
        if (part.consumer().isPresent()) {
            for (MessageQueue queue : part.queues()) {
                redeliveries.writeLine(part.consumer(), queue.number(), part.number(), Optional.of(entry));
            }
        }
    }

    private void forEach(EntryHandler handler) throws IOException {
        ExportedMessageIterator messages =
                new ExportedMessageIterator(atEnd, new RetainedMessageIndex(atEnd, Set.of()), _ -> true, false, nowMs);
        try (OfflineMessageReader reader = oldSite.newReader(atEnd.bodies())) {
            while (messages.next()) {
                messages.omitQueues(queue -> promoted.hasMark() && promoted.contains(queue.number(), messages.number())
                        || !moved.isQueuedHere(queue.number(), messages.number()));
                messages.queues()
                        .filter(queue -> atEnd.state().destinations().queueByNumber(queue.number()) == queue)
                        .forEach(queue -> queues.add(QueueReference.of(queue)));
                for (Part part : partsOf(messages)) {
                    List<ExportedMessage> entries = messages.read(reader, part.queues()::contains);
                    if (entries == null) {
                        throw oldSite.changed();
                    }
                    for (ExportedMessage entry : entries) {
                        handler.onEntry(part, entry);
                    }
                }
            }
        }
    }

    private List<Part> partsOf(ExportedMessageIterator messages) {
        Map<Optional<BranchXid>, Set<MessageQueue>> byConsumer = new LinkedHashMap<>();
        messages.queues()
                .forEach(queue -> byConsumer
                        .computeIfAbsent(
                                branches.consumerOf(queue.number(), messages.number()), _ -> new LinkedHashSet<>())
                        .add(queue));
        return byConsumer.entrySet().stream()
                .map(each -> new Part(messages.number(), each.getValue(), each.getKey(), byConsumer.size() == 1))
                .toList();
    }

    private String fileOf(Part part, MovedMessages.Location origin, ExportedMessage entry) {
        long number = origin.number();
        ChangesAfterMark changes = origin.shard().changes();
        // An arrival does not tell which part was imported.
        ArrivedMessages.Match match = part.isWhole() ? arrived.claim(entry) : ArrivedMessages.Match.NONE;
        if (match == ArrivedMessages.Match.ARRIVED || changes.wasScheduled(number)) {
            return LossReport.REPEATED;
        } else if (match == ArrivedMessages.Match.SIMILAR) {
            similarCount++;
            return LossReport.UNCERTAIN;
        } else if (changes.wasSent(number)) {
            return changes.branches().senderOf(number).map(branches::sends).orElse(LossReport.LOST);
        }
        boolean isSendDropped = !origin.shard().oldAtMark().hasMark()
                && promoted.hasMark()
                && !changes.wasHandedOver(number)
                && number > promoted.state().numbers().last();
        return isSendDropped ? LossReport.LOST : LossReport.UNCERTAIN;
    }

    private void write(String file, ExportedMessage entry) throws IOException {
        if (!counts.containsKey(file)) {
            output.beginExport(file);
        }
        counts.merge(file, 1L, Long::sum);
        output.write(file, entry);
    }

    /**
     * Exports the sends of the prepared XA branches that the new site may lack, since their transaction manager may
     * have decided to commit them.
     */
    private void writePreparedSends() throws IOException {
        try (OfflineMessageReader reader = oldSite.newReader(atEnd.bodies())) {
            for (PreparedBranchExport branch : atEnd.branches()) {
                ExportedXaBranch exported = branch.exported();
                if (branches.isUndecided(exported.xid())
                        && !branch.forEachSent(reader, entry -> writePrepared(exported.xid(), entry))) {
                    throw oldSite.changed();
                }
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private void writePrepared(BranchXid xid, ExportedMessage entry) {
        try {
            if (entry.isDamaged()) {
                damagedCount++;
            } else {
                write(branches.sends(xid), entry.with(entry.destination(), null));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Exports the queues and subscriptions that the lost messages need and the promoted state lacks. Their properties
     * are left out, since they could conflict with the new site's.
     */
    private void writeDefinitions() throws IOException {
        BrokerDefinitions all = BrokerDefinitions.of(atEnd.state(), _ -> true);
        ExportedBrokerState needed = new ExportedBrokerState();
        for (QueueReference queue : queues) {
            if (queue.find(promoted.state().destinations()) == null) {
                needed.definitions().put(new DestinationDefinition(queue.destination(), new TreeMap<>()));
                if (queue.subscription() != null) {
                    needed.definitions().put(all.subscriptions().get(queue.subscription()));
                }
            }
        }
        for (Row definition : needed.definitionEntries()) {
            output.write(LossReport.LOST, definition);
        }
    }

    long count(String file) {
        return counts.getOrDefault(file, 0L);
    }

    long countInBranches() {
        return counts.keySet().stream()
                .filter(file -> file.startsWith(BranchFiles.PREFIX))
                .mapToLong(this::count)
                .sum();
    }

    long similarCount() {
        return similarCount;
    }

    long damagedCount() {
        return damagedCount;
    }
}
