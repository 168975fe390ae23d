package io.epona.server.site;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.site.SitePhase;
import io.epona.broker.site.SiteStatus;
import io.epona.broker.site.link.SiteAdmin;
import io.epona.broker.storage.site.SiteEpoch;
import io.epona.broker.storage.site.SiteRole;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Prints the role and lag of sites. */
@Command(
        name = "status",
        description = "Show a site's role, epoch and lag. Repeat --site for several.",
        exitCodeList = {
            "0:the standby follows the primary",
            "1:a site does not respond; see standard error",
            "2:usage error",
            "4:replication has a problem, or the seed is incomplete"
        })
final class SiteStatusCommand implements Callable<Integer> {
    @Mixin
    private SiteOptions sites;

    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, IOException {
        boolean isHealthy = true;
        List<String> failures = new ArrayList<>();
        for (SiteAdmin site : sites.all(options.broker())) {
            try {
                SiteStatus status = site.status();
                options.print(fields(site, status));
                isHealthy &= !status.problem().exists()
                        && (status.role() == SiteRole.PRIMARY || status.role() == SiteRole.STANDBY);
            } catch (IOException | RequestRejectedException e) {
                failures.add(e.getMessage());
            }
        }
        if (!failures.isEmpty()) {
            throw new CommandFailedException(CliExitCode.FAILED, String.join("; ", failures), null);
        }
        return isHealthy ? CliExitCode.OK : CliExitCode.INCOMPLETE;
    }

    private static Map<String, Object> fields(SiteAdmin site, SiteStatus status) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("site", site.endpoint().toString());
        fields.put("role", status.role().label());
        fields.put("serving", status.phase() == SitePhase.SERVING);
        fields.put("epoch", status.state().epoch().number());
        putForcedMark(fields, status);
        putProgress(fields, status);
        fields.put("problem", status.problem().kind().label());
        if (status.problem().exists()) {
            fields.put("message", status.problem().message());
        }
        return fields;
    }

    /** The mark at which the loss report of the last forced promotion starts. */
    static void putForcedMark(Map<String, Object> fields, SiteStatus status) {
        SiteEpoch.ForcedPromotion forced = status.state().epoch().forced();
        if (forced.timeMs() != 0) {
            fields.put("forcedMark", forced.mark().sequence());
        }
    }

    static void putProgress(Map<String, Object> fields, SiteStatus status) {
        if (status.shard().exists()) {
            fields.put("shard", status.shard().number());
        }
        fields.put("mark", status.mark().sequence());
        if (status.markTimeMs() != 0) {
            fields.put("markTime", Instant.ofEpochMilli(status.markTimeMs()).toString());
        }
        fields.put("lagMs", status.lag().ms());
        fields.put("lagBytes", status.lag().bytes());
        fields.put("silentMs", status.silentMs());
    }
}
