package io.epona.server.cli;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Renders the manual's page of commands from their definitions. */
final class CommandReferencePage {
    private static final String HEAD = """
            # Commands

            <!-- Generated from the command definitions. To rewrite it, run CommandReferenceTest with -Depona.docs.write. -->

            This page lists every command of `epona`. `epona help COMMAND` prints the same text, and every command accepts `--help` and `--version`.
            """;
    private static final String COMMON = """

            ## Common options

            A command's synopsis shows which of these options it accepts. [Connection URI](connection-uri.md#commands) explains the variables.
            """;
    /** The meanings of exit codes that say no more than the page's first table does. */
    private static final Set<String> USUAL_EXITS =
            Set.of("success", "failed", "failed; see standard error", "usage error");
    /** An option that so many commands of one parent have is explained once, at the parent. */
    private static final int SHARED_FROM = 3;
    /** Options, variables, URIs and words with characters that Markdown would interpret. */
    private static final Pattern CODE =
            Pattern.compile("(?<![\\w-])--[a-z][a-z-]*|EPONA_\\w*|[^\\s(]*(?:://|[*<>\\[\\\\])(?:\\S*[^\\s.,;:)])?");

    private final StringBuilder text = new StringBuilder(HEAD);
    private final List<String> commonRows;

    private CommandReferencePage(CommandSpec root) {
        commonRows =
                arguments(child(root, "status")).map(CommandReferencePage::row).toList();
    }

    static String render(CommandSpec root) {
        CommandReferencePage page = new CommandReferencePage(root);
        page.addOverview(root);
        for (CommandGroup group : CommandGroup.all()) {
            page.addBlock("## " + group.title());
            group.names().forEach(name -> page.addCommand(child(root, name), "###", page.commonRows));
        }
        return page.text.toString();
    }

    private static CommandSpec child(CommandSpec parent, String name) {
        return parent.subcommands().get(name).getCommandSpec();
    }

    private void addOverview(CommandSpec root) {
        addTable("to", "use", CommandGroup.all().stream().map(CommandReferencePage::row));
        addExamples(root);
        addBlock("## Exit codes");
        addBlock(
                "These codes apply to all commands. A command's section lists those that have a more exact meaning there.");
        addTable(
                "exit code",
                "meaning",
                root.usageMessage().exitCodeList().entrySet().stream()
                        .map(code -> row(code.getKey(), prose(code.getValue()))));
        text.append(COMMON);
        addTable("option", "meaning", commonRows.stream());
    }

    private void addCommand(CommandSpec command, String heading, List<String> explainedRows) {
        addBlock(heading + " " + command.qualifiedName());
        addBlock(prose(command.usageMessage().description()));
        List<CommandSpec> children = command.subcommands().values().stream()
                .distinct()
                .map(CommandLine::getCommandSpec)
                .toList();
        if (children.isEmpty()) {
            addUsage(command, explainedRows);
        }
        List<String> sharedRows =
                sharedRows(children).filter(row -> !explainedRows.contains(row)).toList();
        addTable("option of several subcommands", "meaning", sharedRows.stream());
        List<String> known =
                Stream.concat(explainedRows.stream(), sharedRows.stream()).toList();
        children.forEach(child -> addCommand(child, heading + "#", known));
    }

    /** The rows of the frequent options that mean the same in all of these commands. */
    private static Stream<String> sharedRows(List<CommandSpec> commands) {
        Map<String, List<String>> rowsByName = commands.stream()
                .flatMap(CommandReferencePage::arguments)
                .filter(ArgSpec::isOption)
                .collect(Collectors.groupingBy(
                        option -> ((OptionSpec) option).longestName(),
                        TreeMap::new,
                        Collectors.mapping(CommandReferencePage::row, Collectors.toList())));
        return rowsByName.values().stream()
                .filter(rows -> rows.size() >= SHARED_FROM && Set.copyOf(rows).size() == 1)
                .map(List::getFirst);
    }

    private void addUsage(CommandSpec command, List<String> explainedRows) {
        command.usageMessage().autoWidth(false).width(100);
        String synopsis = new Help(command, Help.defaultColorScheme(Help.Ansi.OFF)).synopsis(0);
        addBlock(synopsis.lines().collect(Collectors.joining("\n", "```text\n", "\n```")));
        Stream<String> rows = arguments(command).map(CommandReferencePage::row);
        addTable("argument", "meaning", rows.filter(row -> !explainedRows.contains(row)));
        addExitCodes(command);
        addExamples(command);
    }

    private void addExitCodes(CommandSpec command) {
        String codes = command.usageMessage().exitCodeList().entrySet().stream()
                .filter(code -> !USUAL_EXITS.contains(code.getValue()))
                .map(code -> code.getKey() + " (" + prose(code.getValue()) + ")")
                .collect(Collectors.joining(", "));
        if (!codes.isEmpty()) {
            addBlock("Specific exit codes: " + codes + ".");
        }
    }

    private void addExamples(CommandSpec command) {
        String[] lines = command.usageMessage().footer();
        if (lines.length > 0) {
            addBlock(Stream.of(lines).map(String::strip).collect(Collectors.joining("\n", "```sh\n", "\n```")));
        }
    }

    private void addTable(String left, String right, Stream<String> rows) {
        String body = rows.collect(Collectors.joining("\n"));
        if (!body.isEmpty()) {
            addBlock(row(left, right) + "\n|---|---|\n" + body);
        }
    }

    private void addBlock(String block) {
        text.append('\n').append(block).append('\n');
    }

    private static Stream<ArgSpec> arguments(CommandSpec command) {
        return Stream.<ArgSpec>concat(command.positionalParameters().stream(), command.options().stream())
                .filter(argument -> !argument.hidden() && !argument.inherited());
    }

    private static String row(CommandGroup group) {
        String links = group.names().stream()
                .map(name -> "[`" + name + "`](#epona-" + name + ")")
                .collect(Collectors.joining(", "));
        return row(group.title().toLowerCase(Locale.ROOT), links);
    }

    private static String row(ArgSpec argument) {
        String name = argument instanceof OptionSpec option
                ? option.longestName() + (option.arity().max() == 0 ? "" : " " + option.paramLabel())
                : argument.paramLabel();
        // Markdown dialects disagree on how a table escapes a bar in code.
        return row("`" + name.replace("|", "` or `") + "`", prose(argument.description()));
    }

    private static String row(String left, String right) {
        return "| " + left + " | " + right.replace("|", "\\|") + " |";
    }

    private static String prose(String... lines) {
        return CODE.matcher(String.join(" ", lines).replace("%%", "%")).replaceAll("`$0`");
    }
}
