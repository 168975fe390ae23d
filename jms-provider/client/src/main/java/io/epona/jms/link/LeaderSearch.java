package io.epona.jms.link;

import io.epona.jms.link.SharedClientSocketPool.SocketKey;
import io.epona.protocol.EponaUri;
import io.epona.protocol.EponaUri.Host;
import io.epona.protocol.UriOption;
import io.epona.protocol.loop.ClientLoop;
import io.epona.protocol.transport.FrameLink;
import io.epona.protocol.transport.FrameListener;
import io.epona.protocol.transport.Transports;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Asks the addresses of a URI side by side which of them leads, while connections wait in vain at one of them. All
 * connections of a runtime to these hosts share one search, so its cost does not grow with their number. A follower
 * does not listen, and its kernel refuses the socket. Event loop only.
 */
final class LeaderSearch {
    /** For this long an election is likely to end at any moment, and a refusal is soon followed by another query. */
    private static final long ELECTION_MS = 2_000;

    private static final int QUICK_MS = 50;
    private static final int SLOW_MS = 500;

    /** After this time, an address that has accepted a socket is asked again, and the names are resolved again. */
    private static final long REPEAT_MS = 1_000;

    private final EponaUri uri;
    private final SharedClientEventLoop.Lease lease;
    private final ClientLoop loop;
    private final RandomGenerator random;
    private final Map<InetSocketAddress, Candidate> candidates = new LinkedHashMap<>();

    /** Each with the address at which it waits. */
    private final Map<Listener, InetSocketAddress> listeners = new LinkedHashMap<>();

    private final Map<InetSocketAddress, Integer> waitingCounts = new HashMap<>();
    private final long startNs;
    private long resolveDueNs;
    private ScheduledFuture<?> timer;

    /** Gets the leaders at other addresses than its own, whenever one responds, and at each tick of the search. */
    @FunctionalInterface
    interface Listener {
        void onLeaders(List<Leader> leaders);
    }

    private static final class Candidate {
        private final Host host;
        private final InetSocketAddress address;
        private Optional<Leader> leader = Optional.empty();
        private boolean isAsked;
        private long dueNs;

        /** Null unless it has accepted a socket, and not yet responded. */
        private LeaderQuery query;

        /** Null until its first query. */
        private ScheduledFuture<?> timeout;

        Candidate(Host host, InetSocketAddress address, long dueNs) {
            this.host = host;
            this.address = address;
            this.dueNs = dueNs;
        }
    }

    LeaderSearch(EponaUri uri, SharedClientEventLoop.Lease lease) {
        this.uri = uri;
        this.lease = lease;
        loop = lease.loop();
        random = lease.platform().newRandom();
        startNs = loop.nowNs();
        resolveDueNs = startNs;
        timer = loop.schedule(this::tick, 0, TimeUnit.MILLISECONDS);
    }

    void add(Listener listener, InetSocketAddress waitingAt) {
        listeners.put(listener, waitingAt);
        waitingCounts.merge(waitingAt, 1, Integer::sum);
    }

    /** Returns whether that was the last listener, which ends the search for good. */
    boolean remove(Listener listener) {
        waitingCounts.merge(listeners.remove(listener), -1, Integer::sum);
        if (listeners.isEmpty()) {
            timer.cancel(false);
            for (Candidate candidate : candidates.values()) {
                Optional.ofNullable(candidate.query).ifPresent(LeaderQuery::cancel);
            }
        }
        return listeners.isEmpty();
    }

    private void tick() {
        long intervalMs = loop.nowNs() - startNs < TimeUnit.MILLISECONDS.toNanos(ELECTION_MS) ? QUICK_MS : SLOW_MS;
        timer = loop.schedule(this::tick, intervalMs + random.nextLong(intervalMs / 2), TimeUnit.MILLISECONDS);
        if (loop.nowNs() - resolveDueNs >= 0) {
            resolveDueNs = loop.nowNs() + TimeUnit.MILLISECONDS.toNanos(REPEAT_MS);
            for (Host host : uri.hosts()) {
                lease.lookups().resolve(host, addresses -> onResolved(host, addresses));
            }
        }
        candidates.values().forEach(this::askIfDue);
        notifyListeners();
    }

