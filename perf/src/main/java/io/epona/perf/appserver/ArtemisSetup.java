package io.epona.perf.appserver;

import io.epona.perf.provider.PresetRegistry;
import io.epona.perf.provider.ProviderException;
import io.epona.perf.provider.ProviderPreset;
import java.util.Map;

/** Connects the adapter that WildFly includes to a remote Artemis, with a pooled connection factory. */
final class ArtemisSetup implements AdapterSetup {
    /** With the topology, the client would bypass the proxy. */
    private static final String COMMANDS = """
            /extension=org.wildfly.extension.messaging-activemq:add
            /subsystem=messaging-activemq:add
            /socket-binding-group=standard-sockets/remote-destination-outbound-socket-binding=artemis:add(\
            host=127.0.0.1, port="${artemis.port:%s}")
            /subsystem=messaging-activemq/remote-connector=artemis:add(socket-binding=artemis)
            /subsystem=messaging-activemq/pooled-connection-factory=activemq-ra:add(entries=["java:/JmsXA"], \
            connectors=[artemis], transaction=xa, enable-amq1-prefix=false, use-topology-for-load-balancing=false)
            /subsystem=ejb3:write-attribute(name=default-resource-adapter-name, value=activemq-ra.rar)
            /subsystem=ee/service=default-bindings:write-attribute(name=jms-connection-factory, value="java:/JmsXA")
            """;

    @Override
    public ProviderPreset broker() throws ProviderException {
        return PresetRegistry.named("artemis-best");
    }

    @Override
    public String install(WildFly server, int brokerPort) {
        return COMMANDS.formatted(brokerPort);
    }

    @Override
    public String bind(String queue) {
        return "/subsystem=messaging-activemq/external-jms-queue=" + queue + ":add(entries=[\"java:/jms/" + queue
                + "\"], enable-amq1-prefix=false)\n";
    }

    @Override
    public Map.Entry<String, String> redirect(int port) {
        return Map.entry("artemis.port", Integer.toString(port));
    }
}
