package io.epona.perf.provider;

import io.epona.harness.ChildProcess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Makes each fsync of a broker take longer, as on a network disk, by preloading a small C library. */
final class FsyncDelay {
    private static final String SOURCE = "fsync-delay.c";
    private static final String LIBRARY = "fsync-delay.so";
    private static final long COMPILE_LIMIT_MS = 60_000;

    private FsyncDelay() {}

    /** Compiles the library into the directory, and returns the environment variables that preload it. */
    static Map<String, String> prepare(ProviderPreset preset, Path directory, long delayUs)
            throws ProviderException, IOException {
        if (!System.getProperty("os.name").equals("Linux")) {
            throw new ProviderException("an fsync delay requires Linux: os=" + System.getProperty("os.name"));
        }
        if (preset.usesAsyncIo()) {
            throw new ProviderException("an fsync delay does not apply to libaio: provider=" + preset.name());
        }
        try (InputStream source = FsyncDelay.class.getResourceAsStream("/io/epona/perf/" + SOURCE)) {
            Files.copy(source, directory.resolve(SOURCE));
        }
        compile(new ProcessBuilder("cc", "-shared", "-fPIC", "-DDELAY_US=" + delayUs, "-o", LIBRARY, SOURCE)
                .directory(directory.toFile()));
        return Map.of("LD_PRELOAD", directory.resolve(LIBRARY).toAbsolutePath().toString());
    }

    private static void compile(ProcessBuilder command) throws ProviderException {
        String failure = "an fsync delay requires a working C compiler as cc, such as from apt install gcc: problem=";
        try (ChildProcess compiler = ChildProcess.start(command)) {
            if (compiler.awaitExit(COMPILE_LIMIT_MS).orElse(-1) != 0) {
                throw new ProviderException(failure + compiler.err().lines());
            }
        } catch (IOException e) {
            throw new ProviderException(failure + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ProviderException("interrupted while compiling: file=" + SOURCE, e);
        }
    }

    /** The system only warns of a library that it cannot preload, and the run would then have no delay. */
    static void requireLoaded(ProviderPreset preset, long pid) throws ProviderException, IOException {
        String mappings = Files.readString(Path.of("/proc/" + pid + "/maps"), StandardCharsets.ISO_8859_1);
        if (!mappings.contains(LIBRARY)) {
            throw new ProviderException("broker has not loaded the fsync delay; it must inherit LD_PRELOAD, and --data"
                    + " must allow executables and have no space or colon in its path: provider=" + preset.name());
        }
    }
}
