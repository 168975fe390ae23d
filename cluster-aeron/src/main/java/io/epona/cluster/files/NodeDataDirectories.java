package io.epona.cluster.files;

import io.epona.broker.replica.NodeResyncReason;
import io.epona.broker.replica.NodeResyncRequiredException;
import io.epona.broker.replica.ResyncJournalFile;
import io.epona.cluster.log.RaftLogStartupRepair;
import io.epona.files.FileStatus;
import io.epona.journal.JournalCorruptException;
import io.epona.journal.JournalOpenException;
import io.epona.journal.ReadOnlyJournalInspector;
import io.epona.journal.disk.DurableFileOperations;
import io.epona.journal.disk.PrivateFileModes;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.agrona.concurrent.SystemEpochClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's two directories, {@code cluster} and {@code journal}: whose they are, whether they must be replaced, and the
 * draft that replaces them. A crash at any moment leaves the old files or the new. Thread-safe.
 */
public final class NodeDataDirectories {
    private static final Logger LOGGER = LoggerFactory.getLogger(NodeDataDirectories.class);
    private static final String DRAFT_SUFFIX = ".joining";
    private static final String JOURNAL = "journal";
    public static final String DIVERGED = "diverged-";
    private static final Pattern RECORDING_FILE = Pattern.compile("\\d{1,18}-\\d+\\.rec");

    /** Exists once a draft is verified. Names the directory that keeps the old files, or is empty. */
    private static final String COMPLETE = "complete";

    /** Contains the node's number, once it was admitted. */
    private static final String OWNER = "node";

    /** Contains the {@link NodeResyncReason}; earlier builds leave it empty. */
    private static final String RESYNC = "left-behind";

    /** Exists if the node's cluster has started from a journal, whose messages are in no Raft log. */
    private static final String BOOTSTRAPPED = "seeded";

    private final int node;
    private final Path cluster;
    private final Path journal;
    private final Path clusterDraft;
    private final Path journalDraft;
    private final DurableFileOperations operations;
    private final ToLongFunction<Path> freeSpace;
    private final BootstrapDirectory bootstrap;
    private volatile NodeIdentityFile identity;
    private volatile NodeResyncReason reason;
    private volatile RecordedMembers members;

    public NodeDataDirectories(int node, Path cluster, Path journal) {
        this(node, cluster, journal, new DurableFileOperations());
    }

    public NodeDataDirectories(int node, Path cluster, Path journal, DurableFileOperations operations) {
        this(node, cluster, journal, operations, NodeDataDirectories::freeSpaceAt);
    }

    /** @param freeSpace measures the disk of a directory, which need not exist */
    public NodeDataDirectories(
            int node, Path cluster, Path journal, DurableFileOperations operations, ToLongFunction<Path> freeSpace) {
        this.freeSpace = freeSpace;
        this.operations = operations;
        this.node = node;
        this.cluster = cluster.toAbsolutePath();
        this.journal = journal.toAbsolutePath();
        clusterDraft = this.cluster.resolveSibling(cluster.getFileName() + DRAFT_SUFFIX);
        journalDraft = this.journal.resolveSibling(journal.getFileName() + DRAFT_SUFFIX);
        bootstrap = new BootstrapDirectory(this.journal, operations);
        identity = new NodeIdentityFile(node, 0, 0, false);
    }

    /** Keeps other nodes and {@code epona cluster detach} out, also while a resync has closed the journal. */
    public static Closeable lock(Path cluster) throws IOException {
        Path data = cluster.toAbsolutePath().getParent();
        new DurableFileOperations().create(data);
        FileChannel file = FileChannel.open(
                data.resolve(cluster.getFileName() + ".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            if (file.tryLock() != null) {
                return file;
            }
        } catch (OverlappingFileLockException _) {
            // Another node in this process has it.
        }
        file.close();
        throw new IOException("a node is running in this directory: directory=" + data);
    }

    public Path journal() {
        return journal;
    }

    public BootstrapDirectory bootstrap() {
        return bootstrap;
    }

    public Path journalDraft() {
        return journalDraft;
    }

    public Path clusterDraft() {
        return clusterDraft;
    }

    /** Whether these are files of a node, be they of use or not. */
    public boolean isMember() throws IOException {
        return FileStatus.exists(cluster.resolve(OWNER))
                || FileStatus.exists(cluster.resolve("agreement/recording.log"));
    }

