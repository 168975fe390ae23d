package io.epona.perf.cli;

import io.epona.perf.report.HtmlReport;
import io.epona.perf.report.ResultComparison;
import io.epona.perf.result.BenchmarkResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code compare} command: shows several results side by side. */
@Command(
        name = "compare",
        sortOptions = false,
        description = "Compares results side by side: prints each figure with its ratio to the first result, and writes"
                + " an HTML page with plots.")
final class CompareBenchmarkResultsCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "FILE", arity = "1..*", description = "Result files; the first is the baseline.")
    private List<Path> files;

    @Option(
            names = "--html",
            paramLabel = "FILE",
            defaultValue = "perf-compare.html",
            description = "Output file for the self-contained HTML page (default: ${DEFAULT-VALUE}).")
    private Path html;

    @Override
    public Integer call() throws IOException {
        List<BenchmarkResult> results = read();
        spec.commandLine().getOut().print(ResultComparison.table(results).text());
        ResultComparison.warnings(results).forEach(spec.commandLine().getOut()::println);
        Files.writeString(html, HtmlReport.page(results));
        spec.commandLine().getOut().println("page: " + html);
        spec.commandLine().getOut().flush();
        return PerfExitCode.DONE;
    }

    /** Results with the same label are named after their files instead. */
    private List<BenchmarkResult> read() throws IOException {
        List<BenchmarkResult> results = new ArrayList<>();
        for (Path file : files) {
            results.add(BenchmarkResult.read(file));
        }
        List<String> labels = results.stream().map(BenchmarkResult::label).toList();
        List<Path> names = files.stream().map(Path::getFileName).toList();
        for (int i = 0; i < results.size(); i++) {
            if (Collections.frequency(labels, labels.get(i)) > 1) {
                Path name = Collections.frequency(names, names.get(i)) > 1 ? files.get(i) : names.get(i);
                results.set(i, results.get(i).withLabel(name.toString().replaceFirst("\\.json$", "")));
            }
        }
        return results;
    }
}
