/** Recovery of the broker's state from the journal, log compaction and retention, and checkpoints. */
package io.epona.broker.recovery;
