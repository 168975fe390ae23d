package io.epona.broker.storage.effect;

import io.epona.broker.effects.DeliveryRangesSetDecoder;
import io.epona.broker.effects.DeliveryRangesSetEncoder;
import io.epona.broker.effects.MessageHeaderEncoder;
import io.epona.broker.message.PriorityRanges;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.agrona.MutableDirectBuffer;

/** Journals one set of messages for each queue, as a {@code DeliveryRangesSet}. Event loop only. */
public final class DeliveryRangeStore implements JournaledState {
    /** A set with more ranges is stored as a superset. */
    private static final int MAX_RANGES = 2048;

    private final boolean isOfFlags;
    private final PriorityRanges initial;
    private final IntPredicate queueExists;
    private final Map<Integer, Stored> byQueue = new LinkedHashMap<>();
    private long recordedLength;

    private record Stored(PriorityRanges messages, long position) {}

    private DeliveryRangeStore(boolean isOfFlags, PriorityRanges initial, IntPredicate queueExists) {
        this.isOfFlags = isOfFlags;
        this.initial = initial;
        this.queueExists = queueExists;
    }

    /** Stores the messages that may have been delivered without a record of it: at first all. */
    public static DeliveryRangeStore ofBounds(IntPredicate queueExists) {
        return new DeliveryRangeStore(false, PriorityRanges.ALL, queueExists);
    }

    /** Stores the messages that are flagged as redelivered: at first none. */
    public static DeliveryRangeStore ofFlags(IntPredicate queueExists) {
        return new DeliveryRangeStore(true, PriorityRanges.NONE, queueExists);
    }

    public PriorityRanges get(int queue) {
        Stored stored = byQueue.get(queue);
        return stored == null ? initial : stored.messages();
    }

    /** Replaces a queue's set, and returns the position of the record. */
    public long set(int queue, PriorityRanges messages, JournalEffectWriter effects) {
        PriorityRanges coarse = messages.coarsen(MAX_RANGES);
        put(queue, coarse, write(queue, coarse, effects));
        return effects.lastPosition();
    }

    private void put(int queue, PriorityRanges messages, long position) {
        boolean isInitial = messages.equals(initial);
        Stored former = isInitial ? byQueue.remove(queue) : byQueue.put(queue, new Stored(messages, position));
        recordedLength += (isInitial ? 0 : lengthOf(messages)) - (former == null ? 0 : lengthOf(former.messages()));
    }

    public static int lengthOf(PriorityRanges messages) {
        return MessageHeaderEncoder.ENCODED_LENGTH
                + DeliveryRangesSetEncoder.BLOCK_LENGTH
                + DeliveryRangesSetEncoder.RangesEncoder.HEADER_SIZE
                + messages.ranges().size() * DeliveryRangesSetEncoder.RangesEncoder.sbeBlockLength();
    }

    private long write(int queue, PriorityRanges messages, JournalEffectWriter effects) {
        MutableDirectBuffer buffer = effects.claim(EffectType.DELIVERY_RANGES_SET, lengthOf(messages));
        DeliveryRangesSetEncoder.RangesEncoder group = new DeliveryRangesSetEncoder()
                .wrapAndApplyHeader(buffer, effects.claimOffset(), new MessageHeaderEncoder())
                .queue(queue)
                .flagged((short) (isOfFlags ? 1 : 0))
                .rangesCount(messages.ranges().size());
        for (PriorityRanges.Range range : messages.ranges()) {
            group.next().priority((short) range.priority()).first(range.first()).last(range.last());
        }
        return effects.commit();
    }

    public void restore(DeliveryRangesSetDecoder effect, long position) {
        List<PriorityRanges.Range> ranges = new ArrayList<>();
        for (DeliveryRangesSetDecoder.RangesDecoder range : effect.ranges()) {
            ranges.add(new PriorityRanges.Range(range.priority(), range.first(), range.last()));
        }
        put((int) effect.queue(), PriorityRanges.of(ranges), position);
    }

    @Override
    public List<Consumer<JournalEffectWriter>> checkpointSteps() {
        forgetBefore(Long.MAX_VALUE);
        List<Consumer<JournalEffectWriter>> steps = new ArrayList<>();
        byQueue.forEach((queue, stored) -> steps.add(checkpoint -> write(queue, stored.messages(), checkpoint)));
        return steps;
    }

    @Override
    public void rewriteBefore(long position, JournalEffectWriter effects, RewriteBudget budget) {
        forgetBefore(position);
        byQueue.replaceAll((queue, stored) ->
                stored.position() < position && budget.admits(to -> write(queue, stored.messages(), to))
                        ? new Stored(stored.messages(), write(queue, stored.messages(), effects))
                        : stored);
    }

    /** Drops the sets of deleted queues. */
    @Override
    public void forgetBefore(long position) {
        byQueue.keySet().stream()
                .filter(queue -> byQueue.get(queue).position() < position && !queueExists.test(queue))
                .toList()
                .forEach(queue -> put(queue, initial, 0));
    }

    @Override
    public long recordedLength() {
        return recordedLength;
    }
}
