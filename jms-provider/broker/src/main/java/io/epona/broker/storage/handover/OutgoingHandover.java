package io.epona.broker.storage.handover;

import io.epona.broker.effects.HandoverTakenDecoder;
import io.epona.broker.effects.HandoverTakenEncoder;
import io.epona.broker.storage.effect.HandoverRecordEncoder;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournaledState;
import io.epona.broker.storage.effect.RewriteBudget;
import io.epona.protocol.wire.HandoverScope;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The transfer that this shard has locked for another shard, until it learns whether that shard has stored it. Event
 * loop only.
 */
public final class OutgoingHandover implements JournaledState {
    private static final Transfer NONE = new Transfer(0, 0, 0, 0, HandoverScope.OPEN_TRANSFER, List.of());

    private Transfer open = NONE;
    private long recordedAt;
    /** By queue, how many purges and similar requests are pending. Not journaled. */
    private final Map<Integer, Integer> pauses = new HashMap<>();

    /**
     * @param number greater than that of any earlier transfer
     * @param destination the number of the messages' queue, or of the destination with the duplicate ids
     * @param messages oldest first; for a schedule, one with its number
     */
    public record Transfer(
            long number,
            long mapVersion,
            int destination,
            int target,
            HandoverScope scope,
            List<TakenMessage> messages) {}

    /** @param dueMs its due time, which a locked queue entry does not keep */
    public record TakenMessage(long number, long dueMs) {}

    /** The open transfer; null if there is none. */
    public Transfer open() {
        return open.number() == 0 ? null : open;
    }

    /** Whether the open transfer is the schedule with this number, which therefore must not send. */
    public boolean hasSchedule(long number) {
        return open.scope() == HandoverScope.SCHEDULES
                && open.messages().getFirst().number() == number;
    }

    /** The number of the open transfer if it has messages of this queue; otherwise 0. */
    public long transferOf(int queue) {
        boolean hasMessages = open.scope() != HandoverScope.SCHEDULES && open.scope() != HandoverScope.DUPLICATE_IDS;
        return hasMessages && open.destination() == queue ? open.number() : 0;
    }

    /** Opens no further transfer of a queue until {@link #resume} has been called as often. */
    public void pause(int queue) {
        pauses.merge(queue, 1, Integer::sum);
    }

    public void resume(int queue) {
        pauses.computeIfPresent(queue, (_, count) -> count == 1 ? null : count - 1);
    }

    public boolean isPaused(int queue) {
        return pauses.containsKey(queue);
    }

    /**
     * Sets and journals the open transfer.
     *
     * @param transfer null once it is settled
     */
    public void set(Transfer transfer, JournalEffectWriter effects) {
        open = transfer == null ? NONE : transfer;
        recordedAt = write(effects);
    }

    private long write(JournalEffectWriter effects) {
        return HandoverRecordEncoder.taken(effects, open.messages().size(), effect -> {
            HandoverTakenEncoder.MessagesEncoder group = effect.batch(open.number())
                    .mapVersion(open.mapVersion())
                    .destination(open.destination())
                    .target((short) open.target())
                    .scope(open.scope().value())
                    .messagesCount(open.messages().size());
            open.messages().forEach(each -> group.next().number(each.number()).dueMs(each.dueMs()));
        });
    }

    public void restore(HandoverTakenDecoder effect, long position) {
        List<TakenMessage> messages = new ArrayList<>();
        effect.messages().forEach(each -> messages.add(new TakenMessage(each.number(), each.dueMs())));
        open = new Transfer(
                effect.batch(),
                effect.mapVersion(),
                (int) effect.destination(),
                effect.target(),
                HandoverScope.get(effect.scope()),
                messages);
        recordedAt = position;
    }

    @Override
    public List<Consumer<JournalEffectWriter>> checkpointSteps() {
        return open() == null ? List.of() : List.of(this::write);
    }

    @Override
    public void rewriteBefore(long position, JournalEffectWriter effects, RewriteBudget budget) {
        if (open() != null && recordedAt < position && budget.admits(this::write)) {
            recordedAt = write(effects);
        }
    }
}
