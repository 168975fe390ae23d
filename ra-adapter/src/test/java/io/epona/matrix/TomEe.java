package io.epona.matrix;

import io.epona.demo.DirectoryTreeOperations;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** TomEE Plume. */
final class TomEe implements ServerProduct {
    @Override
    public List<String> headings() {
        return List.of("TomEE", "Database in TomEE");
    }

    @Override
    public Map<String, String> isolate(Path home, int httpPort, String jvmOptions) throws IOException {
        // Its manual and its consoles would take most of each start.
        DirectoryTreeOperations.delete(home.resolve(deployments()));
        ServerProduct.edit(
                home.resolve("conf/server.xml"),
                text -> text.replace("port=\"8005\"", "port=\"-1\"")
                        .replace("port=\"8080\"", "address=\"127.0.0.1\" port=\"" + httpPort + "\"")
                        .replace("<Engine ", "<Engine backgroundProcessorDelay=\"1\" "));
        // Its own broker gets no port, should anything start it.
        ServerProduct.edit(home.resolve("conf/system.properties"), text -> text + """

                Default\\ JMS\\ Resource\\ Adapter.BrokerXmlConfig =
                Default\\ JMS\\ Resource\\ Adapter.ServerUrl = vm://unused?create=false
                """);
        return Map.of("CATALINA_OPTS", jvmOptions);
    }

    @Override
    public String startCommand() {
        return "sh bin/catalina.sh run";
    }

    @Override
    public String deployments() {
        return "webapps";
    }

    @Override
    public LogPatterns logPatterns() {
        return new LogPatterns(
                "Server startup in",
                "Deployment of web application archive .*%s.* has finished",
                "Undeploying app.*%s");
    }
}
