package io.epona.server.certificate;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Runs the JDK's {@code keytool}. Every Java runtime includes it, but there is no public API for creating certificates.
 */
final class KeytoolRunner {
    /** File permissions protect the key stores, but keytool requires a password anyway. */
    static final String PASSWORD = "changeit";

    private static final long TIMEOUT_S = 60;

    private KeytoolRunner() {}

    /** Generates a key pair and certificate in a key store, which is created if missing. Blocks for about a second. */
    static void generateKeyPair(Path store, String alias, String subject, int days, String... more)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString()));
        command.addAll(List.of("-J-XX:TieredStopAtLevel=1", "-genkeypair", "-keyalg", "EC"));
        command.addAll(List.of("-storetype", "PKCS12", "-storepass", PASSWORD, "-keystore", store.toString()));
        command.addAll(List.of("-alias", alias, "-dname", subject, "-validity", Integer.toString(days)));
        command.addAll(List.of(more));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), Charset.defaultCharset());
        if (!process.waitFor(TIMEOUT_S, TimeUnit.SECONDS) || process.exitValue() != 0) {
            process.destroyForcibly();
            throw new IOException("keytool failed: " + output.strip());
        }
    }
}
