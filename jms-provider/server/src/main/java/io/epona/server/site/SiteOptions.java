package io.epona.server.site;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.settings.SiteEndpoint;
import io.epona.broker.site.link.RoleChange;
import io.epona.broker.site.link.ShardedSiteAdmin;
import io.epona.broker.site.link.SiteAdmin;
import io.epona.protocol.EponaUri;
import io.epona.protocol.UriOption;
import io.epona.server.shell.BrokerLoginOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandErrorReporter;
import io.epona.server.shell.CommandFailedException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/**
 * The options of the commands that connect to a site port. TLS options and the login mechanism come from the broker
 * URL.
 */
final class SiteOptions {
    @Option(
            names = "--site",
            paramLabel = "HOST:PORT[,...]",
            description = {
                "The site ports of one site's nodes (default: the host of --url, port " + SiteEndpoint.DEFAULT_PORT
                        + ").",
                "Repeat it for each shard. The TLS options of --url apply."
            })
    private List<String> sites = new ArrayList<>();

    @Option(
            names = "--timeout",
            paramLabel = "MS",
            description =
                    "How long to wait for the site, and for the outcome, in milliseconds (default: ${DEFAULT-VALUE}).")
    private int timeoutMs = 30_000;

    /** A request to a site. */
    @FunctionalInterface
    interface Request<T> {
        T send() throws IOException, RequestRejectedException;
    }

    /** Returns the options of a command line with only this {@code --site}. */
    static SiteOptions of(String site) {
        SiteOptions options = new SiteOptions();
        options.sites.add(site);
        return options;
    }

    /** Returns a client for each {@code --site}. */
    List<SiteAdmin> all(BrokerLoginOptions login) throws CommandFailedException, IOException {
        if (timeoutMs <= 0) {
            throw new CommandFailedException(CliExitCode.USAGE, "timeout must be positive: timeout=" + timeoutMs, null);
        }
        String password = login.password();
        try {
            EponaUri uri = EponaUri.parse(UriOption.forTool(login.url()));
            return addresses(uri)
                    .map(addresses ->
                            new SiteEndpoint(addresses, uri.tls(), uri.loginMechanism(), login.user(), () -> password))
                    .map(site -> new SiteAdmin(site, Duration.ofMillis(timeoutMs)))
                    .toList();
        } catch (IllegalArgumentException e) {
            throw new CommandFailedException(CliExitCode.USAGE, CommandErrorReporter.cause(e), e);
        }
    }

    private Stream<List<EponaUri.Host>> addresses(EponaUri uri) {
        if (!sites.isEmpty()) {
            return sites.stream().map(site -> SiteEndpoint.of(site).addresses());
        } else if (uri.hosts().size() != 1) {
            // The URL of an application lists both sites.
            throw new IllegalArgumentException("the URL does not name one host, so --site is required");
        }
        return Stream.of(List.of(new EponaUri.Host(uri.hosts().getFirst().name(), SiteEndpoint.DEFAULT_PORT)));
    }

    SiteAdmin one(BrokerLoginOptions login) throws CommandFailedException, IOException {
        if (sites.size() > 1) {
            throw new CommandFailedException(CliExitCode.USAGE, "this command takes one --site", null);
        }
        return all(login).getFirst();
    }

    /** Whether these are shards, which change their roles together. */
    static boolean areShards(List<SiteAdmin> named) throws CommandFailedException {
        return named.size() > 1 || send(named.getFirst()::status).shard().exists();
    }

    ShardedSiteAdmin together(List<SiteAdmin> shards) {
        return new ShardedSiteAdmin(shards.stream().map(SiteAdmin::endpoint).toList(), Duration.ofMillis(timeoutMs));
    }

    static <T> T send(Request<T> request) throws CommandFailedException {
        try {
            return request.send();
        } catch (RequestRejectedException e) {
            throw new CommandFailedException(CliExitCode.FAILED, e.getMessage(), e);
        } catch (IOException e) {
            throw new CommandFailedException(
                    CliExitCode.INCOMPLETE, "outcome is unknown, see epona site status: cause=" + e.getMessage(), e);
        }
    }

    void requireComplete(RoleChange change) throws CommandFailedException {
        if (!change.isComplete()) {
            throw new CommandFailedException(
                    CliExitCode.INCOMPLETE,
                    "site does not serve yet, see epona site status: waitedMs=" + timeoutMs,
                    null);
        }
    }
}
