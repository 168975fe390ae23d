package io.epona.server.site;

import io.epona.broker.site.link.RoleChange;
import io.epona.broker.site.link.SiteAdmin;
import io.epona.broker.storage.site.SiteRole;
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

/** Exchanges the roles of two working sites. */
@Command(
        name = "switchover",
        description = {
            "Make the named site the primary without losing a message, and wait until it serves.",
            "Does nothing if it is the primary."
        },
        exitCodeList = {
            "0:the site is the primary",
            "1:rejected or cancelled; the roles are unchanged",
            "2:usage error",
            "4:the outcome is not known yet; repeat the command"
        })
final class SiteSwitchoverCommand implements Callable<Integer> {
    @Mixin
    private SiteOptions sites;

    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, IOException {
        List<SiteAdmin> named = sites.all(options.broker());
        List<RoleChange> changes = SiteOptions.areShards(named)
                ? SiteOptions.send(sites.together(named)::switchOver)
                : List.of(SiteOptions.send(named.getFirst()::switchOver));
        for (int i = 0; i < named.size(); i++) {
            sites.requireComplete(changes.get(i));
            print(named.get(i), changes.get(i));
        }
        return CliExitCode.OK;
    }

    private void print(SiteAdmin site, RoleChange change) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("site", site.endpoint().toString());
        fields.put("outcome", change.before().role() == SiteRole.STANDBY ? "switched" : "unchanged");
        fields.put("role", change.after().role().label());
        fields.put("epoch", change.after().state().epoch().number());
        options.print(fields);
    }
}
