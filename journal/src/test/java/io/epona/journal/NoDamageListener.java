package io.epona.journal;

/** A journal visitor that fails on any damage and ignores everything else. */
final class NoDamageListener implements JournalVisitor {
    @Override
    public void onRecord(JournalRecordView view) {
        // Only damage counts.
    }

    @Override
    public void onBatch(JournalRecordView view, long syncedPosition) {
        // Only damage counts.
    }

    @Override
    public void onDamage(JournalDamagedRange damage) {
        throw new AssertionError(damage);
    }

    @Override
    public void onLost(JournalRecordView view, boolean isIntact) {
        throw new AssertionError("lost: position=" + view.position());
    }
}
