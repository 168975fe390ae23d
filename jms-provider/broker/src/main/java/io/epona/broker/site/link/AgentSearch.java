package io.epona.broker.site.link;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.settings.SiteEndpoint;
import io.epona.broker.site.LinkFailure;
import io.epona.protocol.EponaUri;
import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Finds the node that speaks for a site. Each address is tried again and again on a thread of its own, so that one
 * which drops packets delays no other. Thread-safe.
 */
final class AgentSearch implements AutoCloseable {
    private static final long POLL_MS = 100;
    private static final long RECONNECT_MS = 250;
    /** The pause after a rejected connection. It is long because each attempt adds a line to the other site's log. */
    private static final long REFUSED_MS = 2_000;

    private final SiteEndpoint site;
    private final LinkThreads threads;
    /** The connections that this search must close. */
    private final Set<SiteConnection> attempts = new HashSet<>();

    private final Map<EponaUri.Host, Exception> failures = new HashMap<>();

    /** The addresses whose last failed connection had got a response. */
    private final Set<EponaUri.Host> responding = new HashSet<>();

    private SiteConnection found;
    private boolean isOver;

    AgentSearch(SiteEndpoint site, LinkThreads threads) {
        this.site = site;
        this.threads = threads;
        site.addresses().forEach(address -> threads.start("search", () -> search(address)));
    }

    /**
     * Connects to a site. Waits for a failover or recovery, but not for a site whose nodes all refuse the connection.
     */
    static SiteConnection connect(SiteEndpoint site, LinkThreads threads, Deadline deadline) throws IOException {
        try (AgentSearch search = new AgentSearch(site, threads)) {
            return search.await(deadline, failure -> !(failure instanceof NoAgentException))
                    .orElseThrow(() -> new IOException("cannot connect to the site: " + search.describeFailures()));
        }
    }

    private void search(EponaUri.Host address) {
        long pauseMs = 0;
        while (LinkThreads.pause(pauseMs)) {
            SiteConnection connection = new SiteConnection(threads);
            if (!begin(connection)) {
                connection.close();
                return;
            }
            try {
                connection.open(site, address);
                awaitAgent(connection, address);
                return;
            } catch (IOException | RequestRejectedException e) {
                discard(connection, address);
                onFailure(address, e);
                pauseMs = e instanceof SocketException || e instanceof EOFException ? RECONNECT_MS : REFUSED_MS;
            }
        }
    }

    private void awaitAgent(SiteConnection connection, EponaUri.Host address)
            throws IOException, RequestRejectedException {
        do {
            try {
                connection.status();
                onFound(connection);
                return;
            } catch (NoAgentException e) {
                onFailure(address, e);
            }
        } while (LinkThreads.pause(POLL_MS));
    }

    private synchronized boolean begin(SiteConnection connection) {
        return !isOver && attempts.add(connection);
    }

    private synchronized void discard(SiteConnection connection, EponaUri.Host address) {
        if (connection.hasResponded()) {
            responding.add(address);
        } else {
            responding.remove(address);
        }
        attempts.remove(connection);
        connection.close();
    }

    private synchronized void onFound(SiteConnection connection) {
        found = connection;
        notifyAll();
    }

    private synchronized void onFailure(EponaUri.Host address, Exception failure) {
        failures.put(address, failure);
        notifyAll();
    }

    /**
     * Returns a connection to the node, which the caller closes.
     *
     * @param isFinal ends the wait early if it holds for the last failure of every address
     */
    synchronized Optional<SiteConnection> await(Deadline deadline, Predicate<Exception> isFinal)
            throws InterruptedIOException {
        try {
            while (found == null
                    && !deadline.hasPassed()
                    && !(failures.keySet().containsAll(site.addresses())
                            && failures.values().stream().allMatch(isFinal))) {
                TimeUnit.NANOSECONDS.timedWait(this, deadline.remainingNs());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while connecting to the site");
        }
        attempts.remove(found);
        return Optional.ofNullable(found);
    }

    /**
     * The strongest sign of life at any address. A login that is under way counts, because a node delays the rejection
     * of a wrong password.
     */
    synchronized LinkFailure.Kind failureKind() {
        boolean hasResponse = !responding.isEmpty() || attempts.stream().anyMatch(SiteConnection::hasResponded);
        return failures.values().stream()
                .map(SiteConnection::kindOf)
                .reduce(
                        hasResponse ? LinkFailure.Kind.NO_STATUS : LinkFailure.Kind.SILENCE,
                        BinaryOperator.maxBy(Comparator.naturalOrder()));
    }

    synchronized String describeFailures() {
        return site.addresses().stream()
                .map(address -> SiteEndpoint.format(address) + " (" + describe(failures.get(address)) + ")")
                .collect(Collectors.joining(", "));
    }

    private static String describe(Exception failure) {
        if (failure == null) {
            return "no response";
        }
        return failure instanceof UnknownHostException ? "unknown host" : failure.getMessage();
    }

    @Override
    public synchronized void close() {
        isOver = true;
        attempts.forEach(SiteConnection::close);
    }
}
