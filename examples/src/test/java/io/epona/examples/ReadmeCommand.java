package io.epona.examples;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/**
 * An {@code sh} block of an example's README whose next code block is a {@code text} block.
 *
 * @param script the first block, which must exit by itself
 * @param expectedLines the second block: what the script prints, in this order, among other output
 */
record ReadmeCommand(Path example, String script, List<String> expectedLines) {
    private static final Pattern BLOCKS =
            Pattern.compile("```sh\n([^`]*)```\n(?:(?!```).)*```text\n([^`]*)```", Pattern.DOTALL);

    static List<ReadmeCommand> readAll(Path example) throws IOException {
        return BLOCKS.matcher(Files.readString(example.resolve("README.md")))
                .results()
                .map(blocks -> new ReadmeCommand(
                        example,
                        blocks.group(1).strip(),
                        blocks.group(2).lines().toList()))
                .toList();
    }

    @Override
    public String toString() {
        return example.getFileName() + ": " + script;
    }
}
