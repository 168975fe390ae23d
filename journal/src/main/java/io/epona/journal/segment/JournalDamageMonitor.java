package io.epona.journal.segment;

import java.util.function.LongConsumer;

/** The one place through which every reader of an open journal's files reports damage. */
public final class JournalDamageMonitor {
    private volatile LongConsumer listener = _ -> {};
    private String firstDamage;
    private String firstLatentDamage;

    /** Sets the listener for the positions of damaged and suspect records. */
    public void listen(LongConsumer newListener) {
        listener = newListener;
    }

    /** Reports a record of a live segment as damaged. Owner thread only. */
    public void onDamaged(long position, String description) {
        firstDamage = firstDamage == null ? description : firstDamage;
        listener.accept(position);
    }

    /** Reports a damaged record that was read only to verify it. Owner thread only. */
    public void onLatent(long position, String description) {
        firstLatentDamage = firstLatentDamage == null ? description : firstLatentDamage;
        listener.accept(position);
    }

    /** Reports a record that is damaged unless its segment was dropped while it was read. Any thread. */
    public void onSuspect(long position) {
        listener.accept(position);
    }

    /** Describes the first damaged record that a reader needed; null if there was none. Owner thread only. */
    public String firstDamage() {
        return firstDamage;
    }

    /** Likewise for {@link #onLatent}. */
    public String firstLatentDamage() {
        return firstLatentDamage;
    }
}
