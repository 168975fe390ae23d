package io.epona.cluster.membership;

import io.epona.broker.replica.ResyncJournalFile;
import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.files.BootstrapFile;
import io.epona.cluster.peer.BootstrapStatus;
import io.epona.cluster.peer.NodeStatusReport;
import io.epona.cluster.peer.PeerConnection;
import io.epona.cluster.peer.PeerStatusPoller;
import io.epona.logging.FileErrors;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Watches the other nodes copy a journal that a single broker has open. For one thread. */
public final class BootstrapProgress {
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long REPORT_INTERVAL_NS = TimeUnit.SECONDS.toNanos(5);

    /** Nodes that need no longer than this for the latest segments have caught up. */
    private static final long CAUGHT_UP_NS = TimeUnit.SECONDS.toNanos(2);

    private final NodeSettings settings;
    private final Path journal;
    private final PeerStatusPoller peers;
    private final BootstrapNetworkCheck network;
    private final long incarnation;
    private boolean isNetworkChecked;

    /** @param incarnation the incarnation of the source broker, which the other nodes report with their copies */
    public BootstrapProgress(
            NodeSettings settings,
            Path journal,
            PeerStatusPoller peers,
            BootstrapNetworkCheck network,
            long incarnation) {
        this.settings = settings;
        this.journal = journal;
        this.peers = peers;
        this.network = network;
        this.incarnation = incarnation;
    }

    /**
     * Blocks until all have caught up and reach each other over UDP, or the thread is interrupted.
     *
     * @param report gets a line for each node that has not, every few seconds
     * @throws IOException if a node cannot become a member of this cluster
     */
    public void await(Consumer<String> report) throws IOException {
        long reportDueNs = System.nanoTime();
        long startNs;
        List<Long> next = segmentStarts();
        List<Long> target;
        do {
            startNs = System.nanoTime();
            target = next;
            for (List<String> waits = waits(target); !waits.isEmpty(); waits = waits(target)) {
                if (System.nanoTime() - reportDueNs >= 0) {
                    reportDueNs = System.nanoTime() + REPORT_INTERVAL_NS;
                    waits.forEach(report);
                }
                LockSupport.parkNanos(PAUSE_NS);
                if (Thread.interrupted()) {
                    throw new InterruptedIOException("interrupted while the other nodes were copying");
                }
                // Segments that the broker has dropped or truncated need no copy.
                target.retainAll(Set.copyOf(segmentStarts()));
            }
            next = segmentStarts();
        } while (System.nanoTime() - startNs > CAUGHT_UP_NS && !next.equals(target));
    }

    private List<Long> segmentStarts() throws IOException {
        return BootstrapFile.list(journal).stream()
                .filter(BootstrapFile::isSegment)
                .map(BootstrapFile::firstRecordPosition)
                .collect(Collectors.toCollection(ArrayList::new));
    }

    private List<String> waits(List<Long> target) throws IOException {
        List<String> copying = waitsForCopies(target);
        if (!copying.isEmpty() || isNetworkChecked) {
            return copying;
        }
        Optional<String> problem = network.run();
        isNetworkChecked = problem.isEmpty();
        return problem.stream().toList();
    }

    private List<String> waitsForCopies(List<Long> target) throws IOException {
        List<NodeStatusReport> others = peers.poll(NodeStatusReport.Query.NONE);
        peers.requireNoOldMember();
        for (NodeStatusReport other : others) {
            if (other.state().phase().hasPast()
                    || other.isParticipating()
                    || other.state().journalId() != ResyncJournalFile.NO_JOURNAL) {
                throw new IOException("another node has data of its own; check cluster.members, or move that node's"
                        + " directory aside and keep it: node=" + other.node());
            }
        }
        return IntStream.range(0, settings.members().size())
                .filter(node -> node != settings.node())
                .mapToObj(node -> waitFor(settings.members().get(node), target).map(why -> "node " + node + " " + why))
                .flatMap(Optional::stream)
                .toList();
    }

    private Optional<String> waitFor(MemberEndpoints member, List<Long> target) {
        BootstrapStatus status;
        try (PeerConnection call = peers.connect(member)) {
            status = call.bootstrapStatus();
        } catch (IOException e) {
            return Optional.of("does not respond: member=" + member.text() + " cause=" + FileErrors.describe(e));
        }
        if (status.incarnation() != incarnation) {
            return Optional.of("has not connected to this one yet");
        } else if (!status.problem().isEmpty()) {
            return Optional.of("cannot copy, and tries again: " + status.problem());
        }
        long left = target.stream().filter(start -> start > status.position()).count();
        return left == 0 ? Optional.empty() : Optional.of("copies: segmentsLeft=" + left);
    }
}
