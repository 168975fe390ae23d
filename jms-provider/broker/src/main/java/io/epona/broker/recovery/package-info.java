/**
 * Subsystem: the broker's journaled state as a whole, and its recovery. Event loop only.
 *
 * <p>{@link io.epona.broker.recovery.BrokerRecovery} rebuilds the {@link io.epona.broker.recovery.BrokerState} from the
 * last checkpoint and the log. {@code compaction} writes the checkpoints and shortens the log, and {@code integrity}
 * finds and quarantines damaged messages.
 */
package io.epona.broker.recovery;
