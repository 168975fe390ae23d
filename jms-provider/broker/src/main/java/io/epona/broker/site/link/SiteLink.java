package io.epona.broker.site.link;

import io.epona.broker.settings.SiteEndpoint;
import io.epona.broker.site.LocalSite;
import io.epona.broker.users.Users;
import io.epona.logging.AsyncLogger;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/** A node's site port, and its connection to the other site. Both exist in every role. Thread-safe. */
public final class SiteLink implements AutoCloseable {
    private static final AsyncLogger LOGGER = AsyncLogger.of(SiteLink.class);
    private static final long REFRESH_MS = 500;

    private final ServerSocket port;
    private final LinkThreads threads;

    /**
     * Binds the port, and starts to connect.
     *
     * @param tls null for none
     * @param users the node's current users
     */
    public SiteLink(
            LocalSite site,
            InetSocketAddress address,
            SSLContext tls,
            Supplier<Users> users,
            SiteEndpoint partner,
            SiteCluster cluster)
            throws IOException {
        port = new ServerSocket(address.getPort(), 0, InetAddress.getByName(address.getHostString()));
        site.refresh(users.get());
        threads = new LinkThreads();
        RoleCommands commands = new RoleCommands(site, partner, threads);
        SiteListener listener = new SiteListener(
                tls, users, threads, (socket, caller) -> new SiteSession(socket, caller, site, commands, cluster));
        threads.start("listener", () -> listener.acceptFrom(port));
        threads.start("dialer", new SiteDialer(site, partner, threads));
        // The lag grows just when the other site is silent, and nothing else calls the agent.
        threads.start("status", () -> {
            while (LinkThreads.pause(REFRESH_MS)) {
                site.refresh(users.get());
            }
        });
    }

    @Override
    public void close() {
        try {
            port.close();
        } catch (IOException e) {
            LOGGER.warn("cannot close the site port: cause={}", e.getMessage());
        }
        threads.close();
    }
}
