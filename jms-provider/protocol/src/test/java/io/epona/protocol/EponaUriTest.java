package io.epona.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.protocol.EponaUri.Host;
import io.epona.protocol.tls.ClientTls;
import io.epona.protocol.tls.TlsFiles;
import io.epona.testing.GeneratedManual;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EponaUriTest {
    @Test
    void shouldResumeForeverByDefaultExceptInATool() {
        assertEquals(1, EponaUri.parse("epona://a").option(UriOption.RESUME_FOREVER));
        assertEquals("epona://a?resumeForever=0", UriOption.forTool("epona://a"));
        assertEquals("epona://a?resumeForever=1", UriOption.forTool("epona://a?resumeForever=1"));
    }

    @Test
    void shouldReadHostsPortsAndOptions() {
        EponaUri uri = EponaUri.parse("epona://a:1,b,[::1]:65535,[fe80::2]?resumeTimeoutMs=0&clientId=me%20too");

        assertEquals(
                List.of(
                        new Host("a", 1),
                        new Host("b", Protocol.DEFAULT_PORT),
                        new Host("::1", 65_535),
                        new Host("fe80::2", Protocol.DEFAULT_PORT)),
                uri.hosts());
        assertNull(uri.vmName());
        assertEquals("me too", uri.clientId());
        assertEquals(0, uri.option(UriOption.RESUME_TIMEOUT_MS));
        assertEquals(10_000, uri.option(UriOption.HEARTBEAT_MS));
    }

    @ParameterizedTest
    @CsvSource({
        "ASYNC_ACKNOWLEDGE, true, 1",
        "ASYNC_ACKNOWLEDGE, TRUE, 1",
        "ASYNC_ACKNOWLEDGE, 1, 1",
        "RESUME_FOREVER, false, 0",
        "RESUME_FOREVER, 0, 0",
        "RESUME_TIMEOUT_MS, 2m, 120000",
        "CONNECT_TIMEOUT_MS, 1.5s, 1500",
        "HEARTBEAT_MS, 250ms, 250",
        "PREFETCH_BYTES, 4MB, 4194304",
        "CONSUMER_PRIORITY, -5, -5",
    })
    void shouldReadValuesAsSettingsDo(UriOption option, String text, int value) {
        assertEquals(
                value, EponaUri.parse("epona://a?" + option.key() + "=" + text).option(option));
    }

    @Test
    void shouldReadTheNameOfABrokerInThisJvm() {
        EponaUri uri = EponaUri.parse("vm://orders?prefetchMessages=1");

        assertEquals("orders", uri.vmName());
        assertEquals(List.of(), uri.hosts());
        assertEquals(1, uri.option(UriOption.PREFETCH_MESSAGES));
    }

    @Test
    void shouldLetThePrefetchGrowUnlessOnlyItsSizeIsSet() {
        assertEquals(10_000, maxPrefetch(""));
        assertEquals(1_000, maxPrefetch("?prefetchMessages=1000"));
        assertEquals(20_000, maxPrefetch("?prefetchMessages=20000"));
        assertEquals(1_000, maxPrefetch("?maxPrefetchMessages=1000"));
        assertEquals(51, maxPrefetch("?maxPrefetchMessages=51&prefetchMessages=50"));
        assertEquals(
                "maximum prefetch is below the initial one: maxPrefetchMessages=999 prefetchMessages=1000",
                assertThrows(IllegalArgumentException.class, () -> maxPrefetch("?maxPrefetchMessages=999"))
                        .getMessage());
    }

    private static int maxPrefetch(String query) {
        return EponaUri.parse("epona://broker" + query).option(UriOption.MAX_PREFETCH_MESSAGES);
    }

    @Test
    void shouldReadTlsOptions() {
        EponaUri uri =
                EponaUri.parse("epona+tls://a:1,b?tlsTrust=/my%20ca.pem&tlsCertificate=me.p12&tlsPasswordFile=p");

        assertEquals(List.of(new Host("a", 1), new Host("b", Protocol.DEFAULT_PORT)), uri.hosts());
        TlsFiles files = new TlsFiles(Path.of("me.p12"), null, Path.of("p"), Path.of("/my ca.pem"));
        assertEquals(new ClientTls(files, null), uri.tls());
        assertNull(EponaUri.parse("epona://a").tls());
    }

    @ParameterizedTest
    @CsvSource({
        "tcp://a:1, must start with epona://",
        "tcp://a:61616?jms.prefetchPolicy.all=1, found=tcp://",
        "'failover:(tcp://a:61616,tcp://b:61616)?randomize=false', found=failover:",
        "localhost:7667, as in epona://localhost:7667: found=no scheme",
        "vm://?clientId=a, must start with epona://",
        "epona+tls://, host=",
        "epona+tls://a:x, port=x",
        "epona+tls://a?tlsTrusts=x, nearest=tlsTrust",
        "epona+tls://a?tlsKey=x, missing=tlsCertificate",
        "epona://a?tlsTrust=x, begins with epona+tls://",
        "vm://a?tlsTrust=x, begins with epona+tls://",
        "vm://a?shardRouting=1&tlsCertificate=x, begins with epona+tls://",
        "epona://a?shardRouting=1&tlsTrust=x, begins with epona+tls://",
        "vm://, must start with epona://",
        "epona://, host=",
        "'epona://a,,b', host=",
        "epona://a:0, port=0",
        "epona://a:65536, port=65536",
        "epona://a:x, port=x",
        "epona://::1, host=::1",
        "epona://a/b, host=a/b",
        "epona://a?heartbeatMs, option=heartbeatMs",
        "epona://a?hartbeatMs=1000, nearest=heartbeatMs",
        "epona://a?clientid=me, nearest=clientId",
        "epona://a?objectClass=x, nearest=objectClasses",
        "epona://a?heartbeatMs=99, allowed=100..600000",
        "epona://a?heartbeatMs=600001, allowed=100..600000",
        "epona://a?heartbeatMs=soon, value=soon",
        "epona://a?heartbeatMs=1M, 'units=ms,s,m,h,d'",
        "epona://a?heartbeatMs=601s, value=601s allowed=100..600000",
        "epona://a?sendTimeoutMs=25d, value=25d",
        "epona://a?prefetchBytes=1s, 'units=B,KB'",
        "epona://a?prefetchMessages=true, value=true",
        "epona://a?prefetchMessages=1k, value=1k",
        "epona://a?shardRouting=yes, 'allowed=true, false'",
        "epona://a?shardRouting=2, 'allowed=true, false'",
        "epona://a?jms.prefetchPolicy.queuePrefetch=1, prefetchMessages",
    })
    void shouldDescribeTheError(String uri, String named) {
        IllegalArgumentException e = assertThrows(IllegalArgumentException.class, () -> EponaUri.parse(uri));

        assertTrue(e.getMessage().contains(named), e.getMessage());
    }

    @ParameterizedTest
    @CsvSource({
        "amqp://alice:secret@a:5672, found=amqp://",
        "tcp://a:61616;password=secret, found=tcp://",
        "alice:secret, found=no scheme",
        "epona://alice:secret@a, do not belong in a URI",
        "epona://alice:secret?secret@a, do not belong in a URI",
        "epona://a?user=alice&password=%secret, do not belong in a URI",
        "epona://a:1;password=secret, do not belong in a URI",
        "epona+tls://a?keyStorePassword=secret, use tlsPasswordFile",
        "epona://a&password=secret, do not belong in a URI",
        "epona://a?heartbeatMs=100;trustStorePassword=secret, do not belong in a URI",
        "epona://a?password:secret, option=password",
    })
    void shouldNotQuoteAPassword(String uri, String named) {
        IllegalArgumentException e = assertThrows(IllegalArgumentException.class, () -> EponaUri.parse(uri));

        assertTrue(e.getMessage().contains(named), e.getMessage());
        assertFalse(e.getMessage().contains("secret"), e.getMessage());
    }

    @Test
    void shouldAllowAnAtSignInAValue() {
        assertEquals("me@host", EponaUri.parse("epona://a?clientId=me@host").clientId());
    }

    @Test
    void shouldCompressOnlyOnRequest() {
        assertEquals(
                List.of(false, false, true),
                Stream.of("epona://a", "epona://a?compression=none", "epona://a?compression=lz4")
                        .map(uri -> EponaUri.parse(uri).isCompressing())
                        .toList());
        assertEquals(
                "option value not allowed: option=compression value=zstd allowed=none,lz4",
                assertThrows(IllegalArgumentException.class, () -> EponaUri.parse("epona://a?compression=zstd"))
                        .getMessage());
    }

    @Test
    void shouldLimitTheNamesOfConnections() {
        String longest = "epona://a?connectionName=" + "x".repeat(Protocol.MAX_NAME_LENGTH);

        assertEquals(
                Protocol.MAX_NAME_LENGTH,
                EponaUri.parse(longest).text(UriText.CONNECTION_NAME).length());
        assertThrows(IllegalArgumentException.class, () -> EponaUri.parse(longest + "x"));
    }

    @Test
    void shouldHaveEveryOptionInTheManual() throws IOException {
        Path manual = Path.of("../../docs/reference/connection-uri.md");
        List<String> rows = new ArrayList<>();
        for (UriText option : UriText.values()) {
            rows.add(String.format("| `%s` | none | text | %s |", option.key(), option.meaning()));
        }
        for (UriOption option : UriOption.values()) {
            rows.add(String.format(
                    "| `%s` | %s | %s | %s |", option.key(), option.defaultText(), option.range(), option.meaning()));
        }
        Collections.sort(rows);
        GeneratedManual.updateRows(
                manual, line -> line.matches("\\| `\\w+` \\| (none|true|false|-?\\d+) \\|.*\\|.*\\|"), rows);

        rows.removeAll(Files.readAllLines(manual));

        assertEquals(List.of(), rows, GeneratedManual.HINT);
    }

    @Test
    void shouldAddOrReplaceAnOption() {
        UriOption option = UriOption.REPORT_WARNINGS;
        assertEquals("vm://a?reportWarnings=1", option.setIn("vm://a", 1));
        assertEquals("vm://a?clientId=c&reportWarnings=1", option.setIn("vm://a?clientId=c", 1));
        assertEquals("vm://a?reportWarnings=1&clientId=c", option.setIn("vm://a?reportWarnings=0&clientId=c", 1));
    }
}
