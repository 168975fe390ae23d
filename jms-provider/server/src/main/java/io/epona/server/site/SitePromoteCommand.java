package io.epona.server.site;

import io.epona.broker.site.SiteStatus;
import io.epona.broker.site.link.RoleChange;
import io.epona.broker.site.link.SiteAdmin;
import io.epona.broker.site.shard.ShardedPromotion;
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
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Forces the promotion of a standby. */
@Command(
        name = "promote",
        description = {
            "Make a standby the primary after the loss of the other site.",
            "Whatever it has not received is lost. Rejected while the primary responds."
        },
        exitCodeList = {
            "0:the site is the primary",
            "1:rejected; see standard error",
            "2:usage error",
            "4:the outcome is not known yet"
        })
final class SitePromoteCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Option(names = "--force", description = "Accept the loss of confirmed messages. Required.")
    private boolean isForced;

    @Option(
            names = "--alone",
            description =
                    "Promote each named shard with all that it has received. This can tear cross-shard transactions and moves.")
    private boolean isAlone;

    @Mixin
    private SiteOptions sites;

    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, IOException {
        if (!isForced) {
            throw new CommandFailedException(
                    CliExitCode.USAGE,
                    "a promotion can lose confirmed messages, and requires --force; if the primary works, use epona site switchover",
                    null);
        }
        List<SiteAdmin> named = sites.all(options.broker());
        if (SiteOptions.areShards(named) && !isOneWithoutRole(named)) {
            List<RoleChange> changes =
                    SiteOptions.send(() -> sites.together(named).promote(isAlone));
            for (int i = 0; i < named.size(); i++) {
                print(named.get(i), changes.get(i));
            }
            warnOfDiscardedRecords(changes);
            return CliExitCode.OK;
        }
        SiteAdmin site = named.getFirst();
        RoleChange change = SiteOptions.send(site::promote);
        print(site, change);
        sites.requireComplete(change);
        return CliExitCode.OK;
    }

    private void warnOfDiscardedRecords(List<RoleChange> changes) {
        List<SiteStatus> promoted = changes.stream()
                .filter(change -> change.before().role() != change.after().role())
                .map(RoleChange::before)
                .toList();
        ShardedPromotion.describeLoss(promoted)
                .ifPresent(loss -> spec.commandLine().getErr().println("warning: " + loss));
    }

    /**
     * Whether a single site without a role is named. It is promoted by itself even if it is a shard, since it has no
     * cut in common with others.
     */
    private static boolean isOneWithoutRole(List<SiteAdmin> named) throws CommandFailedException {
        return named.size() == 1 && SiteOptions.send(named.getFirst()::status).role() == SiteRole.NONE;
    }

    private void print(SiteAdmin site, RoleChange change) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("site", site.endpoint().toString());
        fields.put("role", change.after().role().label());
        fields.put("epoch", change.after().state().epoch().number());
        SiteStatusCommand.putForcedMark(fields, change.after());
        SiteStatusCommand.putProgress(fields, change.before());
        fields.put("preparedBranches", change.preparedBranches().size());
        options.print(fields);
        change.preparedBranches().forEach(xid -> options.print(Map.of("xid", xid)));
    }
}
