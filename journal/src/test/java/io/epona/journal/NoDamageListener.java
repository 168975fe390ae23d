package io.epona.journal;

/** A journal visitor that fails on any damage and ignores everything else. */
final class NoDamageListener implements JournalVisitor {
    @Override
    public void onRecord(RecordView view) {
        // Only damage counts.
    }

    @Override
    public void onBatch(RecordView view, long syncedPosition) {
        // Only damage counts.
    }

    @Override
    public void onDamage(JournalDamage damage) {
        throw new AssertionError(damage);
    }

    @Override
    public void onLost(RecordView view, boolean isIntact) {
        throw new AssertionError("lost: position=" + view.position());
    }
}
