package io.epona.server.site;

import io.epona.server.journal.LossReportCommand;
import picocli.CommandLine.Command;

/** {@code epona site}: the tools for a standby site. */
@Command(
        name = "site",
        description = "Inspect and operate a standby site.",
        subcommands = {
            SiteStatusCommand.class,
            SiteSwitchoverCommand.class,
            SitePromoteCommand.class,
            SiteCancelCommand.class,
            SiteReseedCommand.class,
            LossReportCommand.class
        })
public final class SiteCommand {}
