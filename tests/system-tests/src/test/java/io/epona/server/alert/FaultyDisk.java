package io.epona.server.alert;

import io.epona.harness.CommandResult;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;

/**
 * A preloaded library that delays the fsyncs of a process, sets the free space that it sees, and keeps it from removing
 * segments. Linux only.
 */
final class FaultyDisk {
    /** Slow enough that the journal syncs on its own thread on any machine, and not on the event loop. */
    private static final long HEALTHY_SYNC_MS = 1;

    private static final long HEALTHY_FREE_BYTES = 10L << 30;

    private static final String SOURCE = """
            #define _GNU_SOURCE
            #include <dlfcn.h>
            #include <errno.h>
            #include <fcntl.h>
            #include <stdint.h>
            #include <stdio.h>
            #include <stdlib.h>
            #include <string.h>
            #include <sys/mman.h>
            #include <sys/statvfs.h>
            #include <sys/syscall.h>
            #include <unistd.h>

            static const volatile struct { int64_t sync_ms, free_bytes, keeps_segments; } *state;

            __attribute__((constructor)) static void map_state(void) {
                state = mmap(0, sizeof *state, PROT_READ, MAP_SHARED, open(getenv("DISK_STATE_FILE"), O_RDONLY), 0);
            }

            static int delayed(long call, int file) {
                for (int64_t ms = 0; ms < state->sync_ms; ms++) usleep(1000);
                return syscall(call, file);
            }

            int fsync(int file) { return delayed(SYS_fsync, file); }
            int fdatasync(int file) { return delayed(SYS_fdatasync, file); }

            static int is_kept(const char *path) {
                size_t length = strlen(path);
                if (!state->keeps_segments || length < 4 || strcmp(path + length - 4, ".epj")) return 0;
                errno = EIO;
                return 1;
            }
            int unlink(const char *path) { return is_kept(path) ? -1 : unlinkat(AT_FDCWD, path, 0); }
            int rename(const char *from, const char *to) {
                return is_kept(from) ? -1 : renameat(AT_FDCWD, from, AT_FDCWD, to);
            }

            int statvfs64(const char *path, struct statvfs64 *disk) {
                int (*real)(const char *, struct statvfs64 *) = dlsym(RTLD_NEXT, "statvfs64");
                int result = real(path, disk);
                if (result == 0) disk->f_bavail = state->free_bytes / disk->f_frsize;
                return result;
            }
            """;

    private final Path library;
    private final Path state;

    FaultyDisk(Path directory) throws IOException, InterruptedException {
        library = directory.resolve("disk.so");
        state = Files.createFile(directory.resolve("disk.state"));
        Path source = Files.writeString(directory.resolve("disk.c"), SOURCE);
        CommandResult.run("cc", "-shared", "-fPIC", "-o", library.toString(), source.toString(), "-ldl")
                .requireSuccess();
        repair();
    }

    /** Adds the variables that give a process this disk. */
    void addTo(Map<String, String> environment) {
        environment.merge("LD_PRELOAD", library.toString(), (others, own) -> others + ":" + own);
        environment.put("DISK_STATE_FILE", state.toString());
    }

    void delaySyncs(long delayMs) throws IOException {
        set(delayMs, HEALTHY_FREE_BYTES, false);
    }

    void setFreeSpace(long bytes) throws IOException {
        set(HEALTHY_SYNC_MS, bytes, false);
    }

    void failSegmentRemovals() throws IOException {
        set(HEALTHY_SYNC_MS, HEALTHY_FREE_BYTES, true);
    }

    /** Also ends the delay of the fsyncs that are in progress. */
    void repair() throws IOException {
        set(HEALTHY_SYNC_MS, HEALTHY_FREE_BYTES, false);
    }

    private void set(long syncMs, long freeBytes, boolean keepsSegments) throws IOException {
        ByteBuffer values = ByteBuffer.allocate(3 * Long.BYTES).order(ByteOrder.nativeOrder());
        // In place, since the process has mapped the file.
        Files.write(
                state,
                values.putLong(syncMs)
                        .putLong(freeBytes)
                        .putLong(keepsSegments ? 1 : 0)
                        .array(),
                StandardOpenOption.WRITE);
    }
}
