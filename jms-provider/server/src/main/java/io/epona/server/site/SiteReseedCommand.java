package io.epona.server.site;

import io.epona.broker.site.SiteStatus;
import io.epona.broker.site.link.SiteAdmin;
import io.epona.broker.storage.site.SiteRole;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Turns a site that cannot follow into a new standby. */
@Command(
        name = "reseed",
        description = {
            "Seed a fenced site, or a standby that cannot follow, again from the primary.",
            "Its journal is kept below reseeded/ in its data directory."
        },
        exitCodeList = {
            "0:the seed has started",
            "1:rejected; see standard error",
            "2:usage error",
            "4:the outcome is not known"
        })
final class SiteReseedCommand implements Callable<Integer> {
    @Mixin
    private SiteOptions sites;

    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, IOException {
        for (SiteAdmin site : sites.all(options.broker())) {
            SiteStatus before = SiteOptions.send(site::reseed);
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("site", site.endpoint().toString());
            fields.put("formerRole", before.role().label());
            fields.put("role", SiteRole.SEEDING.label());
            options.print(fields);
        }
        return CliExitCode.OK;
    }
}
