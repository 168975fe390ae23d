package io.epona.perf.provider;

import io.epona.harness.ChildProcess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;

/**
 * Counts the fsyncs of a server and its child processes, and makes each take longer, as on a network disk, by
 * preloading a small C library. Not thread-safe.
 */
public final class FsyncDelay {
    private static final String SOURCE = "fsync-delay.c";
    private static final String LIBRARY = "fsync-delay.so";
    private static final String STATE = "fsync-delay.state";
    private static final int DELAY_OFFSET = 0;
    private static final int COUNT_OFFSET = 8;
    private static final int STATE_SIZE = 16;
    private static final long COMPILE_LIMIT_MS = 60_000;

    private ByteBuffer state;

    /**
     * Compiles the library into the directory, and returns the environment variables that preload it. Call this method
     * once, before the others. The delay is 0 at first.
     */
    public Map<String, String> prepare(Path directory) throws IOException {
        if (!System.getProperty("os.name").equals("Linux")) {
            throw new IOException("an fsync delay requires Linux: os=" + System.getProperty("os.name"));
        }
        try (InputStream source = FsyncDelay.class.getResourceAsStream("/io/epona/perf/" + SOURCE)) {
            Files.copy(source, directory.resolve(SOURCE));
        }
        compile(new ProcessBuilder("cc", "-shared", "-fPIC", "-o", LIBRARY, SOURCE).directory(directory.toFile()));
        Path file = Files.write(directory.resolve(STATE).toAbsolutePath(), new byte[STATE_SIZE]);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            state = channel.map(FileChannel.MapMode.READ_WRITE, 0, STATE_SIZE).order(ByteOrder.nativeOrder());
        }
        return Map.of("LD_PRELOAD", file.resolveSibling(LIBRARY).toString(), "FSYNC_DELAY_STATE", file.toString());
    }

    private static void compile(ProcessBuilder command) throws IOException {
        String failure = "an fsync delay requires a working C compiler as cc, such as from apt install gcc: problem=";
        try (ChildProcess compiler = ChildProcess.start(command)) {
            if (compiler.awaitExit(COMPILE_LIMIT_MS).orElse(-1) != 0) {
                throw new IOException(compiler.err().lines().toString());
            }
        } catch (IOException e) {
            throw new IOException(failure + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while compiling: file=" + SOURCE, e);
        }
    }

    /** The system only warns of a library that it cannot preload, and the measurement would then have no delay. */
    public static void requireLoaded(String provider, long pid) throws ProviderException, IOException {
        String mappings = Files.readString(Path.of("/proc/" + pid + "/maps"), StandardCharsets.ISO_8859_1);
        if (!mappings.contains(STATE)) {
            throw new ProviderException("server has not loaded the fsync delay; it must inherit LD_PRELOAD, and --data"
                    + " must allow executables and have no space or colon in its path: provider=" + provider);
        }
    }

    public void setDelayUs(long delayUs) {
        state.putLong(DELAY_OFFSET, delayUs);
    }

    /** The number of fsyncs so far. */
    public long count() {
        return state.getLong(COUNT_OFFSET);
    }
}
