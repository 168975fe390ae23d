package io.epona.perf.cli;

import io.epona.perf.machine.MachineDescription;
import io.epona.perf.machine.RunClock;
import io.epona.perf.report.FigureFormat;
import io.epona.perf.result.ResultJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** Output options of the commands that report named figures instead of a run result. */
final class FigureOutputOptions {
    @Option(names = "--json", paramLabel = "FILE", description = "Also write the figures to this JSON file.")
    private Path json;

    /**
     * Prints the figures and, with {@code --json}, writes them to a file.
     *
     * @param format format identifier of the file
     * @param figures values by name; each name includes its unit
     * @param provider description of the measured provider
     * @param data the broker's data directory
     */
    void report(String format, CommandSpec spec, Map<String, Object> figures, Map<String, Object> provider, Path data)
            throws IOException {
        figures.forEach((name, value) ->
                spec.commandLine().getOut().println(name + ": " + FigureFormat.significant((Double) value)));
        spec.commandLine().getOut().flush();
        if (json != null) {
            Map<String, Object> map = new LinkedHashMap<>();
            map.put("format", format);
            map.put("startedAt", RunClock.timestamp());
            map.put("arguments", spec.commandLine().getParseResult().originalArgs());
            map.put("figures", figures);
            map.put("provider", provider);
            map.put("machine", MachineDescription.describe(data));
            Files.createDirectories(json.toAbsolutePath().getParent());
            Files.writeString(json, ResultJson.write(map));
        }
    }
}
