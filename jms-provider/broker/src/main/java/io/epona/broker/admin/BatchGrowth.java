package io.epona.broker.admin;

/**
 * Decides whether a batch that ends at a message which is still being read is collected again after that read. Each
 * batch costs round trips and fsyncs, so it should be full, unless an attempt gets less far than the one before it.
 */
public final class BatchGrowth {
    private int lastCount;
    private boolean hasShrunk;

    /** @param count how far this attempt has got */
    public boolean shouldWait(int count) {
        hasShrunk |= count < lastCount;
        lastCount = count;
        return count == 0 || !hasShrunk;
    }
}
