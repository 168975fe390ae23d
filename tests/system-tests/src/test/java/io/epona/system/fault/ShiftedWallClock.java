package io.epona.system.fault;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * A wall clock that a test can step, for a process that it starts. A preloaded library shifts the time that the C
 * library returns, so the JVM and Aeron see the step, too. The monotonic clock stays as it is. Linux only.
 */
public final class ShiftedWallClock {
    private static final String SOURCE = """
            #define _GNU_SOURCE
            #include <dlfcn.h>
            #include <fcntl.h>
            #include <stdint.h>
            #include <stdlib.h>
            #include <sys/mman.h>
            #include <time.h>
            int clock_gettime(clockid_t id, struct timespec *now) {
                static int (*real)(clockid_t, struct timespec *);
                static const volatile int64_t *shift;
                if (!shift) {
                    real = dlsym(RTLD_NEXT, "clock_gettime");
                    shift = mmap(0, 8, PROT_READ, MAP_SHARED, open(getenv("CLOCK_SHIFT_FILE"), O_RDONLY), 0);
                }
                int result = real(id, now);
                if (id == CLOCK_REALTIME) now->tv_sec += *shift;
                return result;
            }
            """;

    private final Path library;
    private final Path shift;

    private ShiftedWallClock(Path library, Path shift) {
        this.library = library;
        this.shift = shift;
    }

    /** A clock that shows the right time, with its files in a new subdirectory; empty without Linux or a C compiler. */
    public static Optional<ShiftedWallClock> create(Path parent) throws IOException, InterruptedException {
        if (!"Linux".equals(System.getProperty("os.name"))) {
            return Optional.empty();
        }
        Path directory = Files.createTempDirectory(Files.createDirectories(parent), "clock")
                .toAbsolutePath();
        Files.writeString(directory.resolve("shift.c"), SOURCE);
        Process compiler = new ProcessBuilder("sh", "-c", "cc -shared -fPIC -o shift.so shift.c -ldl >cc.log 2>&1")
                .directory(directory.toFile())
                .start();
        if (compiler.waitFor() != 0) {
            return Optional.empty();
        }
        Path shift = Files.write(directory.resolve("seconds"), new byte[Long.BYTES]);
        return Optional.of(new ShiftedWallClock(directory.resolve("shift.so"), shift));
    }

    /** The variables that give a process this clock. */
    public Map<String, String> environment() {
        return Map.of("LD_PRELOAD", library.toString(), "CLOCK_SHIFT_FILE", shift.toString());
    }

    /** Puts the clock so many whole seconds ahead of the right time, also for a running process. */
    public void set(Duration ahead) throws IOException {
        ByteBuffer seconds = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.nativeOrder());
        // In place, since the process has mapped the file.
        Files.write(shift, seconds.putLong(ahead.toSeconds()).array(), StandardOpenOption.WRITE);
    }
}
