package io.epona.broker.storage.effect;

import io.epona.journal.Journal;
import org.agrona.MutableDirectBuffer;

/** Writes effects to a journal. */
public record JournalEffectSink(Journal journal) implements EffectSink {
    @Override
    public MutableDirectBuffer claim(int type, int version, int length) {
        return journal.claim(type, version, length);
    }

    @Override
    public int claimOffset() {
        return journal.claimOffset();
    }

    @Override
    public long append() {
        return journal.commit(false);
    }

    @Override
    public void endGroup() {
        journal.endGroup();
    }
}
