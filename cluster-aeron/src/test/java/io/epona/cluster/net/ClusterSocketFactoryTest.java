package io.epona.cluster.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.MemberList;
import io.epona.cluster.base.MembershipStore;
import io.epona.cluster.base.NodeSettings;
import io.epona.protocol.transport.HostAddressCache;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that listens on all addresses, and whose name may lead elsewhere. No test connects anywhere. */
class ClusterSocketFactoryTest {
    /** Reserved for documentation, so that no machine has it. */
    private static final String ELSEWHERE = "203.0.113.77";

    @TempDir
    private Path directory;

    private ClusterSocketFactory nodeWhoseNameLeadsTo(String address) {
        MemberList members = new MemberList(List.of(
                new MemberEndpoints("a", 7670), new MemberEndpoints("b", 7670), new MemberEndpoints("c", 7670)));
        return new ClusterSocketFactory(new NodeSettings(
                0,
                new MembershipStore(members, directory),
                directory,
                64 << 20,
                1_000,
                0,
                "",
                null,
                false,
                Set.of(),
                0,
                "0.0.0.0",
                new HostAddressCache(host -> InetAddress.getAllByName(host.length() == 1 ? address : host))));
    }

    @Test
    void shouldWaitAsACloneUntilTheOriginalHasStopped() throws IOException {
        ClusterSocketFactory clone = nodeWhoseNameLeadsTo(ELSEWHERE);
        AtomicInteger calls = new AtomicInteger();

        clone.awaitOwnName(_ -> calls.incrementAndGet() < 2);

        assertEquals(2, calls.get());
        assertTrue(clone.hasWaited());
    }

    @Test
    void shouldStopAWaitingClone() {
        ClusterSocketFactory clone = nodeWhoseNameLeadsTo(ELSEWHERE);
        clone.stopWaiting();

        assertThrows(IOException.class, () -> clone.awaitOwnName(_ -> true));
    }

    @Test
    void shouldNotWaitBehindNat() throws IOException {
        ClusterSocketFactory node = nodeWhoseNameLeadsTo(ELSEWHERE);

        node.awaitOwnName(_ -> false);

        assertFalse(node.hasWaited());
    }

    @Test
    void shouldNotWaitIfItsNameLeadsToLoopback() throws IOException {
        ClusterSocketFactory node = nodeWhoseNameLeadsTo("127.0.1.1");

        node.awaitOwnName(_ -> true);

        assertFalse(node.hasWaited());
    }
}
