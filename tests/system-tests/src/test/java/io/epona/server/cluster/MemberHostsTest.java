package io.epona.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.protocol.EponaUri;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemberHostsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            10.0.0.1:1,10.0.0.2:1,10.0.0.3:1    | 10.0.0.3,10.0.0.1                               | true
            10.0.0.1:1,10.0.0.2:1,10.0.0.3:1    | 10.0.0.1,10.1.0.1                               | false
            [fd00::1]:1,[fd00::2]:1,[fd00::3]:1 | [fd00::1],[fd00:0::2]                           | true
            127.0.0.1:1,127.0.0.2:1,127.0.0.3:1 | localhost:5,localhost:6,localhost:7             | true
            127.0.0.1:1,127.0.0.1:2,127.0.0.1:3 | 127.0.0.1:5,127.0.0.1:6,127.0.0.1:7,127.0.0.1:8 | false
            """)
    void shouldFindAMemberOfItsOwnForEachAddress(String members, String hosts, boolean isCovered) {
        EponaUri uri = EponaUri.parse("epona://" + hosts);

        assertEquals(isCovered, MemberHosts.cover(List.of(members.split(",")), uri.hosts()));
    }
}
