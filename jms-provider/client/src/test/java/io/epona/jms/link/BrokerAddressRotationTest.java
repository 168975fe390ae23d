package io.epona.jms.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.protocol.EponaUri.Host;
import io.epona.protocol.transport.HostAddressCache;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BrokerAddressRotationTest {
    private final BrokerAddressRotation addresses = new BrokerAddressRotation(List.of(new Host("nodes", 1)));

    private static List<InetSocketAddress> addresses(String... literals) {
        return Arrays.stream(literals)
                .map(literal -> new InetSocketAddress(literal, 1))
                .toList();
    }

    private void startRound(String... resolved) {
        addresses.startRound(Optional.empty());
        addresses.nextHost();
        addresses.onResolved(addresses(resolved));
    }

    private List<InetSocketAddress> rest() {
        List<InetSocketAddress> tried = new ArrayList<>();
        while (!addresses.isRoundOver()) {
            tried.add(addresses.nextAddress());
        }
        return tried;
    }

    @Test
    void shouldReportANameThatHasNeverResolved() {
        HostAddressCache names = new HostAddressCache(host -> {
            throw new UnknownHostException(host);
        });
        addresses.startRound(Optional.empty());
        addresses.nextHost();

        addresses.onResolved(BrokerAddressRotation.resolve(addresses.host(), names));
        addresses.nextAddress();

        assertTrue(addresses.isNameUnknown());
    }

    @Test
    void shouldTryTheLostAddressLastWhateverOrderTheNameHasNow() {
        startRound("127.0.0.1", "127.0.0.2", "127.0.0.3");
        addresses.nextAddress();
        assertEquals("nodes/127.0.0.1:1", addresses.describe());

        startRound("127.0.0.3", "127.0.0.1", "127.0.0.2");

        assertEquals(addresses("127.0.0.2", "127.0.0.3", "127.0.0.1"), rest());
        assertTrue(addresses.areSeveral());
    }

    @Test
    void shouldTreatADualStackNameAsOneNode() {
        startRound("127.0.0.1", "::1");
        addresses.nextAddress();

        startRound("127.0.0.1", "::1");

        assertEquals(addresses("127.0.0.1", "::1"), rest());
        assertFalse(addresses.areSeveral());
    }
}
