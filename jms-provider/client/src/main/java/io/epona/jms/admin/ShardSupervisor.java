package io.epona.jms.admin;

import io.epona.protocol.shard.SupervisedShard;
import jakarta.jms.JMSException;

/**
 * Settles cross-shard commits, finishes interrupted moves and repairs definitions. One thread calls {@link #step} and
 * then {@link #close}.
 *
 * @deprecated The supervisor is an internal part of {@code epona run}. This class forwards to it.
 */
@Deprecated
public final class ShardSupervisor implements AutoCloseable {
    private final io.epona.jms.placement.ShardSupervisor supervisor;

    /** Connects with the shard's credentials and TLS settings. */
    public interface Connector {
        /**
         * Blocks like {@link EponaAdmin#connect(String, String, String)}.
         *
         * @param uri has options already
         */
        EponaAdmin connect(String uri) throws JMSException;
    }

    /**
     * Creates the supervisor of a broker, which need not be a shard yet.
     *
     * @param local from {@code EponaBroker.supervisedShard()}
     * @param isConfigured whether the operator has given it settings; {@link Shards#add} then fails if they are wrong
     */
    public ShardSupervisor(SupervisedShard local, boolean isConfigured, Connector connector) {
        supervisor = new io.epona.jms.placement.ShardSupervisor(
                local, isConfigured, uri -> connector.connect(uri).fanOut());
    }

    /**
     * Does the work that is due. Call it about once a second. It blocks for as long as a move takes, or until the
     * thread is interrupted.
     */
    public void step() {
        supervisor.step();
    }

    /** Creates the part of the supervisor that serves standby sites, for another thread. */
    public ShardCutter newCutter() {
        return new ShardCutter(supervisor.newCutter());
    }

    /** Closes the connection. Blocks for up to two seconds for each frozen shard. */
    @Override
    public void close() {
        supervisor.close();
    }
}
