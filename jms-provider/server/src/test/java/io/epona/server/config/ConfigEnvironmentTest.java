package io.epona.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.settings.DestinationProperties;
import io.epona.broker.settings.DestinationSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigEnvironmentTest {
    @TempDir
    Path directory;

    private static ServerConfiguration read(String... variables) throws ConfigException {
        Map<String, String> environment = new HashMap<>();
        for (String variable : variables) {
            String[] parts = variable.split("=", 2);
            environment.put(parts[0], parts[1]);
        }
        return ServerConfiguration.read(null, environment);
    }

    private static String error(String... variables) {
        return assertThrows(ConfigException.class, () -> read(variables)).getMessage();
    }

    private Path file(String... lines) throws IOException {
        return Files.write(Files.createTempFile(directory, "settings", ""), List.of(lines));
    }

    @ParameterizedTest
    @EnumSource
    void shouldHaveAVariableForEverySetting(ConfigKey key) throws Exception {
        String value = Stream.of(key.defaultText(), directory.toString(), "1", "true")
                .filter(key.rule().accepts())
                .findFirst()
                .orElseThrow();

        ServerConfiguration configuration = read(ConfigEnvironment.variable(key) + "=" + value);

        assertEquals(value, configuration.text(key));
        assertEquals(
                List.of(key),
                Stream.of(ConfigKey.values())
                        .filter(each -> !configuration.isDefault(each))
                        .toList());
    }

    @Test
    void shouldRankTheEnvironmentBetweenCommandLineAndFile() throws Exception {
        Path file = file("host=file", "port=1", "cluster.heartbeatTimeoutMs=500");

        ServerConfiguration configuration = read(
                        "EPONA_CONFIG=" + file, "EPONA_HOST=", "EPONA_PORT=2", "EPONA_CLUSTER_HEARTBEAT_TIMEOUT_MS=2s")
                .override(ConfigKey.PORT, 3);

        assertEquals("file", configuration.text(ConfigKey.HOST));
        assertEquals(3, configuration.integer(ConfigKey.PORT));
        List<String> lines = configuration.lines();
        assertEquals(
                "# variable=EPONA_CLUSTER_HEARTBEAT_TIMEOUT_MS",
                lines.get(lines.indexOf("cluster.heartbeatTimeoutMs=2000") - 1));
    }

    @Test
    void shouldReadAValueFromAFile() throws Exception {
        assertEquals(2, read("EPONA_CLUSTER_NODE_FILE=" + file("2")).integer(ConfigKey.CLUSTER_NODE));
        assertTrue(error("EPONA_PORT_FILE=" + directory.resolve("missing"))
                .startsWith("file cannot be read: variable=EPONA_PORT_FILE"));
        assertTrue(error("EPONA_PORT=1", "EPONA_PORT_FILE=" + file("1")).startsWith("both variables are set"));
    }

    @Test
    void shouldNotTakeTheContentOfASecretForItsPath() throws Exception {
        String secret = file("secret").toString();

        ServerConfiguration configuration =
                read("EPONA_TLS_KEY_FILE=" + secret, "EPONA_TLS_PASSWORD_FILE=" + secret, "EPONA_USERS_FILE=" + secret);

        for (ConfigKey key : List.of(ConfigKey.TLS_KEY, ConfigKey.TLS_PASSWORD_FILE, ConfigKey.USERS)) {
            assertEquals(secret, configuration.text(key));
        }
    }

    @Test
    void shouldMergePerDestinationSettingsWithThoseOfTheFile() throws Exception {
        Path file = file(
                "destinations.orders.eu.maxMessages=1",
                "destinations.#.maxMessages=2",
                "destinations.#.maxDeliveries=3");

        DestinationSettings settings = read(
                        "EPONA_CONFIG=" + file,
                        "EPONA_DESTINATIONS=#.maxMessages=4; orders.#.maxBytes=1KB\n orders.#.deadLetterQueue=;")
                .destinations();

        assertEquals(1, settings.limits("orders.eu").maxMessages());
        assertEquals(1024, settings.limits("orders.us").maxBytes());
        assertEquals("", settings.policy("orders.us").deadLetterQueue());
        assertEquals(4, settings.limits("other").maxMessages());
        assertEquals(3, settings.policy("other").maxDeliveries());
        assertTrue(error("EPONA_DESTINATIONS=orders").contains("must be pattern.key=value"));
        assertTrue(error("EPONA_DESTINATIONS=a.maxByte=1").contains("nearest=destinations.a.maxBytes"));
    }

    @ParameterizedTest
    @CsvSource({
        "EPONA_PROT, EPONA_PORT",
        "EPONA_TLS_CERT, EPONA_TLS_CERTIFICATE",
        "EPONA_USERS_PATH, EPONA_USERS",
        "EPONA_RIGHTS_PATH, EPONA_RIGHTS",
        "EPONA_DATA_DIR, EPONA_DATA",
        "EPONA_UESRS, EPONA_USERS",
        "EPONA_HTTPPORT, EPONA_HTTP_PORT",
        "EPONA_DESTINATION, EPONA_DESTINATIONS",
        "EPONA_CLUSTER_HEARTBEAT_TIMEOUT, EPONA_CLUSTER_HEARTBEAT_TIMEOUT_MS"
    })
    void shouldRejectAMisspeltVariable(String name, String nearest) {
        assertEquals("unknown environment variable: variable=" + name + " nearest=" + nearest, error(name + "=1"));
    }

    @Test
    void shouldWarnAboutOtherVariablesWithoutTheirValues() throws Exception {
        assertEquals(
                List.of(
                        "unknown environment variable is ignored: variable=EPONA_ROOT",
                        "unknown environment variable is ignored: variable=EPONA_TLS_PASSWORD"
                                + " nearest=EPONA_TLS_PASSWORD_FILE"),
                read("EPONA_TLS_PASSWORD=secret", "EPONA_ROOT=/opt").warnings());
    }

    @Test
    void shouldIgnoreTheVariablesOfKubernetesAndOfTheCommands() throws Exception {
        ServerConfiguration configuration = read(
                "EPONA_PORT=tcp://10.0.0.1:7667",
                "EPONA_HTTP_PORT=tcp://10.0.0.2:7668",
                "EPONA_SERVICE_HOST=10.0.0.1",
                "EPONA_SERVICE_PORT=7667",
                "EPONA_SERVICE_PORT_JMS=7667",
                "EPONA_HTTP_SERVICE_HOST=10.0.0.2",
                "EPONA_PORT_7667_TCP=tcp://10.0.0.1:7667",
                "EPONA_PORT_7667_TCP_PORT=7667",
                "EPONA_CLUSTER_PORT_7670_UDP_ADDR=10.0.0.3",
                "EPONA_DATA_SERVICE_HOST=10.0.0.4",
                "EPONA_USERS_PORT=tcp://10.0.0.5:80",
                "EPONA_LOG_LEVEL=debug",
                "EPONA_JAVA_OPTS=-Xmx1g",
                "EPONA_USER=ops",
                "EPONA_PASSWORD=secret");

        assertEquals(ServerConfiguration.defaults().lines(), configuration.lines());
        assertEquals(List.of(), configuration.warnings());
    }

    @ParameterizedTest
    @CsvSource({
        "maxBytes, 512MB, 536870912",
        "maxBytes, 1.5 GiB, 1610612736",
        "maxBytes, 64k, 65536",
        "retentionBytes, 1Ti, 1099511627776",
        "maxAgeMs, 5s, 5000",
        "maxAgeMs, 0.1ms, 1",
        "redeliveryDelayMs, 2m, 120000",
        "maxRedeliveryDelayMs, 1h, 3600000",
        "retentionMs, 30d, 2592000000",
        "deadLetterQueue, 5s, 5s"
    })
    void shouldStoreValuesWithUnitsAsPlainNumbers(String key, String text, String stored) throws Exception {
        assertTrue(read("EPONA_DESTINATIONS=a." + key + "=" + text)
                .lines()
                .contains("destinations.a." + key + "=" + stored));
        assertEquals(
                Map.of(key, stored),
                DestinationProperties.NONE.with(Map.of(key, text)).values());
    }

    @ParameterizedTest
    @CsvSource({"maxBytes, 5s", "maxAgeMs, 1M", "maxAgeMs, 366d", "maxMessages, 1k", "maxBytes, 99999999999TB"})
    void shouldRejectAWrongUnitOrAValueOutOfRange(String key, String text) {
        assertTrue(error("EPONA_DESTINATIONS=a." + key + "=" + text).startsWith("value not allowed"));
        assertThrows(IllegalArgumentException.class, () -> DestinationProperties.NONE.with(Map.of(key, text)));
    }

    @Test
    void shouldNameTheUnitOfARange() {
        assertTrue(error("EPONA_RESUME_GRACE_MS=2h").contains(" allowed=0..3600000 unit=ms "));
    }

    @Test
    void shouldListThePerDestinationKeysIfNoneIsNear() {
        String error = error("EPONA_DESTINATIONS=orders.#.maxDelivery=5");

        assertTrue(error.matches("unknown key: .* allowed=\\S*maxDeliveries.*"), error);
    }

    @Test
    void shouldListTheUnitsInTheError() {
        assertEquals(
                "value not allowed: key=resumeGraceMs value=5sec allowed=0..3600000 units=ms,s,m,h,d"
                        + " variable=EPONA_RESUME_GRACE_MS",
                error("EPONA_RESUME_GRACE_MS=5sec"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"payroll.>", ">", "payroll*"})
    void shouldWarnAboutAPatternInAnotherSyntax(String pattern) throws Exception {
        List<String> warnings =
                read("EPONA_DESTINATIONS=" + pattern + ".maxMessages=1").warnings();

        assertFalse(warnings.isEmpty());
        assertTrue(
                warnings.getFirst().endsWith("pattern=" + pattern + " variable=EPONA_DESTINATIONS"),
                warnings::toString);
    }
}
