package io.epona.cluster.raft;

import io.epona.cluster.clock.SteadyClock;
import io.epona.consensus.Correction;
import io.epona.journal.disk.FileSystemDirectory;
import io.epona.journal.disk.StorageDirectory;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;

/**
 * The parts of a Raft node that the simulation replaces, besides its sockets.
 *
 * @param random for the delay before a node stands for election
 * @param onLogWrite is given the nanoseconds that each write to the Raft log has taken, and returns those to report
 * @param storage opens the directory of the Raft log's files
 */
record RaftPlatform(
        SteadyClock clock,
        Random random,
        Set<Correction> corrections,
        LongUnaryOperator onLogWrite,
        Function<Path, StorageDirectory> storage) {
    static RaftPlatform system() {
        return new RaftPlatform(
                new SteadyClock(),
                new Random(),
                EnumSet.allOf(Correction.class),
                LongUnaryOperator.identity(),
                FileSystemDirectory::new);
    }
}
