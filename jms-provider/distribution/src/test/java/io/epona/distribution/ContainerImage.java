package io.epona.distribution;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The unpacked archive, and what its {@code Containerfile} says about running it. */
record ContainerImage(Path home, List<String> instructions) {
    static ContainerImage unpack(Path directory) throws IOException, InterruptedException {
        Path home = Files.createDirectories(directory.resolve("archive"));
        ShellCommand.run(directory, "tar", "xzf", System.getProperty("epona.archive"), "--strip=1", "-C", "archive");
        ReleaseFiles.preventTraining(home);
        return new ContainerImage(home, Files.readAllLines(home.resolve("Containerfile")));
    }

    private Stream<String> all(String instruction) {
        return instructions.stream()
                .filter(line -> line.startsWith(instruction + " "))
                .map(line -> line.substring(instruction.length() + 1));
    }

    String argument(String instruction) {
        return all(instruction).findFirst().orElseThrow();
    }

    /** The words of an instruction that ends in a JSON array. */
    List<String> words(String instruction) {
        String argument = argument(instruction);
        return YamlNode.documents(List.of(argument.substring(argument.indexOf('[')))).getFirst().items().stream()
                .map(YamlNode::text)
                .toList();
    }

    Map<String, String> environment() {
        Map<String, String> variables = new LinkedHashMap<>();
        all("ENV").map(pair -> pair.split("=", 2)).forEach(pair -> variables.put(pair[0], pair[1]));
        return variables;
    }
}