    public long clusterId() {
        return identity.clusterId();
    }

    /** Empty before the node's first admission, and in a directory of an earlier build. */
    public Optional<RecordedMembers> members() throws IOException {
        return isMember() ? Optional.ofNullable(members) : Optional.empty();
    }

    /** Returns when the record is durable. That of a node without files becomes so with its first draft. */
    public synchronized void recordMembers(RecordedMembers next) throws IOException {
        if (isMember()) {
            MemberListFile.write(cluster, next);
        }
        members = next;
    }

    /** Why the files must be replaced, if they must. */
    public Optional<NodeResyncReason> resyncReason() {
        return Optional.ofNullable(reason);
    }

    /**
     * Completes a replacement that a crash has interrupted, and finds out whether the files are this node's own. An
     * unfinished draft stays if the node still needs a copy.
     */
    public synchronized void open() throws IOException {
        if (isBeingReplaced()) {
            replace();
        }
        if (!isMember()) {
            return;
        }
        Path marker = cluster.resolve(RESYNC);
        if (reason == null && FileStatus.exists(marker)) {
            reason = parseReason(Files.readString(marker, StandardCharsets.ISO_8859_1));
        }
        checkOwner();
        members = MemberListFile.read(cluster).orElse(null);
        if (reason == null) {
            try {
                checkIdentity();
            } catch (NodeResyncRequiredException e) {
                requireResync(e);
            }
        }
        if (reason == null && !hasJournal() && bootstrap.completedIncarnation().isPresent()) {
            bootstrap.install();
        }
        if (reason == null) {
            deleteDraft();
        }
    }

    /** Whether a verified draft has begun to replace the files, which {@link #open} completes. */
    public boolean isBeingReplaced() throws IOException {
        return FileStatus.exists(clusterDraft.resolve(COMPLETE));
    }

    private boolean hasJournal() throws IOException {
        return ResyncJournalFile.journalId(journal) != ResyncJournalFile.NO_JOURNAL;
    }

    private static NodeResyncReason parseReason(String text) {
        return Stream.of(NodeResyncReason.values())
                .filter(each -> each.name().equals(text))
                .findFirst()
                .orElse(text.isEmpty() ? NodeResyncReason.LEFT_BEHIND : NodeResyncReason.RAFT_STATE_LOST);
    }

    /** An operator deletes the owner file to declare a copy this node's own. */
    private void checkOwner() throws IOException {
        Path owner = cluster.resolve(OWNER);
        if (!FileStatus.exists(owner)) {
            claim();
            return;
        }
        Optional<NodeIdentityFile> stored = NodeIdentityFile.read(cluster);
        String text = Files.readString(owner, StandardCharsets.ISO_8859_1).strip();
        String found = stored.map(known -> Integer.toString(known.node())).orElse(text);
        if (!found.equals(Integer.toString(node))) {
            throw new IOException("these are the files of another node: directory=" + cluster + " cluster.node=" + node
                    + " filesOf=" + found + ". If they are a copy that is meant for this one, delete " + owner);
        } else if (!found.equals(text)) {
            writeOwner();
        }
        identity = stored.orElse(identity);
    }

    private void checkIdentity() throws IOException {
        if (identity.isCopy()) {
            throw new NodeResyncRequiredException(
                    NodeResyncReason.RESTORED, "directory is a copy, which may be out of date");
        } else if (identity.journalId() == ResyncJournalFile.NO_JOURNAL) {
            return;
        }
        long found = ResyncJournalFile.journalId(journal);
        try {
            ReadOnlyJournalInspector.open(journal);
        } catch (JournalOpenException | NoSuchFileException e) {
            if (e instanceof JournalCorruptException
                    || found == ResyncJournalFile.NO_JOURNAL
                    || found == ResyncJournalFile.UNREADABLE) {
                throw new NodeResyncRequiredException(NodeResyncReason.JOURNAL_DAMAGED, e.getMessage(), e);
            }
        }
        if (found != identity.journalId()) {
            throw new NodeResyncRequiredException(
                    NodeResyncReason.DIVERGED, "journal was repaired or replaced outside the cluster");
        }
    }

    /** Makes the files this node's own, as they are. */
    public synchronized void claim() throws IOException {
        operations.create(cluster);
        if (reason == NodeResyncReason.RESTORED) {
            Files.deleteIfExists(cluster.resolve(RESYNC));
            reason = null;
        }
        identity = new NodeIdentityFile(node, ResyncJournalFile.NO_JOURNAL, identity.clusterId(), false);
        identity.write(cluster);
        writeOwner();
    }

