package io.epona.matrix;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Open Liberty, with a server named {@code shop}. */
final class OpenLiberty implements ServerProduct {
    /** Liberty needs an entry for each bean, and the page has only the sample's. */
    private static final String TEST_CONFIGURATION = """
            <server>
                <httpEndpoint id="defaultHttpEndpoint" host="127.0.0.1" httpPort="%d" httpsPort="-1" />
                <applicationMonitor pollingRate="200ms" />
                <jmsQueue id="requests" jndiName="requests"><properties.epona name="requests" /></jmsQueue>
                <jmsQueue id="late" jndiName="late"><properties.epona name="late" /></jmsQueue>
                <jmsTopic id="news" jndiName="news"><properties.epona name="news" /></jmsTopic>
                <jmsActivationSpec id="beans/RequestBean"><properties.epona /></jmsActivationSpec>
                <jmsActivationSpec id="beans/NewsBean"><properties.epona /></jmsActivationSpec>
                <jmsActivationSpec id="beans/LateBean"><properties.epona /></jmsActivationSpec>
            </server>
            """;

    @Override
    public List<String> headings() {
        return List.of("Open Liberty", "Database in Open Liberty");
    }

    @Override
    public Map<String, String> isolate(Path home, int httpPort, String jvmOptions) throws IOException {
        Path overrides = Files.createDirectories(home.resolve("usr/servers/shop/configDropins/overrides"));
        Files.writeString(overrides.resolve("test.xml"), TEST_CONFIGURATION.formatted(httpPort));
        return Map.of("JVM_ARGS", jvmOptions, "WLP_LOGGING_CONSOLE_LOGLEVEL", "INFO");
    }

    @Override
    public String startCommand() {
        return "bin/server run shop";
    }

    @Override
    public String deployments() {
        return "usr/servers/shop/dropins";
    }

    @Override
    public LogPatterns logPatterns() {
        return new LogPatterns("CWWKF0011I", "CWWKZ000[13]I.* %s ", "CWWKZ0009I.* %s ");
    }
}
