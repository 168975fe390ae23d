package io.epona.ra;

import io.epona.broker.BrokerNode;
import io.epona.broker.EponaBroker;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.settings.SiteEndpoint;
import io.epona.broker.settings.SiteSettings;
import io.epona.broker.site.link.SiteAdmin;
import io.epona.broker.storage.site.SiteRole;
import io.epona.harness.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A primary and its standby in this JVM. */
final class SitePair implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final int[] ports = {Ports.next(), Ports.next()};
    private final int[] sitePorts = {Ports.next(), Ports.next()};
    private final BrokerNode primary;
    private final BrokerNode standby;
    private final SiteAdmin admin = new SiteAdmin(endpoint(1), TIMEOUT);

    private interface Attempt {
        boolean succeeds() throws IOException, RequestRejectedException;
    }

    SitePair(Path directory) {
        primary = start(directory, 0);
        standby = start(directory, 1);
    }

    private BrokerNode start(Path directory, int site) {
        return BrokerNode.start(
                EponaBroker.builder()
                        .dataDirectory(directory.resolve("site" + site))
                        .port(ports[site])
                        .site(new SiteSettings(site == 1, 1L << 30, 0))
                        .siteLink(sitePorts[site], endpoint(1 - site)),
                serving -> {});
    }

    private SiteEndpoint endpoint(int site) {
        return SiteEndpoint.of("127.0.0.1:" + sitePorts[site]);
    }

    /** Returns the URI of both sites. */
    String awaitBootstrapped() {
        repeat(() -> admin.status().role() == SiteRole.STANDBY);
        return "epona://127.0.0.1:" + ports[0] + ",127.0.0.1:" + ports[1];
    }

    void losePrimaryAndPromote() {
        primary.close();
        repeat(() -> admin.promote() != null);
    }

    private static void repeat(Attempt attempt) {
        Exception last = null;
        for (long endNs = System.nanoTime() + TIMEOUT.toNanos(); System.nanoTime() - endNs < 0; ) {
            try {
                if (attempt.succeeds()) {
                    return;
                }
            } catch (IOException | RequestRejectedException e) {
                last = e;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
        }
        throw new AssertionError("standby does not reach its role", last);
    }

    @Override
    public void close() {
        primary.close();
        standby.close();
    }
}
