package io.epona.jms.admin;

/**
 * Takes the cuts of a deployment with standby sites. One thread, which is not the supervisor's, calls {@link #step} and
 * then {@link #close}.
 *
 * @deprecated The cutter is an internal part of {@code epona run}. This class forwards to it.
 */
@Deprecated
public final class ShardCutter implements AutoCloseable {
    private final io.epona.jms.placement.ShardCutter cutter;

    ShardCutter(io.epona.jms.placement.ShardCutter cutter) {
        this.cutter = cutter;
    }

    /**
     * Does the work that is due. Blocks while a shard does not respond, or until the thread is interrupted.
     *
     * @return the milliseconds until the next step
     */
    public long step() {
        return cutter.step();
    }

    /** Closes the connections. A later step opens them again. */
    @Override
    public void close() {
        cutter.close();
    }
}
