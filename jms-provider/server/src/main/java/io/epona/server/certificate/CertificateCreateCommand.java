package io.epona.server.certificate;

import io.epona.protocol.Protocol;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Creates a test CA, a broker certificate and client certificates. */
@Command(
        name = "create",
        description = {
            "Create a test CA, a broker certificate and client certificates, and print the settings that use them.",
            "Reuses an existing CA in the directory, and overwrites existing certificates."
        },
        exitCodeList = {"0:certificates created", "1:failed", "2:usage error"})
final class CertificateCreateCommand implements Callable<Integer> {
    private static final String BROKER = "broker";
    private static final Pattern HOST = Pattern.compile("[A-Za-z0-9_.:*-]{1,253}");
    private static final Pattern CLIENT = Pattern.compile("[A-Za-z0-9_@][A-Za-z0-9_.@-]{0,63}");

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--directory",
            paramLabel = "DIR",
            defaultValue = "certificates",
            description = "Output directory (default: ${DEFAULT-VALUE}).")
    private Path directory;

    @Option(
            names = "--host",
            paramLabel = "NAME",
            description = "Host name or IP address of the broker, in addition to localhost; may be repeated.")
    private List<String> hosts = List.of();

    @Option(
            names = "--client",
            paramLabel = "NAME",
            defaultValue = "client",
            description = "User to issue a client certificate to; may be repeated (default: ${DEFAULT-VALUE}).")
    private List<String> clients;

    @Option(
            names = "--days",
            paramLabel = "N",
            defaultValue = "365",
            description = "Validity period in days (default: ${DEFAULT-VALUE}).")
    private int days;

    @Override
    public Integer call() throws CommandFailedException, IOException, InterruptedException, GeneralSecurityException {
        check("host", hosts, HOST);
        check("client", clients, CLIENT);
        if (days < 1 || clients.contains(BROKER) || clients.contains(LocalCertificateAuthority.NAME)) {
            String reason = days < 1 ? "days must be 1 or more: days=" + days : "name is reserved: client=" + clients;
            throw new CommandFailedException(CliExitCode.USAGE, reason, null);
        }
        Set<String> names = new LinkedHashSet<>(hosts);
        names.addAll(LocalCertificateAuthority.LOOPBACK_NAMES);
        LocalCertificateAuthority authority = LocalCertificateAuthority.in(directory);
        Path broker = authority.issueToHost(BROKER, names, days);
        String host =
                names.stream().filter(name -> !name.contains("*")).findFirst().orElseThrow();
        String uri = "epona+tls://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + Protocol.DEFAULT_PORT
                + "?tlsTrust=" + text(authority.certificate());
        PrintWriter out = spec.commandLine().getOut();
        out.println("# in the broker's configuration");
        out.println("tls.certificate=" + text(broker));
        out.println("# for clients");
        out.println(uri);
        for (String client : clients) {
            out.println("# for " + client + ", if the broker has tls.clientCertificates and tls.trust="
                    + text(authority.certificate()));
            out.println(uri + "&tlsCertificate=" + text(authority.issueToUser(client, days)));
        }
        out.flush();
        return CliExitCode.OK;
    }

    private static void check(String option, List<String> names, Pattern form) throws CommandFailedException {
        for (String name : names) {
            if (!form.matcher(name).matches()) {
                throw new CommandFailedException(CliExitCode.USAGE, "name not allowed: " + option + "=" + name, null);
            }
        }
    }

    /** Uses forward slashes, which configuration files and URIs accept on every platform. */
    private static String text(Path file) {
        return file.toString().replace('\\', '/');
    }
}
