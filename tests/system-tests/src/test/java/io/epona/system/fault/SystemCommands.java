package io.epona.system.fault;

import io.epona.harness.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The system's programs, with which faults are injected. */
public final class SystemCommands {
    private SystemCommands() {}

    /** @throws IOException with the command's output if it fails */
    public static void run(String... command) throws IOException, InterruptedException {
        CommandResult.run(command).requireSuccess();
    }

    /** Why a command fails; empty if it does not. */
    static String obstacle(String... command) throws InterruptedException {
        try {
            run(command);
            return "";
        } catch (IOException e) {
            return e.getMessage();
        }
    }

    public static void copyTree(Path from, Path to) throws IOException, InterruptedException {
        run("cp", "-a", from.toString(), to.toString());
    }

    public static void deleteTree(Path directory) throws IOException {
        List<Path> paths;
        try (Stream<Path> all = Files.walk(directory)) {
            paths = all.sorted(Comparator.reverseOrder()).toList();
        }
        for (Path path : paths) {
            Files.delete(path);
        }
    }
}