    /** Like {@link #claim}, and records whether the cluster starts from this node's journal. */
    public synchronized void claimForNewCluster() throws IOException {
        claimAsFirstMember(hasJournal());
    }

    /**
     * Makes the complete {@link #bootstrap} the journal of a new cluster's member. The claim comes first, since a
     * journal without one is taken for a single broker's. After a crash, {@link #open} does the rest.
     */
    public synchronized void installBootstrap() throws IOException {
        claimAsFirstMember(true);
        bootstrap.install();
    }

    private void claimAsFirstMember(boolean isBootstrapped) throws IOException {
        operations.create(cluster);
        if (isBootstrapped) {
            operations.write(cluster.resolve(BOOTSTRAPPED), "");
        } else {
            Files.deleteIfExists(cluster.resolve(BOOTSTRAPPED));
        }
        claim();
    }

    /**
     * The id of the journal that every node must have to vote in the cluster's first election; 0 if they start empty.
     */
    public long originJournalId() throws IOException {
        boolean isOrigin = !isMember() || FileStatus.exists(cluster.resolve(BOOTSTRAPPED));
        return isOrigin ? ResyncJournalFile.journalId(journal) : ResyncJournalFile.NO_JOURNAL;
    }

    private void writeOwner() throws IOException {
        operations.write(cluster.resolve(OWNER), Integer.toString(node));
    }

    /** Records the ids of the open journal and of its cluster, as far as they are new. */
    public synchronized void remember(long clusterId) throws IOException {
        if (reason == null
                && (identity.journalId() == ResyncJournalFile.NO_JOURNAL
                        || identity.clusterId() == 0 && clusterId != 0)) {
            NodeIdentityFile next = new NodeIdentityFile(node, ResyncJournalFile.journalId(journal), clusterId, false);
            next.write(cluster);
            identity = next;
        }
    }

    /**
     * Records durably that the node's files must be replaced by a resync. Of several reasons, the most severe one is
     * kept.
     */
    public synchronized void requireResync(NodeResyncRequiredException cause) {
        if (reason != null && reason.compareTo(cause.reason()) >= 0) {
            return;
        }
        reason = cause.reason();
        if (reason == NodeResyncReason.DIVERGED) {
            LOGGER.error(
                    "node has data that the cluster lacks; it keeps these files, and resyncs: {}", cause.getMessage());
        } else {
            LOGGER.warn("node resyncs: reason={} cause={}", reason, cause.getMessage());
        }
        try {
            operations.write(cluster.resolve(RESYNC), reason.name());
        } catch (IOException e) {
            // The disk may be full. After a restart the node finds the same cause again.
            LOGGER.warn("resync cannot be recorded: cause={}", e.toString());
        }
    }

    /**
     * The newest directory with files that had diverged, or the journal until it is moved there; empty if there is
     * none.
     */
    public String alarm() throws IOException {
        if (reason == NodeResyncReason.DIVERGED) {
            return journal.toString();
        }
        List<Path> kept = diverged(cluster.getParent());
        return kept.isEmpty() ? "" : kept.getLast().toString();
    }

    /** The directories in a data directory that keep diverged files, the newest last. */
    public static List<Path> diverged(Path data) throws IOException {
        try (Stream<Path> all = Files.list(data)) {
            return all.filter(each -> each.getFileName().toString().startsWith(DIVERGED))
                    .sorted()
                    .toList();
        }
    }

    /** The least that is free for either directory. */
    public long usableSpace() {
        return Math.min(freeSpace.applyAsLong(cluster), freeSpace.applyAsLong(journal));
    }

    private static long freeSpaceAt(Path directory) {
        try {
            return FileStatus.nearestExisting(directory).toFile().getUsableSpace();
        } catch (IOException e) {
            LOGGER.debug("free space cannot be measured: cause={}", e.toString());
            return 0;
        }
    }

    /** The size of the journal and the Raft log. */
    public long diskUsage() {
        return journalUsage() + logUsage(cluster);
    }

    public long journalUsage() {
        return segmentUsage(journal);
    }

    /** The size of what a resync has copied so far. */
    public long draftUsage() {
        return segmentUsage(journalDraft) + logUsage(clusterDraft);
    }

