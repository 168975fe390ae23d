package io.epona.server.subscription;

import picocli.CommandLine.Command;

/** Administers durable subscriptions. */
@Command(
        name = "subscriptions",
        description = "List, browse, create, purge, seek and delete durable subscriptions.",
        subcommands = {
            SubscriptionsListCommand.class,
            SubscriptionsBrowseCommand.class,
            SubscriptionsCreateCommand.class,
            SubscriptionsPurgeCommand.class,
            SubscriptionsSeekCommand.class,
            SubscriptionsDeleteCommand.class
        })
public final class SubscriptionsCommand {}
