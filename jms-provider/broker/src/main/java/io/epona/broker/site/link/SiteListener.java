package io.epona.broker.site.link;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.users.Users;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.ServerSocket;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/**
 * Accepts connections on the site port, and serves each on a thread of its own. A rejected request ends its connection.
 * Thread-safe.
 */
final class SiteListener {
    /**
     * The maximum number of connections that have not logged in. Beyond it the oldest is closed, so that idle sockets
     * cannot lock out the other site.
     */
    static final int MAX_LOGINS = 32;
    /**
     * The maximum number of authenticated connections. Half are reserved for administrators, of which the other site is
     * one.
     */
    static final int MAX_SESSIONS = 64;

    private static final AsyncLogger LOGGER = AsyncLogger.of(SiteListener.class);
    /**
     * The maximum number of connection threads. It includes those of closed sockets that still wait out a login's
     * backoff.
     */
    private static final int MAX_THREADS = 2 * MAX_SESSIONS;

    private static final long TIMEOUT_MS = 30_000;
    private static final long ACCEPT_RETRY_MS = 100;

    private final SSLContext tls;
    private final SiteAuthenticator authenticator;
    private final LinkThreads threads;
    private final BiFunction<LinkSocket, SiteCaller, SiteSession> newSession;
    private final Semaphore threadPermits = new Semaphore(MAX_THREADS);
    private final Deque<LinkSocket> logins = new ArrayDeque<>();
    private final Set<LinkSocket> sessions = new HashSet<>();

    /** @param tls null for none */
    SiteListener(
            SSLContext tls,
            Supplier<Users> users,
            LinkThreads threads,
            BiFunction<LinkSocket, SiteCaller, SiteSession> newSession) {
        this.tls = tls;
        this.authenticator = new SiteAuthenticator(users, tls != null);
        this.threads = threads;
        this.newSession = newSession;
    }

    /** Accepts connections until the port is closed. */
    void acceptFrom(ServerSocket port) {
        while (!port.isClosed()) {
            try {
                onAccepted(threads.watch(port.accept(), Protocol.HANDSHAKE_TIMEOUT_MS));
            } catch (IOException e) {
                LOGGER.debug("site port cannot accept: cause={}", e.getMessage());
                LinkThreads.pause(ACCEPT_RETRY_MS);
            }
        }
    }

    private synchronized void onAccepted(LinkSocket socket) {
        if (!threadPermits.tryAcquire()) {
            socket.close();
            return;
        } else if (logins.size() == MAX_LOGINS) {
            logins.remove().close();
        }
        logins.add(socket);
        threads.start("session", () -> {
            try (socket) {
                serve(socket);
            } catch (IOException e) {
                LOGGER.debug("site connection has ended: peer={} cause={}", socket.remoteAddress(), e.getMessage());
            } finally {
                onEnded(socket);
            }
        });
    }

    private void serve(LinkSocket socket) throws IOException {
        socket.accept(tls);
        try {
            SiteAuthenticator.Login login = authenticator.authenticate(socket);
            login.caller().requireMonitor();
            admit(socket, login.caller().isAdministrator() ? MAX_SESSIONS : MAX_SESSIONS / 2);
            login.caller().auditLogin();
            socket.onLoggedIn();
            socket.setTimeout(TIMEOUT_MS);
            LinkFrame.write(socket, FrameType.OK, new BlockWriter().text(login.signature()));
            newSession.apply(socket, login.caller()).run();
        } catch (ForeignProtocolException _) {
            LinkFrame.writeDisconnect(socket, "this is a site port, connect to the broker's client port");
        } catch (ProtocolException e) {
            reject(socket, ErrorCode.MALFORMED_FRAME, e.getMessage());
        } catch (RequestRejectedException e) {
            reject(socket, e.code(), e.getMessage());
        }
        socket.linger();
    }

    private static void reject(LinkSocket socket, ErrorCode code, String reason) throws IOException {
        LinkFrame.write(
                socket,
                FrameType.REJECTED,
                new BlockWriter().number(code.number()).text(reason));
    }

    private synchronized void admit(LinkSocket socket, int limit) throws RequestRejectedException {
        if (sessions.size() >= limit) {
            throw new RequestRejectedException(
                    ErrorCode.ILLEGAL_STATE, "site port has too many connections: limit=" + limit);
        }
        logins.remove(socket);
        sessions.add(socket);
    }

    private synchronized void onEnded(LinkSocket socket) {
        logins.remove(socket);
        sessions.remove(socket);
        threadPermits.release();
    }
}
