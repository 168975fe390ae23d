package io.epona.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterSettingsTest {
    private static ClusterSettings settings(int node, String members) {
        return new ClusterSettings(
                node, ClusterSettings.members(members), Path.of("unused"), ClusterSettings.MIN_LOG_LENGTH, 1_000);
    }

    @Test
    void shouldReadMembersWithNamesAndAddresses() {
        assertEquals(
                List.of(
                        new ClusterMember("a", 7670),
                        new ClusterMember("10.0.0.2", 7670),
                        new ClusterMember("[::1]", 1)),
                ClusterSettings.members("a:7670, 10.0.0.2:7670,[::1]:1"));
    }

    @Test
    void shouldGiveEachNodeFivePorts() {
        assertEquals(
                "0,localhost:7670,a:7671,a:7672,a:7673,a:7674|1,localhost:7670,b:7671,b:7672,b:7673,b:7674"
                        + "|2,localhost:1,a:2,a:3,a:4,a:5",
                settings(1, "a:7670,b:7670,a:1").forNode().describe());
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1, 65408, false", "192.0.2.1, 65408, true", "192.0.2.1, 8192, false", "192.0.2.1, 0, false"})
    void shouldNoticeALogWithLoopbackFramesOnANetwork(String host, int logMtu, boolean isMoved) {
        ClusterSettings settings = settings(0, "127.0.0.1:10,127.0.0.1:20," + host + ":30");

        assertEquals(isMoved, settings.forNode().isLogMovedOffLoopback(logMtu));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "0 | a:1,b:1          | 3, 5 or 7",
                "0 | a:1,b:1,c:1,d:1  | 3, 5 or 7",
                "3 | a:1,b:1,c:1      | allowed=0..2",
                "0 | a:1,a:5,c:1      | port=5",
                "0 | a:1,b,c:1        | member=b",
                "0 | a:1,b:x,c:1      | member=b:x",
                "0 | a:1,b:65532,c:1  | member=b:65532",
                "0 | a:1,,c:1         | HOST:PORT",
            })
    void shouldDescribeInvalidSettings(int node, String members, String named) {
        IllegalArgumentException e = assertThrows(IllegalArgumentException.class, () -> settings(node, members));
        assertTrue(e.getMessage().contains(named), e.getMessage());
        assertTrue(e.getMessage().contains("members=" + members), e.getMessage());
    }
}
