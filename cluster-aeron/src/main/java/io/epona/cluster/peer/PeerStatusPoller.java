package io.epona.cluster.peer;

import io.epona.broker.replica.ClusterView;
import io.epona.broker.replica.ClusterView.Role;
import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.cluster.base.ChangedConditionLogger;
import io.epona.cluster.base.ClusterNodeThreads;
import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.Membership;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.net.ClusterDatagramCipher;
import io.epona.cluster.net.ClusterIdentity;
import io.epona.cluster.net.ClusterIdentity.Responder;
import io.epona.cluster.net.ClusterSocketFactory;
import io.epona.cluster.progress.ReplicationStatus;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.agrona.concurrent.NanoClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the other members for their reports, and remembers the last ones. Thread-safe. */
public final class PeerStatusPoller implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(PeerStatusPoller.class);

    private final NodeSettings settings;
    private final ClusterSocketFactory sockets;
    private final Map<MemberEndpoints, Peer> byAddress = new ConcurrentHashMap<>();
    private final Connector connector;
    private final Executor callers;
    private final NanoClock clock;
    private volatile List<NodeStatusReport> latest = List.of();
    private volatile boolean isClosed;

    /** Opens a TCP connection to a member. */
    @FunctionalInterface
    public interface Connector {
        Socket connect(MemberEndpoints member) throws IOException;
    }

    /** The last contact with a member; {@code report} is null before its first response. */
    private record Contact(NodeStatusReport report, boolean isCurrent, boolean isEncrypted, long respondedNs) {
        long silentMs(NanoClock clock) {
            return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - respondedNs);
        }
    }

    private final class Peer {
        private final MemberEndpoints member;
        private final ChangedConditionLogger rejection = new ChangedConditionLogger();
        private PeerConnection connection;

        private volatile Contact contact = new Contact(null, false, false, clock.nanoTime());

        /**
         * Null unless its last response was that of an {@link Responder#OTHER_DIRECTORY}. It changes only when a
         * request ends, since the admission reads it while the health monitor may be polling.
         */
        private volatile NodeStatusReport otherDirectory;

        /** Whether its last response was that of a release below the floor of the effects versions. */
        private volatile boolean isTooOld;

        Peer(MemberEndpoints member) {
            this.member = member;
        }

        Optional<NodeStatusReport> ask(NodeStatusReport.Query query, boolean isSuccessor) {
            boolean wasConnected = connection != null;
            try {
                if (!wasConnected) {
                    connection = connect(member);
                    Optional<NodeJoinState> unversioned = connection.beginReports();
                    if (unversioned.isPresent()) {
                        NodeJoinState state = unversioned.get();
                        return ignoreOld(identity().recognize(member, state.node(), 0, state.members()));
                    }
                }
                boolean isEncrypted = connection.isEncrypted();
                NodeStatusReport report = connection.report(query, sockets.protection());
                Responder responder = identity()
                        .recognize(
                                member,
                                report.node(),
                                report.clusterId(),
                                report.state().members());
                if (responder != Responder.MEMBER) {
                    return reject(responder, report);
                } else if (report.format().supported() < EffectsSchemaVersions.FLOOR) {
                    return ignoreOld(responder);
                } else if (isEncrypted && identity().hasNumber(member, report.node())) {
                    connection.readKey(sockets.protection().orElseThrow(), isSuccessor);
                } else if (isEncrypted) {
                    // Its key stays unread.
                    disconnect();
                }
                otherDirectory = null;
                isTooOld = false;
                contact = new Contact(report, true, isEncrypted, clock.nanoTime());
                rejection.end();
                return Optional.of(contact.report());
            } catch (IOException e) {
                disconnect();
                if (wasConnected && !(e instanceof SocketTimeoutException)) {
                    // It may have restarted.
                    return ask(query, isSuccessor);
                } else if (e instanceof SSLException && rejection.isDue(String.valueOf(e.getMessage()))) {
                    LOGGER.warn("TLS handshake with a node fails: member={} cause={}", member.text(), e.getMessage());
                }
                otherDirectory = null;
                isTooOld = false;
                return noResponse();
            }
        }

        /** Makes the response of a release below the floor count as none. */
        private Optional<NodeStatusReport> ignoreOld(Responder responder) {
            disconnect();
            otherDirectory = null;
            isTooOld = responder == Responder.MEMBER;
            if (!isTooOld) {
                sockets.voidAddress(member);
            }
            if (rejection.isDue("old")) {
                LOGGER.warn("a node runs a release that is too old, and counts as missing: member={}", member.text());
            }
            return noResponse();
        }

        /** Makes the response count as none, and says why. */
        private Optional<NodeStatusReport> reject(Responder responder, NodeStatusReport report) {
            disconnect();
            isTooOld = false;
            otherDirectory = responder == Responder.OTHER_DIRECTORY ? report : null;
            if (responder != Responder.OTHER_DIRECTORY) {
                sockets.voidAddress(member);
            }
            if (rejection.isDue(responder + " " + report.node())) {
                LOGGER.warn(
                        "{}: member={} found={} clusterId={}",
                        responder.problem(),
                        member.text(),
                        report.node(),
                        Long.toHexString(report.clusterId()));
            }
            return noResponse();
        }

        private Optional<NodeStatusReport> noResponse() {
            contact = new Contact(contact.report(), false, contact.isEncrypted(), contact.respondedNs());
            return Optional.empty();
        }

        void disconnect() {
            if (connection != null) {
                connection.close();
                connection = null;
            }
        }
    }

    public PeerStatusPoller(NodeSettings settings, ClusterSocketFactory sockets) {
        this(
                settings,
                sockets,
                sockets::connect,
                Executors.newCachedThreadPool(work -> ClusterNodeThreads.daemon("epona-peer", work)),
                System::nanoTime);
    }

    /** @param callers runs the requests of a poll, and is shut down with this if it is a service */
    public PeerStatusPoller(
            NodeSettings settings,
            ClusterSocketFactory sockets,
            Connector connector,
            Executor callers,
            NanoClock clock) {
        this.connector = connector;
        this.callers = callers;
        this.clock = clock;
        this.settings = settings;
        this.sockets = sockets;
    }

    /** See {@link ClusterIdentity#follow}. */
    public void identifyBy(LongSupplier clusterId, BooleanSupplier canAllReadStamps) {
        identity().follow(clusterId, canAllReadStamps);
    }

    public ClusterIdentity identity() {
        return sockets.identity();
    }

    /** The others among these members, in their order. */
    private List<Peer> peers(List<MemberEndpoints> members) {
        return members.stream()
                .filter(member -> !member.equals(settings.own()))
                .map(member -> byAddress.computeIfAbsent(member, Peer::new))
                .toList();
    }

    /**
     * Asks all at once, and returns the reports of the members that respond. Learners are asked for their keys and
     * their {@link #replication} only. Blocks for about a second if a node does not respond.
     */
    public synchronized List<NodeStatusReport> poll(NodeStatusReport.Query query) {
        if (isClosed) {
            return List.of();
        }
        Membership current = settings.membership().current();
        Map<Integer, MemberEndpoints> byId = settings.peers(current);
        List<Peer> peers = peers(List.copyOf(byId.values()));
        for (Peer known : byAddress.values()) {
            if (!peers.contains(known)) {
                byAddress.remove(known.member).disconnect();
            }
        }
        Map<MemberEndpoints, CompletableFuture<Optional<NodeStatusReport>>> calls = new HashMap<>();
        for (Peer peer : peers) {
            boolean isSuccessor = current.isSuccessor(peer.member);
            calls.put(peer.member, CompletableFuture.supplyAsync(() -> peer.ask(query, isSuccessor), callers));
        }
        calls.values().forEach(CompletableFuture::join);
        latest = byId.keySet().stream()
                .filter(id -> !Membership.isLearnerId(id))
                .flatMap(id -> calls.get(byId.get(id)).join().stream())
                .toList();
        // The log is sent to all followers alike, so one that cannot decrypt it keeps it unencrypted.
        sockets.protection()
                .ifPresent(cipher -> cipher.setSealing(
                        peers.stream().allMatch(peer -> peer.contact.report() == null || peer.contact.isEncrypted())));
        return latest;
    }

    /**
     * Asks at any addresses, all at once, and returns the reports of this cluster's nodes. Blocks like {@link #poll}.
     */
    public Map<MemberEndpoints, MemberListReport> pollMemberLists(Set<MemberEndpoints> addresses) {
        return pollAt(
                addresses,
                call -> MemberListReport.read(call.request(PeerRequestServer.ASK_MEMBER_LIST)),
                (called, report) -> identity()
                        .isOfThisCluster(
                                called, report.clusterId(), report.configured().addresses()));
    }

    /** Like {@link #pollMemberLists}, at every other address that this node knows. */
    public Map<MemberEndpoints, MembershipReport> pollMemberships() {
        Set<MemberEndpoints> addresses =
                new HashSet<>(settings.membership().configured().addresses());
        settings.membership().current().addresses().forEach(addresses::add);
        addresses.remove(settings.own());
        return pollAt(
                addresses,
                call -> MembershipReport.read(call.request(PeerRequestServer.ASK_MEMBERSHIP)),
                (called, report) ->
                        identity().isOfThisCluster(called, report.membership().clusterId(), report.addresses()));
    }

    private interface Request<R> {
        R send(PeerConnection call) throws IOException;
    }

    private <R> Map<MemberEndpoints, R> pollAt(
            Set<MemberEndpoints> addresses, Request<R> request, BiPredicate<MemberEndpoints, R> isOfThisCluster) {
        Map<MemberEndpoints, R> reports = new ConcurrentHashMap<>();
        List<CompletableFuture<Void>> calls = new ArrayList<>();
        synchronized (this) {
            for (MemberEndpoints address : isClosed ? Set.<MemberEndpoints>of() : addresses) {
                calls.add(CompletableFuture.runAsync(
                        () -> askAt(address, request)
                                .filter(report -> isOfThisCluster.test(address, report))
                                .ifPresent(report -> reports.put(address, report)),
                        callers));
            }
        }
        calls.forEach(CompletableFuture::join);
        return reports;
    }

    private <R> Optional<R> askAt(MemberEndpoints address, Request<R> request) {
        try (PeerConnection call = connect(address)) {
            return Optional.of(request.send(call));
        } catch (IOException e) {
            LOGGER.debug("node does not answer: member={} cause={}", address.text(), e.getMessage());
            return Optional.empty();
        }
    }

    /**
     * Whether a member's machine refuses a new connection. A broken link or a paused process lets it time out instead,
     * which proves nothing. Blocks like {@link #poll}.
     */
    public boolean hasExited(MemberEndpoints member) {
        // A process that is exiting may accept one more connection, and then reset it.
        for (int attempt = 0; attempt < 2; attempt++) {
            try (PeerConnection call = connect(member)) {
                NodeFormatVersions.read(call.request(PeerRequestServer.ASK_FORMAT));
                return false;
            } catch (ConnectException _) {
                return true;
            } catch (IOException e) {
                LOGGER.debug("node does not answer: member={} cause={}", member.text(), e.getMessage());
            }
        }
        return false;
    }

    /** Whether a member proves that no entry of its Raft log ends at this position. Blocks while it reads its log. */
    public boolean lacksEntryEndingAt(MemberEndpoints member, long position) {
        return askAt(member, call -> call.lacksEntryEndingAt(position)).orElse(false);
    }

    /**
     * @throws IOException if a member has responded to the last {@link #poll} with a release below the floor of the
     *     effects versions. It could not read what this node writes as the leader
     */
    public void requireNoOldMember() throws IOException {
        String old = peers(settings.members()).stream()
                .filter(peer -> peer.isTooOld)
                .map(peer -> peer.member.text())
                .collect(Collectors.joining(","));
        if (!old.isEmpty()) {
            throw new IOException("a member runs a release that is too old for a rolling upgrade; stop all nodes"
                    + " first, and then start them with this release: members=" + old);
        }
    }

    /** The result of the last {@link #poll}. */
    public List<NodeStatusReport> latest() {
        return latest;
    }

    /** The members that have responded to the last {@link #poll} with the directory of another cluster. */
    public List<NodeStatusReport> otherDirectories() {
        return peers(settings.members()).stream()
                .map(peer -> peer.otherDirectory)
                .filter(Objects::nonNull)
                .toList();
    }

    /** The figures of the members and learners that have responded to the last {@link #poll}, by address. */
    public Map<MemberEndpoints, ReplicationStatus> replication() {
        Map<MemberEndpoints, ReplicationStatus> figures = new HashMap<>();
        for (Peer peer : byAddress.values()) {
            Contact contact = peer.contact;
            if (contact.isCurrent()) {
                figures.put(peer.member, contact.report().replication());
            }
        }
        return figures;
    }

    /** The report of the latest term's leader. */
    public static Optional<NodeStatusReport> leader(List<NodeStatusReport> reports) {
        return reports.stream()
                .filter(report -> report.role() == Role.LEADER)
                .max(Comparator.comparing(report -> report.state().term()));
    }

    /** The members that did not respond to the last poll, separated by commas. */
    public String missing() {
        return peers(settings.members()).stream()
                .filter(peer -> !peer.contact.isCurrent())
                .map(peer -> peer.member.text())
                .collect(Collectors.joining(","));
    }

    /** A connection of the caller's own. */
    public PeerConnection connect(MemberEndpoints member) throws IOException {
        return new PeerConnection(connector.connect(member));
    }

    /**
     * The disks of the members that have responded to the last {@link #poll}, by their numbers.
     *
     * @param own null before this node has a report
     */
    public Map<Integer, ClusterView.Disk> disks(NodeStatusReport own) {
        Map<Integer, ClusterView.Disk> disks = new HashMap<>();
        Stream.concat(latest.stream(), Stream.ofNullable(own))
                .filter(report -> !report.health().equals(ClusterNodeHealth.UNKNOWN))
                .forEach(report -> disks.put(report.node(), report.health().disk()));
        return disks;
    }

    /**
     * All members for a {@link ClusterView}, in their order.
     *
     * @param own null before this node has a report
     */
    public List<ClusterView.Member> members(NodeStatusReport own) {
        boolean isSealing =
                sockets.protection().map(ClusterDatagramCipher::isSealing).orElse(false);
        List<MemberEndpoints> members = settings.members();
        List<Contact> contacts = new ArrayList<>(
                peers(members).stream().map(peer -> peer.contact).toList());
        contacts.add(settings.node(), new Contact(own, true, sockets.isTlsRequired(), clock.nanoTime()));
        Optional<Contact> leader = contacts.stream()
                .filter(contact -> contact.report() != null && contact.report().role() == Role.LEADER)
                .max(Comparator.comparing(contact -> contact.report().state().term()));
        return IntStream.range(0, contacts.size())
                .mapToObj(node -> member(node, members.get(node), contacts.get(node), leader, isSealing))
                .toList();
    }

    /**
     * @param leader the last that is known. Only it sees acknowledgements, so its lags apply, plus the time that it is
     *     silent.
     */
    private ClusterView.Member member(
            int node, MemberEndpoints member, Contact contact, Optional<Contact> leader, boolean isSealing) {
        String address = member.text();
        boolean isSelf = node == settings.node();
        long silentMs = isSelf ? 0 : contact.silentMs(clock);
        boolean isEncrypted = isSealing && contact.isEncrypted();
        long lagMs = leader.map(known ->
                        known.report().replication().lagMs(node) + (known.isCurrent() ? 0 : known.silentMs(clock)))
                .orElse(0L);
        NodeStatusReport report = contact.report();
        if (report == null) {
            Role role = isSelf ? Role.STARTING : Role.UNREACHABLE;
            return new ClusterView.Member(
                    node, address, role, -1, 0, silentMs, 0, 0, isEncrypted, "", lagMs, Map.of(), "");
        }
        Role role = contact.isCurrent() ? report.role() : Role.UNREACHABLE;
        long term = report.state().term();
        if (role == Role.FOLLOWER && settings.membership().current().isLearner(node, member)) {
            role = Role.STARTING;
        } else if (role == Role.FOLLOWER
                && isSelf
                && leader.filter(known -> known.report().state().term() == term).isEmpty()) {
            role = Role.ELECTING;
        } else if (role == Role.FOLLOWER && lagMs > ClusterView.MAX_LAG_MS) {
            role = Role.LAGGING;
        }
        return new ClusterView.Member(
                node,
                address,
                role,
                term,
                report.state().logPosition(),
                silentMs,
                report.format().supported(),
                report.format().active(),
                isEncrypted,
                report.alarm(),
                lagMs,
                report.replication().memberEchoAgesMs(),
                contact.isCurrent() ? report.health().reloadError() : "");
    }

    @Override
    public void close() {
        isClosed = true;
        synchronized (this) {
            if (callers instanceof ExecutorService threads) {
                threads.shutdown();
            }
            byAddress.values().forEach(Peer::disconnect);
        }
    }
}
