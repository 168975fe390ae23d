package io.epona.broker.destination.policy;

import io.epona.broker.effects.DefinitionChangedDecoder;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournaledState;
import io.epona.broker.storage.effect.RewriteBudget;
import io.epona.broker.storage.effect.ShardMapRecordEncoder;
import io.epona.protocol.GroupHash;
import io.epona.protocol.shard.DefinitionChange;
import io.epona.protocol.shard.DefinitionKey;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.agrona.concurrent.EpochClock;

/**
 * A shard's tombstones: the last deletion or redefinition of each definition that was meant for all shards. A shard
 * that was restored alone gives up a definition only on this evidence, so an entry that is evicted or was never written
 * loses nothing. Event loop only.
 */
public final class DefinitionChangeLog implements JournaledState {
    /** Of all entries' estimated heap: about 4,000 with ordinary names. */
    static final int MAX_BYTES = 1 << 20;

    private static final int ENTRY_BYTES = 230;
    private static final int US_PER_MS = 1_000;

    private final NavigableMap<Long, Entry> byTime = new TreeMap<>();
    private final Map<DefinitionKey, Entry> byKey = new HashMap<>();
    private long bytes;
    private JournalEffectWriter journal;
    private EpochClock clock;
    /** When the broker began to serve, or the map last changed. */
    private long stableSinceMs;

    /**
     * A change.
     *
     * @param timeUs unique in the log
     * @param position of its record
     */
    public record Entry(DefinitionKey key, DefinitionChange change, long timeUs, long position) {
        public long timeMs() {
            return timeUs / US_PER_MS;
        }

        private long bytes() {
            return ENTRY_BYTES + key.clientId().length() + key.name().length();
        }

        private void write(JournalEffectWriter effects) {
            ShardMapRecordEncoder.writeChange(effects, key, change, timeUs);
        }
    }

    /** Called once, before the first {@link #add}. */
    public void open(JournalEffectWriter effects, EpochClock epochClock) {
        journal = effects;
        clock = epochClock;
        stableSinceMs = clock.time();
    }

    void onMapChanged() {
        stableSinceMs = clock == null ? 0 : clock.time();
    }

    /**
     * A positive number that changes whenever a subscription is opened or created, and with a restart; 0 while it has a
     * consumer.
     */
    public long useStampOf(MessageQueue subscription) {
        return subscription.consumerCount() > 0
                ? 0
                : GroupHash.of(stableSinceMs + " " + subscription.number() + " " + subscription.attachedCount()) >>> 1
                        | 1;
    }

    /** Whether a client that routes has changed a definition, and the map is known to be the same since then. */
    public boolean isChangedUnderThisMap(DefinitionKey key) {
        return byKey.containsKey(key) && byKey.get(key).timeMs() > stableSinceMs;
    }

    /** Journals a change that has just been made, unless the disk is full. */
    public void add(DefinitionKey key, DefinitionChange change) {
        if (isRecording()) {
            long timeUs = Math.max(clock.time() * US_PER_MS, byTime.isEmpty() ? 0 : byTime.lastKey() + 1);
            record(new Entry(key, change, timeUs, 0), journal);
        }
    }

    private boolean isRecording() {
        return !journal.reserve().isDiskFull();
    }

    /** Whether a definition has a change of this time or later, or changes go unrecorded now. */
    public boolean mayHaveChanged(DefinitionKey key, long sinceMs) {
        return !isRecording() || byKey.containsKey(key) && byKey.get(key).timeMs() >= sinceMs;
    }

    private void record(Entry entry, JournalEffectWriter effects) {
        entry.write(effects);
        put(new Entry(entry.key, entry.change, entry.timeUs, effects.lastPosition()));
    }

    /** Adds a change during recovery. */
    public void restore(DefinitionChangedDecoder effect, long position) {
        DefinitionKey key =
                new DefinitionKey(DefinitionKey.Subject.values()[effect.subject()], effect.clientId(), effect.name());
        put(new Entry(key, DefinitionChange.values()[effect.change()], effect.timeUs(), position));
    }

    private void put(Entry entry) {
        if (byKey.containsKey(entry.key)) {
            remove(byKey.get(entry.key));
        }
        byKey.put(entry.key, entry);
        byTime.put(entry.timeUs, entry);
        bytes += entry.bytes();
        while (bytes > MAX_BYTES) {
            remove(byTime.firstEntry().getValue());
        }
    }

    private void remove(Entry entry) {
        byKey.remove(entry.key);
        byTime.remove(entry.timeUs);
        bytes -= entry.bytes();
    }

    /** A view of the later changes, oldest first. */
    public Collection<Entry> after(long timeUs) {
        return byTime.tailMap(timeUs, false).values();
    }

    @Override
    public List<Consumer<JournalEffectWriter>> checkpointSteps() {
        return byTime.values().stream()
                .<Consumer<JournalEffectWriter>>map(entry -> effects -> {
                    if (byTime.containsKey(entry.timeUs)) {
                        entry.write(effects);
                    }
                })
                .toList();
    }

    @Override
    public void rewriteBefore(long position, JournalEffectWriter effects, RewriteBudget budget) {
        for (Entry entry : List.copyOf(byTime.values())) {
            if (entry.position < position && budget.admits(entry::write)) {
                record(entry, effects);
            }
        }
    }

    /** A record is less than half as long as its entry's estimate, unless the names are long. */
    @Override
    public long recordedLength() {
        return bytes - (long) byKey.size() * ENTRY_BYTES / 2;
    }
}
