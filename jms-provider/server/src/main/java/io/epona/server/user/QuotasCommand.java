package io.epona.server.user;

import picocli.CommandLine.Command;

/** {@code epona quotas}: shows the usage of quotas, and checks a quota file. */
@Command(
        name = "quotas",
        description = "Show the users' quotas and their usage.",
        subcommands = {QuotasListCommand.class, QuotasCheckCommand.class})
public final class QuotasCommand {}
