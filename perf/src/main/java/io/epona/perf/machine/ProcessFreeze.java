package io.epona.perf.machine;

import java.io.IOException;

/** Suspends a process with SIGSTOP until this is closed, or this JVM dies. Requires a POSIX shell. */
public final class ProcessFreeze implements AutoCloseable {
    private static final String SCRIPT = "trap '' INT TERM HUP; kill -STOP $0; read -r line; kill -CONT $0";

    private final Process signaller;

    public ProcessFreeze(ProcessHandle process) throws IOException {
        signaller = new ProcessBuilder("sh", "-c", SCRIPT, Long.toString(process.pid()))
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    @Override
    public void close() throws IOException {
        signaller.getOutputStream().close();
        signaller.onExit().join();
    }
}
