package io.epona.cluster.net;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.protocol.transport.HostAddressCache;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MemberDnsCacheTest {
    private static final int PORT = 7671;
    private static final String ENDPOINT = "mq1:" + PORT;
    private static final InetSocketAddress FIRST = new InetSocketAddress("192.0.2.1", PORT);
    private static final InetSocketAddress SECOND = new InetSocketAddress("192.0.2.2", PORT);
    private static final InetSocketAddress FORMER = new InetSocketAddress("192.0.2.9", PORT);

    private final MemberDnsCache cache =
            new MemberDnsCache(new HostAddressCache(_ -> new InetAddress[] {FIRST.getAddress(), SECOND.getAddress()}));

    @BeforeEach
    void lookUp() throws UnknownHostException {
        cache.refresh("mq1");
    }

    @Test
    void shouldReplaceAnAddressThatTheNameHasLost() {
        assertEquals(Optional.of(FIRST), cache.changedAddress(ENDPOINT, FORMER));
    }

    @Test
    void shouldKeepAnyOfANamesAddresses() {
        assertEquals(Optional.empty(), cache.changedAddress(ENDPOINT, FIRST));
        assertEquals(Optional.empty(), cache.changedAddress(ENDPOINT, SECOND));
    }

    @Test
    void shouldChangeNothingWithoutAKnownNameOrAnAddress() {
        assertEquals(Optional.empty(), cache.changedAddress("mq2:" + PORT, FORMER));
        assertEquals(Optional.empty(), cache.changedAddress("", FORMER));
        assertEquals(Optional.empty(), cache.changedAddress(ENDPOINT, null));
    }

    @Test
    void shouldLeadNowhereFromWhenANameIsForgottenUntilItResolvesAgain() throws UnknownHostException {
        InetSocketAddress nowhere = InetSocketAddress.createUnresolved("mq1", PORT);

        cache.forget("mq1");

        assertEquals(Optional.of(nowhere), cache.changedAddress(ENDPOINT, FIRST));
        assertEquals(Optional.empty(), cache.changedAddress(ENDPOINT, nowhere));
        cache.refresh("mq1");
        assertEquals(Optional.of(FIRST), cache.changedAddress(ENDPOINT, nowhere));
    }
}
