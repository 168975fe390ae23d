package io.epona.server.cli;

import io.epona.server.backup.BackupCommand;
import io.epona.server.backup.RestoreCommand;
import io.epona.server.bridge.BridgeCommand;
import io.epona.server.bridge.MigrateCommand;
import io.epona.server.certificate.CertificateCommand;
import io.epona.server.cluster.ClusterCommand;
import io.epona.server.connection.ConnectionsCommand;
import io.epona.server.connection.ConsumersCommand;
import io.epona.server.definition.DefinitionsCommand;
import io.epona.server.destination.DestinationsCommand;
import io.epona.server.destination.RoutesCommand;
import io.epona.server.doctor.DoctorCommand;
import io.epona.server.journal.JournalCommand;
import io.epona.server.message.MessagesCommand;
import io.epona.server.message.ReceiveCommand;
import io.epona.server.message.SendCommand;
import io.epona.server.monitor.StatusCommand;
import io.epona.server.schedule.SchedulesCommand;
import io.epona.server.setup.InitCommand;
import io.epona.server.shard.ShardsCommand;
import io.epona.server.site.SiteCommand;
import io.epona.server.subscription.SubscriptionsCommand;
import io.epona.server.transaction.TxCommand;
import io.epona.server.user.QuotasCommand;
import io.epona.server.user.UsersCommand;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Help;

/** The top-level commands that the help and the manual list under one heading. */
final class CommandGroup {
    private final String title;
    private final Map<String, Class<?>> commands = new LinkedHashMap<>();

    private CommandGroup(String title) {
        this.title = title;
    }

    /** Not a constant: loading these classes would delay the signal handlers. */
    static List<CommandGroup> all() {
        return List.of(
                new CommandGroup("Get started")
                        .add("init", InitCommand.class)
                        .add("run", RunBrokerCommand.class)
                        .add("send", SendCommand.class)
                        .add("receive", ReceiveCommand.class)
                        .add("demo", FailoverDemoCommand.class)
                        .add("help", CliHelpCommand.class),
                new CommandGroup("Monitor")
                        .add("status", StatusCommand.class)
                        .add("doctor", DoctorCommand.class)
                        .add("connections", ConnectionsCommand.class)
                        .add("consumers", ConsumersCommand.class)
                        .add("perf", PerfCommand.class),
                new CommandGroup("Manage destinations and messages")
                        .add("destinations", DestinationsCommand.class)
                        .add("messages", MessagesCommand.class)
                        .add("subscriptions", SubscriptionsCommand.class)
                        .add("routes", RoutesCommand.class)
                        .add("schedules", SchedulesCommand.class)
                        .add("definitions", DefinitionsCommand.class)
                        .add("tx", TxCommand.class),
                new CommandGroup("Control access")
                        .add("users", UsersCommand.class)
                        .add("certificate", CertificateCommand.class)
                        .add("quotas", QuotasCommand.class)
                        .add("reload", ReloadUsersCommand.class),
                new CommandGroup("Protect data")
                        .add("backup", BackupCommand.class)
                        .add("restore", RestoreCommand.class)
                        .add("journal", JournalCommand.class),
                new CommandGroup("Operate several brokers")
                        .add("cluster", ClusterCommand.class)
                        .add("site", SiteCommand.class)
                        .add("shards", ShardsCommand.class),
                new CommandGroup("Move from another broker")
                        .add("bridge", BridgeCommand.class)
                        .add("migrate", MigrateCommand.class));
    }

    private CommandGroup add(String name, Class<?> command) {
        commands.put(name, command);
        return this;
    }

    /** The commands of all groups, by name. */
    static Map<String, Class<?>> allCommands() {
        Map<String, Class<?>> commands = new LinkedHashMap<>();
        all().forEach(group -> commands.putAll(group.commands));
        return commands;
    }

    /** Renders the list of commands in the top-level help. */
    static String render(Help help) {
        StringBuilder text = new StringBuilder();
        for (CommandGroup group : all()) {
            Map<String, Help> members = new LinkedHashMap<>(help.subcommands());
            members.keySet().retainAll(group.names());
            text.append(help.createHeading("%n%s:%n", group.title)).append(help.commandList(members));
        }
        return text.toString();
    }

    String title() {
        return title;
    }

    Set<String> names() {
        return commands.keySet();
    }
}
