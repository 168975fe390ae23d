package io.epona.matrix;

import io.epona.harness.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** GlassFish, or its derivative Payara. */
final class GlassFish implements ServerProduct {
    private static final Pattern PORT = Pattern.compile("port=\"(\\d{4})\"");

    /** The server would add this on its first start, but with a broker that listens on all interfaces. */
    private static final String OWN_BROKER = "<jms-service type=\"EMBEDDED\" default-jms-host=\"default_JMS_host\">"
            + "<jms-host name=\"default_JMS_host\" host=\"127.0.0.1\" port=\"7676\"/></jms-service>";

    private static final String OWN_FACTORY =
            "<connector-connection-pool name=\"jms/__defaultConnectionFactory-Connection-Pool\""
                    + " resource-adapter-name=\"jmsra\" connection-definition-name=\"jakarta.jms.ConnectionFactory\"/>"
                    + "<connector-resource jndi-name=\"jms/__defaultConnectionFactory\" object-type=\"system-all-req\""
                    + " pool-name=\"jms/__defaultConnectionFactory-Connection-Pool\"/>";
    private static final String OWN_REFERENCE = "<resource-ref ref=\"jms/__defaultConnectionFactory\"/>";
    private static final String FAST_POLLING = "<das-config autodeploy-polling-interval-in-seconds=\"1\"/>";

    @Override
    public List<String> headings() {
        return List.of("GlassFish and Payara", "Database in GlassFish and Payara");
    }

    @Override
    public Map<String, String> isolate(Path home, int httpPort, String jvmOptions) throws IOException {
        // Payara would report each start to its vendor.
        Files.deleteIfExists(home.resolve("glassfish/modules/phonehome-bootstrap.jar"));
        Map<String, Integer> ports = new HashMap<>(Map.of("8080", httpPort));
        ServerProduct.edit(home.resolve("glassfish/domains/domain1/config/domain.xml"), text -> {
            String domain = text.replaceFirst("</resources>", OWN_FACTORY + "$0")
                    .replaceFirst("<resource-ref", OWN_REFERENCE + "$0")
                    .replaceFirst("<transaction-service", OWN_BROKER + "$0")
                    .replaceFirst("</admin-service>", FAST_POLLING + "$0")
                    .replaceFirst("<hazelcast-config-specific-configuration", "$0 enabled=\"false\"")
                    .replace("-Xmx512m", jvmOptions.replace(" ", "</jvm-options><jvm-options>"))
                    .replace("<network-listener port", "<network-listener address=\"127.0.0.1\" port")
                    .replace("0.0.0.0", "127.0.0.1");
            return PORT.matcher(domain)
                    .replaceAll(port -> "port=\"" + ports.computeIfAbsent(port.group(1), usual -> Ports.next()) + "\"");
        });
        // Its tools would leave files in the user's home and in the temporary directory.
        String tools = InstalledServer.QUICK_JVM + " -Duser.home=\"" + home + "\" -Djava.io.tmpdir=\"" + home + "\"";
        return Map.of("AS_ADMIN_PORT", ports.get("4848").toString(), "JAVA_TOOL_OPTIONS", tools, "TERM", "dumb");
    }

    @Override
    public boolean isSetUpOnline() {
        return true;
    }

    @Override
    public String startCommand() {
        return "bin/asadmin start-domain --verbose";
    }

    @Override
    public String deployments() {
        return "glassfish/domains/domain1/autodeploy";
    }

    /** The manual describes this fault of the server, {@code JTS5043}. */
    @Override
    public Optional<String> recoveryThread() {
        return Optional.of("Recovery Helper Thread");
    }

    @Override
    public LogPatterns logPatterns() {
        return new LogPatterns("startup time", "Successfully autodeployed.*%s", "Successfully autoundeployed.*%s");
    }
}
