package io.epona.server.alert;

import io.epona.harness.CommandResult;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;

/** A preloaded library that delays the fsyncs of a process, and sets the free space that it sees. Linux only. */
final class FaultyDisk {
    /** Slow enough that the journal syncs on its own thread on any machine, and not on the event loop. */
    private static final long HEALTHY_SYNC_MS = 1;

    private static final long HEALTHY_FREE_BYTES = 10L << 30;

    private static final String SOURCE = """
            #define _GNU_SOURCE
            #include <dlfcn.h>
            #include <fcntl.h>
            #include <stdint.h>
            #include <stdlib.h>
            #include <sys/mman.h>
            #include <sys/statvfs.h>
            #include <sys/syscall.h>
            #include <unistd.h>

            static const volatile struct { int64_t sync_ms, free_bytes; } *state;

            __attribute__((constructor)) static void map_state(void) {
                state = mmap(0, sizeof *state, PROT_READ, MAP_SHARED, open(getenv("DISK_STATE_FILE"), O_RDONLY), 0);
            }

            static int delayed(long call, int file) {
                for (int64_t ms = 0; ms < state->sync_ms; ms++) usleep(1000);
                return syscall(call, file);
            }

            int fsync(int file) { return delayed(SYS_fsync, file); }
            int fdatasync(int file) { return delayed(SYS_fdatasync, file); }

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
        set(delayMs, HEALTHY_FREE_BYTES);
    }

    void setFreeSpace(long bytes) throws IOException {
        set(HEALTHY_SYNC_MS, bytes);
    }

    /** Also ends the delay of the fsyncs that are in progress. */
    void repair() throws IOException {
        set(HEALTHY_SYNC_MS, HEALTHY_FREE_BYTES);
    }

    private void set(long syncMs, long freeBytes) throws IOException {
        ByteBuffer values = ByteBuffer.allocate(2 * Long.BYTES).order(ByteOrder.nativeOrder());
        // In place, since the process has mapped the file.
        Files.write(state, values.putLong(syncMs).putLong(freeBytes).array(), StandardOpenOption.WRITE);
    }
}
