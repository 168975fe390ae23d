package io.epona.perf.cli;

import io.epona.perf.provider.PresetRegistry;
import io.epona.perf.provider.ProviderPreset;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code providers} command: lists the built-in provider presets. */
@Command(
        name = "providers",
        sortOptions = false,
        description = "Lists the built-in providers. With --fetch, downloads their jars so that later runs need no"
                + " network.")
final class ListBenchmarkProvidersCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Option(names = "--fetch", description = "Download the jars of all providers with Maven.")
    private boolean isFetch;

    @Override
    public Integer call() throws Exception {
        for (ProviderPreset preset : PresetRegistry.all()) {
            String fetched = isFetch ? " [" + preset.jars().size() + " jars]" : "";
            spec.commandLine().getOut().printf("%-20s  %s%s%n", preset.name(), preset.description(), fetched);
        }
        spec.commandLine().getOut().flush();
        return PerfExitCode.DONE;
    }
}
