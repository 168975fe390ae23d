package io.epona.broker.message.queue;

import io.epona.broker.message.match.KeyIndexBudget;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The progress of the selectors of a queue's closed consumers. An application that opens a consumer for each receive
 * then continues where its last one stopped. Forgetting one only costs another scan.
 */
final class ClosedCursors {
    private static final int MAX_SELECTORS = 1024;

    /** A scan of fewer messages costs less than opening its consumer. */
    private static final int MIN_REJECTED = 16;

    private final KeyIndexBudget budget;

    /** By the text of the selector, the least recently used first. */
    private final Map<String, SelectorProgress> bySelector = new LinkedHashMap<>(2, 0.75f, true);

    /** No selector has examined a message with a higher number. */
    private long lastScannedNumber;

    private long heapBytes;

    ClosedCursors(KeyIndexBudget budget) {
        this.budget = budget;
    }

    /** Moves a new cursor past what its selector has rejected. Several may start from the same progress at once. */
    void restore(SelectorQueueCursor cursor) {
        SelectorProgress progress = cursor.filter().isSelectorOnly() ? bySelector.get(textOf(cursor)) : null;
        if (progress != null) {
            cursor.continueFrom(progress);
        }
    }

    /** Keeps the progress of a cursor that is no longer used, unless another one of its selector has got further. */
    void save(SelectorQueueCursor cursor) {
        if (!cursor.filter().isSelectorOnly() || cursor.rejectedCount() < MIN_REJECTED) {
            return;
        }
        String text = textOf(cursor);
        SelectorProgress former = bySelector.get(text);
        if (former != null && former.rejectedCount() > cursor.rejectedCount()) {
            return;
        }
        SelectorProgress progress = cursor.progress();
        bySelector.put(text, progress);
        count(bytesOf(text, progress) - (former == null ? 0 : bytesOf(text, former)));
        for (int priority = 0; priority < MessageQueue.PRIORITIES; priority++) {
            lastScannedNumber = Math.max(lastScannedNumber, progress.lastScannedNumber(priority));
        }
        trim();
    }

    private static String textOf(SelectorQueueCursor cursor) {
        return cursor.filter().selector().text();
    }

    /** Called when a message becomes ready, whether it is new or not. */
    void onReady(int priority, long number) {
        if (number > lastScannedNumber || bySelector.isEmpty()) {
            return;
        }
        bySelector.entrySet().removeIf(each -> {
            SelectorProgress progress = each.getValue();
            long before = bytesOf(each.getKey(), progress);
            progress.onReturned(priority, number);
            count((progress.isSpent() ? 0 : bytesOf(each.getKey(), progress)) - before);
            return progress.isSpent();
        });
        trim();
    }

    private void trim() {
        while (bySelector.size() > MAX_SELECTORS || !bySelector.isEmpty() && !budget.admitsGrowth(heapBytes)) {
            String text = bySelector.keySet().iterator().next();
            count(-bytesOf(text, bySelector.remove(text)));
        }
    }

    /** Forgets all, and returns the heap to the budget. */
    void clear() {
        bySelector.clear();
        count(-heapBytes);
    }

    private static long bytesOf(String text, SelectorProgress progress) {
        return (long) Character.BYTES * text.length() + progress.heapBytes();
    }

    private void count(long bytes) {
        heapBytes += bytes;
        budget.add(bytes);
    }
}