    private void onResolved(Host host, List<InetSocketAddress> addresses) {
        for (InetSocketAddress address : addresses) {
            if (!address.isUnresolved()) {
                askIfDue(candidates.computeIfAbsent(address, absent -> new Candidate(host, address, loop.nowNs())));
            }
        }
    }

    private void askIfDue(Candidate candidate) {
        boolean isWanted = waitingCounts.getOrDefault(candidate.address, 0) < listeners.size();
        if (isWanted && !candidate.isAsked && loop.nowNs() - candidate.dueNs >= 0) {
            candidate.isAsked = true;
            int timeoutMs = uri.option(UriOption.CONNECT_TIMEOUT_MS);
            Transports.Endpoint endpoint = new Transports.Endpoint(loop, link -> onConnected(candidate, link));
            if (uri.tls() == null) {
                lease.platform()
                        .connect(candidate.address, timeoutMs, endpoint)
                        .addListener(future -> onOutcome(candidate, future.isSuccess()));
            } else {
                askSecurely(candidate, timeoutMs, endpoint);
            }
        }
    }

    private void askSecurely(Candidate candidate, int timeoutMs, Transports.Endpoint endpoint) {
        new SocketKey(candidate.address, uri.tls(), candidate.host.name()).createEngine(lease, (engine, failure) -> {
            if (failure != null || listeners.isEmpty()) {
                onEnded(candidate, Optional.empty());
                return;
            }
            Transports.connect(
                            candidate.address,
                            timeoutMs,
                            endpoint,
                            engine,
                            isAccepted -> onAccepted(candidate, isAccepted))
                    .addListener(future -> onOutcome(candidate, future.isSuccess()));
        });
    }

    /** A TLS handshake that fails is not repeated at once. */
    private void onAccepted(Candidate candidate, boolean isAccepted) {
        if (isAccepted) {
            candidate.dueNs = loop.nowNs() + TimeUnit.MILLISECONDS.toNanos(REPEAT_MS);
        }
    }

    private void onOutcome(Candidate candidate, boolean isConnected) {
        if (!isConnected) {
            candidate.isAsked = false;
            candidate.leader = Optional.empty();
        }
    }

    private FrameListener onConnected(Candidate candidate, FrameLink link) {
        if (listeners.isEmpty()) {
            return DiscardingFrameListener.closing(link);
        }
        candidate.query =
                new LeaderQuery(link, candidate.host, candidate.address, leader -> onEnded(candidate, leader));
        // A machine that has vanished meanwhile never closes the socket, and may return as the leader.
        candidate.timeout =
                loop.schedule(candidate.query::cancel, uri.option(UriOption.CONNECT_TIMEOUT_MS), TimeUnit.MILLISECONDS);
        return candidate.query;
    }

    private void onEnded(Candidate candidate, Optional<Leader> leader) {
        Optional.ofNullable(candidate.timeout).ifPresent(timeout -> timeout.cancel(false));
        candidate.query = null;
        candidate.isAsked = false;
        candidate.leader = leader;
        candidate.dueNs = loop.nowNs() + TimeUnit.MILLISECONDS.toNanos(REPEAT_MS);
        if (leader.isPresent()) {
            notifyListeners();
        }
    }

    private void notifyListeners() {
        List<Leader> leaders = candidates.values().stream()
                .flatMap(candidate -> candidate.leader.stream())
                .toList();
        for (Listener listener : List.copyOf(listeners.keySet())) {
            // A listener that closes a shared socket may have removed others.
            InetSocketAddress waitingAt = listeners.get(listener);
            if (waitingAt != null) {
                listener.onLeaders(leaders.stream()
                        .filter(leader -> !leader.address().equals(waitingAt))
                        .toList());
            }
        }
    }
}
