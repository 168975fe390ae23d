package io.epona.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import io.epona.server.shell.StandardStreams;
import io.epona.testing.GeneratedManual;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** The help and the manual describe every command. */
class CommandReferenceTest {
    private static final Path MANUAL = Path.of("../../docs/reference/commands.md");
    private static final CommandLine ROOT =
            EponaCli.commandLine(new StandardStreams(InputStream.nullInputStream(), OutputStream.nullOutputStream()));

    @Test
    void shouldDescribeTheCommandsAsTheManualDoes() throws IOException {
        String page = CommandReferencePage.render(ROOT.getCommandSpec());
        GeneratedManual.updatePage(MANUAL, page);

        assertIterableEquals(page.lines().toList(), Files.readAllLines(MANUAL), GeneratedManual.HINT);
    }

    @Test
    void shouldListEachCommandInItsGroupAndThenExitCodesAndExamples() {
        List<String> expected = new ArrayList<>();
        for (CommandGroup group : CommandGroup.all()) {
            expected.add(group.title() + ":");
            group.names().forEach(name -> expected.add("  " + name + "  "));
        }
        expected.addAll(List.of("Exit codes:", "Examples:"));

        List<String> found = Pattern.compile("(?m)^([A-Z][a-z ]+:$|  [a-z]+  )")
                .matcher(ROOT.getUsageMessage(CommandLine.Help.Ansi.OFF))
                .results()
                .map(MatchResult::group)
                .toList();

        assertEquals(expected, found);
    }

    @Test
    void shouldListTheExitCodesOfAllCommandsAtTheTop() {
        assertEquals(ROOT.getCommandSpec().usageMessage().exitCodeList().keySet(), exitCodesBelow(ROOT));
    }

    private static Set<String> exitCodesBelow(CommandLine command) {
        Set<String> codes = new TreeSet<>();
        if (command.getSubcommands().isEmpty()) {
            codes.addAll(command.getCommandSpec().usageMessage().exitCodeList().keySet());
        }
        command.getSubcommands().values().forEach(child -> codes.addAll(exitCodesBelow(child)));
        assertFalse(codes.isEmpty(), command.getCommandSpec().qualifiedName());
        return codes;
    }
}
