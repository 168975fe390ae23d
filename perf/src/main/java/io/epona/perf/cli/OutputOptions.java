package io.epona.perf.cli;

import io.epona.perf.machine.BenchmarkClock;
import io.epona.perf.machine.MachineDescription;
import io.epona.perf.report.NumberFormat;
import io.epona.perf.result.JsonCodec;
import io.epona.perf.result.Secrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** Output options of the commands that report named figures instead of a measurement result. */
final class OutputOptions {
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
                spec.commandLine().getOut().println(name + ": " + NumberFormat.significant((Double) value)));
        spec.commandLine().getOut().flush();
        write(format, spec, figures, provider, data);
    }

    /** As {@link #report}, but prints nothing. The figures may be nested. */
    void write(String format, CommandSpec spec, Map<String, Object> figures, Map<String, Object> provider, Path data)
            throws IOException {
        if (json != null) {
            Map<String, Object> map = new LinkedHashMap<>();
            map.put("format", format);
            map.put("startedAt", BenchmarkClock.timestamp());
            map.put(
                    "arguments",
                    Secrets.hideIn(spec.commandLine().getParseResult().originalArgs()));
            map.put("figures", figures);
            map.put("provider", Secrets.hideIn(provider));
            map.put("machine", MachineDescription.describe(data));
            Files.createDirectories(json.toAbsolutePath().getParent());
            Files.writeString(json, JsonCodec.write(map));
        }
    }
}
