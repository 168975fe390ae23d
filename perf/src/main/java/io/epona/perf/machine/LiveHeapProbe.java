package io.epona.perf.machine;

import io.epona.harness.Jdk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** Measures the live heap of another JVM with the JDK's {@code jcmd}. */
public final class LiveHeapProbe {
    private LiveHeapProbe() {}

    /**
     * Returns the bytes of all reachable objects. Triggers a full GC in the other JVM.
     *
     * @throws IOException if {@code jcmd} fails
     */
    public static long liveBytes(long pid) throws IOException {
        Process process = new ProcessBuilder(Jdk.tool("jcmd"), Long.toString(pid), "GC.class_histogram")
                .redirectErrorStream(true)
                .start();
        String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return totalBytes(text);
    }

    /** The last line of a histogram: Total, instances, bytes. */
    static long totalBytes(String histogram) throws IOException {
        return histogram
                .lines()
                .filter(line -> line.startsWith("Total"))
                .mapToLong(line -> Long.parseLong(line.strip().split("\\s+")[2]))
                .findFirst()
                .orElseThrow(() -> new IOException("jcmd reported no total: output=" + histogram));
    }
}
