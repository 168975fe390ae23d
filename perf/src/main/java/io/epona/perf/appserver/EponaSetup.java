package io.epona.perf.appserver;

import io.epona.perf.machine.MachineDescription;
import io.epona.perf.provider.PresetRegistry;
import io.epona.perf.provider.ProviderException;
import io.epona.perf.provider.ProviderPreset;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/** Installs Epona's adapter with the installer of a built checkout, as the manual describes. */
final class EponaSetup implements AdapterSetup {
    private static final String EXTENSION = "integrations/wildfly-extension";

    private final Path otherCheckout;
    private final List<String> uriOptions;
    private final Path installer;
    private final Path extension;
    private final Path adapter;

    /** @param otherCheckout null for the checkout that contains the harness */
    EponaSetup(Path otherCheckout, List<String> uriOptions) throws ProviderException, IOException {
        this.otherCheckout = otherCheckout;
        this.uriOptions = uriOptions;
        Path checkout = otherCheckout == null ? ownCheckout() : otherCheckout.toAbsolutePath();
        installer = checkout.resolve(EXTENSION + "/src/main/installer");
        extension = built(checkout.resolve(EXTENSION + "/target"), "epona-wildfly-*{[0-9],SNAPSHOT}.jar");
        adapter = built(checkout.resolve("ra-adapter/target"), "epona-ra-*.rar");
    }

    private static Path ownCheckout() throws ProviderException {
        for (Path up = MachineDescription.codeLocation(); up != null; up = up.getParent()) {
            if (Files.isDirectory(up.resolve(EXTENSION))) {
                return up;
            }
        }
        throw new ProviderException("the harness is not in a checkout of Epona; name one with --epona");
    }

    private static Path built(Path directory, String glob) throws ProviderException, IOException {
        if (Files.isDirectory(directory)) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, glob)) {
                Iterator<Path> found = files.iterator();
                if (found.hasNext()) {
                    return found.next();
                }
            }
        }
        throw new ProviderException("the adapter is not built; run mvn package -DskipTests: directory=" + directory);
    }

    @Override
    public ProviderPreset broker() throws ProviderException {
        ProviderPreset preset = PresetRegistry.named("epona");
        return otherCheckout == null ? preset : preset.withCheckout(otherCheckout);
    }

    @Override
    public String install(WildFly server, int brokerPort) throws IOException, InterruptedException {
        Path home = server.home();
        WildFly.copyFiles(installer, home.resolve("installer"));
        Files.copy(extension, home.resolve("installer/epona-wildfly.jar"));
        server.run("installer/install.sh", "--url", uri(brokerPort), "--adapter", adapter.toString(), home.toString());
        return "";
    }

    @Override
    public String bind(String queue) {
        String object = "/subsystem=resource-adapters/resource-adapter=epona/admin-objects=" + queue;
        return object + ":add(class-name=io.epona.ra.AdministeredQueue, jndi-name=\"java:/jms/" + queue + "\")\n"
                + object + "/config-properties=name:add(value=" + queue + ")\n";
    }

    @Override
    public Map.Entry<String, String> redirect(int port) {
        return Map.entry("epona.url", uri(port));
    }

    private String uri(int port) {
        return "epona://127.0.0.1:" + port + (uriOptions.isEmpty() ? "" : "?" + String.join("&", uriOptions));
    }
}
