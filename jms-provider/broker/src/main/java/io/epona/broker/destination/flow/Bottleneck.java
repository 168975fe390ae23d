package io.epona.broker.destination.flow;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The credit that one lagging queue withholds from its producers. They are repaid in turn with half of what is
 * consumed, so the backlog shrinks and no producer stops while consumers progress.
 */
final class Bottleneck {
    private static final int CONSUMED_PER_SENT = 2;

    /** In the order of their next turn. */
    private final Map<ProducerCredit, Debt> debts = new LinkedHashMap<>();

    private long consumedCount;
    private long consumedBytes;

    private static final class Debt {
        private long bytes;
        private long maxWindow;

        /** Returns whether the debt is settled. What exceeds the maximum window is left to the window's own growth. */
        boolean repay(ProducerCredit producer, long offered) {
            long paid = Math.max(0, Math.min(Math.min(offered, bytes), maxWindow - producer.window()));
            bytes -= paid;
            producer.widen(paid);
            return bytes == 0 || producer.window() >= maxWindow;
        }
    }

    /** @param maxWindow repayments widen the producer's window up to this positive size */
    void withhold(ProducerCredit producer, long bytes, long maxWindow) {
        Debt debt = debts.computeIfAbsent(producer, _ -> new Debt());
        debt.bytes += bytes;
        debt.maxWindow = Math.min(maxWindow, producer.fullWindow());
        producer.shrink(bytes);
    }

    int producerCount() {
        return debts.size();
    }

    void onConsumed(long count, long bytes) {
        if (!debts.isEmpty()) {
            consumedCount += count;
            consumedBytes += bytes;
        }
    }

    /** Repays in proportion to what was consumed. */
    void repay() {
        long turns = Math.min(consumedCount / CONSUMED_PER_SENT, debts.size());
        if (turns == 0) {
            return;
        }
        long share = consumedBytes / CONSUMED_PER_SENT / turns;
        consumedCount = 0;
        consumedBytes = 0;
        for (long i = 0; i < turns; i++) {
            ProducerCredit producer = debts.keySet().iterator().next();
            Debt debt = debts.remove(producer);
            // Message sizes differ. A turn is worth the bytes of its share, and at least one message of any size.
            if (!debt.repay(producer, Math.max(share, 1 - producer.window()))) {
                debts.put(producer, debt);
            }
        }
    }

    /** Settles all debts, because the queue no longer lags. */
    void end() {
        debts.forEach((producer, debt) -> {
            debt.repay(producer, debt.bytes);
            producer.markSteady();
        });
        debts.clear();
        consumedCount = 0;
        consumedBytes = 0;
    }

    void forget(ProducerCredit producer) {
        debts.remove(producer);
    }
}
