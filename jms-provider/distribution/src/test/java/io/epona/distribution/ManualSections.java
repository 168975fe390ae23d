package io.epona.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.testing.ManualBlock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Gives a test the blocks of the sections that it {@link Follows}, and fails it if it leaves out a command block. */
final class ManualSections implements BeforeEachCallback, AfterEachCallback {
    private final List<ManualBlock> blocks = new ArrayList<>();
    private final List<ManualBlock> unused = new ArrayList<>();

    @Override
    public void beforeEach(ExtensionContext context) throws IOException {
        Follows follows = context.getRequiredTestMethod().getAnnotation(Follows.class);
        for (String section : follows == null ? new String[0] : follows.value()) {
            ManualBlock.readAll(section.split("#")[0]).stream()
                    .filter(block -> block.section().equals(section))
                    .forEach(blocks::add);
        }
        blocks.stream().filter(ManualBlock::hasCommands).forEach(unused::add);
    }

    /** @param number counts the section's code blocks from 1 */
    String block(String heading, int number) {
        ManualBlock block = blocks.stream()
                .filter(each -> each.section().endsWith("#" + heading))
                .skip(number - 1)
                .findFirst()
                .orElseThrow(() -> new AssertionError("no such block: heading=" + heading + " number=" + number));
        unused.remove(block);
        return block.text();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        if (context.getExecutionException().isEmpty()) {
            assertEquals(List.of(), unused, "commands of the manual that the test has not run");
        }
    }
}
