package io.epona.broker.storage.effect;

/** Tracks the open {@link RecordGroup} scopes of a writer, and marks the last record of each group. Event loop only. */
final class RecordGroupTracker {
    private final VersionCheckingEffectSink sink;
    private final RecordGroup outermost = new RecordGroup(this, null);

    /** Null while no scope is open. */
    private RecordGroup innermost;

    private long recordCount;
    private long groupPosition = -1;
    private boolean hasUnendedRecords;
    private boolean isAbandoned;

    RecordGroupTracker(VersionCheckingEffectSink sink) {
        this.sink = sink;
    }

    RecordGroup open() {
        innermost = innermost == null ? outermost : innermost.inner();
        innermost.open();
        return innermost;
    }

    /** Completes the claimed record, and returns its position. */
    long commit() {
        requireNotAbandoned();
        long position = sink.append();
        recordCount++;
        if (!hasUnendedRecords) {
            groupPosition = position;
        }
        if (innermost == null) {
            sink.endGroup();
        } else {
            hasUnendedRecords = true;
        }
        return position;
    }

    void end(RecordGroup scope) {
        requireNotAbandoned();
        if (scope != innermost) {
            throw new IllegalStateException("record group is not the innermost open one");
        }
        innermost = scope.outer();
        if (innermost == null && hasUnendedRecords) {
            sink.endGroup();
            hasUnendedRecords = false;
        }
    }

    /** Leaves a scope that has not ended. */
    void abandon(RecordGroup scope) {
        isAbandoned |= !scope.isEmpty() || scope != innermost;
        innermost = scope.outer();
        requireNotAbandoned();
    }

    private void requireNotAbandoned() {
        if (isAbandoned) {
            throw new IllegalStateException("record group was left without being ended: position=" + groupPosition);
        }
    }

    void requireOpen() {
        if (innermost == null) {
            throw new IllegalStateException("effect must be part of a record group, but none is open");
        }
    }

    void requireNoneOpen() {
        requireNotAbandoned();
        if (innermost != null) {
            throw new IllegalStateException("record group is still open");
        }
    }

    boolean isOpen() {
        return innermost != null || isAbandoned;
    }

    long recordCount() {
        return recordCount;
    }

    long groupPosition() {
        return groupPosition;
    }
}
