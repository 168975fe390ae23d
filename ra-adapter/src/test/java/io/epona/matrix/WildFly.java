package io.epona.matrix;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** WildFly, for Jakarta EE or Java EE 8. */
record WildFly(String heading) implements ServerProduct {
    @Override
    public List<String> headings() {
        return List.of(heading, "Database in WildFly");
    }

    @Override
    public Map<String, String> isolate(Path home, int httpPort, String jvmOptions) throws IOException {
        ServerProduct.edit(
                home.resolve("standalone/configuration/standalone.xml"),
                text -> text.replace("scan-interval=\"5000\"", "scan-interval=\"200\""));
        String options = jvmOptions + " -Djboss.http.port=" + httpPort
                + " -Djboss.https.port=0 -Djboss.management.http.port=0"
                + " -DRecoveryEnvironmentBean.periodicRecoveryPeriod=3"
                + " -DRecoveryEnvironmentBean.recoveryBackoffPeriod=1";
        return Map.of("JAVA_OPTS", InstalledServer.QUICK_JVM, "SERVER_JVM_OPTIONS", options);
    }

    @Override
    public String startCommand() {
        return "JAVA_OPTS=$SERVER_JVM_OPTIONS bin/standalone.sh";
    }

    @Override
    public String deployments() {
        return "standalone/deployments";
    }

    @Override
    public LogPatterns logPatterns() {
        return new LogPatterns("WFLYSRV002[56]", "WFLYSRV0010.*%s", "WFLYSRV0009.*%s");
    }
}