    /**
     * The log is the first recording. The later ones are snapshots, whose files are as long, but sparse and nearly
     * empty.
     */
    private static long logUsage(Path directory) {
        TreeMap<Long, Long> byRecording = new TreeMap<>();
        sizes(RaftLogStartupRepair.archive(directory), RECORDING_FILE.asMatchPredicate())
                .forEach((name, size) -> byRecording.merge(Long.parseLong(name.split("-")[0]), size, Long::sum));
        return byRecording.isEmpty() ? 0 : byRecording.firstEntry().getValue();
    }

    private static long segmentUsage(Path directory) {
        return sizes(directory, name -> name.endsWith(".epj")).values().stream()
                .mapToLong(Long::longValue)
                .sum();
    }

    /** The sizes by file name. They are estimates, since a node with a failing disk must still report its state. */
    private static Map<String, Long> sizes(Path directory, Predicate<String> isCounted) {
        Map<String, Long> sizes = new HashMap<>();
        try {
            for (Path file : FileStatus.list(directory)) {
                String name = file.getFileName().toString();
                if (isCounted.test(name)) {
                    sizes.put(name, FileStatus.size(file));
                }
            }
        } catch (IOException e) {
            LOGGER.debug("disk usage cannot be measured: cause={}", e.toString());
        }
        return sizes;
    }

    /** Deletes the messages to make room for a copy. Only while a quorum of the others has all of them. */
    public synchronized void discard() throws IOException {
        requireResync(new NodeResyncRequiredException(
                NodeResyncReason.RAFT_STATE_LOST, "disk has no room for old files and new"));
        delete(RaftLogStartupRepair.archive(cluster));
        delete(journal);
    }

    public void deleteDraft() throws IOException {
        delete(clusterDraft);
        delete(journalDraft);
    }

    /** Keeps the files of an earlier draft. */
    public void createDraft() throws IOException {
        PrivateFileModes.createDirectories(RaftLogStartupRepair.agreement(clusterDraft));
        PrivateFileModes.createDirectories(RaftLogStartupRepair.archive(clusterDraft));
        PrivateFileModes.createDirectories(journalDraft);
    }

    /** Where a file of the draft lies, by its name as of {@link ResyncedNodeFile}. */
    public Path stagingPath(String name) {
        return name.startsWith(JOURNAL + "/")
                ? journalDraft.resolve(name.substring(JOURNAL.length() + 1))
                : clusterDraft.resolve(name);
    }

    void syncDraft() throws IOException {
        operations.syncAll(clusterDraft);
        operations.syncAll(journalDraft);
    }

    /** The verified draft takes the place of both directories. */
    public synchronized void acceptDraft() throws IOException {
        if (members != null) {
            MemberListFile.write(clusterDraft, members);
        }
        syncDraft();
        operations.sync(cluster.getParent());
        String keep = reason == NodeResyncReason.DIVERGED ? DIVERGED + SystemEpochClock.INSTANCE.time() : "";
        operations.write(clusterDraft.resolve(COMPLETE), keep);
        replace();
        reason = null;
        claim();
    }

    /** The draft's journal takes the place of the node's; its Raft log stays. */
    public synchronized void acceptJournal() throws IOException {
        operations.syncAll(journalDraft);
        delete(journal);
        operations.rename(journalDraft, journal);
        deleteDraft();
        if (isMember()) {
            claim();
            Files.deleteIfExists(cluster.resolve(RESYNC));
            operations.sync(cluster);
            reason = null;
        }
    }

    private void replace() throws IOException {
        String keep = Files.readString(clusterDraft.resolve(COMPLETE));
        if (FileStatus.exists(journalDraft)) {
            remove(journal, keep);
            operations.rename(journalDraft, journal);
        }
        remove(cluster, keep);
        operations.rename(clusterDraft, cluster);
        Files.delete(cluster.resolve(COMPLETE));
    }

    private void remove(Path directory, String keep) throws IOException {
        if (keep.isEmpty()) {
            delete(directory);
        } else if (FileStatus.exists(directory)) {
            Path kept = cluster.resolveSibling(keep);
            operations.create(kept);
            operations.rename(directory, kept.resolve(directory.getFileName()));
        }
    }

    public static void delete(Path directory) throws IOException {
        if (FileStatus.exists(directory)) {
            try (Stream<Path> all = Files.walk(directory)) {
                for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(each);
                }
            }
        }
    }
}
