package io.epona.server.shell;

import java.io.PrintWriter;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Warns once about each unreachable shard that a listing leaves out. Confined to one thread. */
public final class PartialResults implements Consumer<List<Integer>> {
    /** The line for a command's help. */
    public static final String EXIT_CODE = "4:a shard is unreachable, so the result is partial";

    private final Set<Integer> missing = new HashSet<>();
    private final PrintWriter err;

    public PartialResults(PrintWriter err) {
        this.err = err;
    }

    @Override
    public void accept(List<Integer> shards) {
        for (int shard : shards) {
            if (missing.add(shard)) {
                err.println("result is partial, a shard is unreachable: shard=" + shard);
            }
        }
    }

    /** That of a listing that has not failed. */
    public int exitCode() {
        return missing.isEmpty() ? CliExitCode.OK : CliExitCode.INCOMPLETE;
    }
}
