package io.epona.server.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SetupPlanTest {
    @Test
    void shouldGiveEachHostTheSamePortsAndACertificateOfItsOwn() {
        SetupPlan plan = SetupPlan.of(List.of("a.example", "192.0.2.1", "2001:db8::1"), List.of("lb.example"), 7667);
        SetupPlan.Node first = plan.nodes().getFirst();

        assertEquals("a.example:7670,192.0.2.1:7670,[2001:db8::1]:7670", plan.members());
        assertEquals("0.0.0.0", plan.listenAddress(first));
        assertEquals(Set.of("a.example", "lb.example", "localhost", "127.0.0.1", "::1"), plan.certificateNames(first));
    }

    @Test
    void shouldKeepTheNodesOfOneMachineOnLoopback() {
        SetupPlan plan = SetupPlan.of(List.of("3"), List.of(), 7667);

        assertEquals("127.0.0.1:7670,127.0.0.1:7680,127.0.0.1:7690", plan.members());
        assertEquals("127.0.0.1", plan.listenAddress(plan.nodes().get(2)));
    }

    @Test
    void shouldOpenTheConsoleOnlyOnAllAddresses() {
        SetupPlan named = SetupPlan.of(List.of(), List.of("mq.example"), 7667);
        SetupPlan open = SetupPlan.of(List.of(), List.of(), 7667).onAllAddresses();
        SetupPlan.Node node = open.nodes().getFirst();

        assertEquals("127.0.0.1", named.httpListenAddress(node));
        assertEquals("0.0.0.0", open.httpListenAddress(node));
        assertEquals("0.0.0.0", open.listenAddress(node));
        assertEquals("epona+tls://127.0.0.1:7667?tlsTrust=a", open.uri(Path.of("a")));
    }

    @Test
    void shouldOpenABrokerWhoseHostIsNamed() {
        SetupPlan plan = SetupPlan.of(List.of(), List.of("mq.example"), 7667);

        assertEquals("0.0.0.0", plan.listenAddress(plan.nodes().getFirst()));
        assertEquals("epona+tls://mq.example:7667?tlsTrust=a/b%20%26%2B", plan.uri(Path.of("a", "b &+")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "1", "4", "9", "a,b", "a,,b", "1,2,3", "a:7670,b,c", "localhost,b,c", "0.0.0.0,b,c"})
    void shouldRejectNodesThatCannotFormACluster(String nodes) {
        assertThrows(IllegalArgumentException.class, () -> SetupPlan.of(List.of(nodes.split(",")), List.of(), 7667));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 65_520, Integer.MAX_VALUE})
    void shouldRejectAPortWithoutRoomForAllNodes(int port) {
        assertThrows(IllegalArgumentException.class, () -> SetupPlan.of(List.of("3"), List.of(), port));
    }

    @Test
    void shouldTreatAllLoopbackAddressesAsOneMachine() {
        SetupPlan plan = SetupPlan.of(List.of("localhost", "127.0.0.1", "127.0.0.2"), List.of(), 7667);

        assertEquals("localhost:7670,127.0.0.1:7680,127.0.0.2:7690", plan.members());
    }
}
