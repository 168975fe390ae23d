package io.epona.cluster.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.MemberList;
import io.epona.cluster.base.MembershipStore;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.net.ClusterIdentity.Responder;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** This node is a of the members a, b and c, and has called b. Each letter is a host. */
class ClusterIdentityTest {
    private static final MemberEndpoints CALLED = list("abc").address(1);

    @TempDir
    private Path directory;

    private static MemberList list(String hosts) {
        return new MemberList(hosts.chars()
                .mapToObj(host -> new MemberEndpoints(Character.toString(host), 7670))
                .toList());
    }

    private ClusterIdentity identity(long clusterId) {
        MembershipStore members = new MembershipStore(list("abc"), directory);
        ClusterIdentity identity = new ClusterIdentity(
                new NodeSettings(0, members, directory, 64 << 20, 1_000, 0, "", null, false, Set.of(), 0));
        identity.follow(() -> clusterId, () -> true);
        return identity;
    }

    @ParameterizedTest
    @CsvSource({
        "1, 1, 1, abc, MEMBER",
        "1, 1, 1, xyz, MEMBER",
        "1, 0, 1, abc, MEMBER",
        "0, 1, 1, abx, MEMBER",
        "0, 1, 1, axy, MEMBER",
        "0, 0, 1, xyz, MEMBER",
        "1, 1, 2, abc, OTHER_MEMBER",
        "1, 2, 1, abc, OTHER_DIRECTORY",
        "1, 2, 1, xby, STRANGER",
        "1, 0, 1, xyz, STRANGER",
        "1, 0, 1, abx, MEMBER",
        "1, 0, 0, bxy, STRANGER",
        "0, 2, 1, xyz, STRANGER"
    })
    void shouldRecognizeANodeByItsClusterAndItsList(
            long ownId, long otherId, int node, String hosts, Responder expected) {
        assertEquals(
                expected,
                identity(ownId).recognize(CALLED, node, otherId, list(hosts).describe()));
    }

    @Test
    void shouldKnowAnAddressUnderItsOwnNumberOnly() {
        assertTrue(identity(1).hasNumber(CALLED, 1));
        assertFalse(identity(1).hasNumber(CALLED, 0));
    }

    @Test
    void shouldIgnoreAnotherClusterAtAFormerAddress() {
        MemberEndpoints former = list("xyz").address(0);

        assertFalse(identity(1).isOfThisCluster(former, 2, List.of(former)));
        assertTrue(identity(1).isOfThisCluster(former, 1, List.of(former)));
    }
}
