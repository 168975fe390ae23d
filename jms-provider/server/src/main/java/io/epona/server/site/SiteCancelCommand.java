package io.epona.server.site;

import io.epona.broker.site.SiteStatus;
import io.epona.broker.site.link.RoleChange;
import io.epona.broker.site.link.SiteAdmin;
import io.epona.broker.storage.site.CutState;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Gives up an interrupted change of all shards' roles. */
@Command(
        name = "cancel",
        description = {
            "Cancel an interrupted switchover or promotion of shards.",
            "Name each shard at the site that reports it. Rejected once a shard has changed its role."
        },
        exitCodeList = {
            "0:no change is unfinished",
            "1:rejected; see standard error",
            "2:usage error",
            "4:the outcome is not known yet; repeat the command"
        })
final class SiteCancelCommand implements Callable<Integer> {
    @Mixin
    private SiteOptions sites;

    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, IOException {
        List<SiteAdmin> named = sites.all(options.broker());
        List<RoleChange> changes = SiteOptions.send(sites.together(named)::cancel);
        for (int i = 0; i < named.size(); i++) {
            SiteStatus before = changes.get(i).before();
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("site", named.get(i).endpoint().toString());
            fields.put("outcome", before.shard().change() == CutState.Change.NONE ? "unchanged" : "cancelled");
            fields.put("role", before.role().label());
            options.print(fields);
        }
        return CliExitCode.OK;
    }
}
