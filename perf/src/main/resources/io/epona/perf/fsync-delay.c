/* FsyncDelay compiles this file, and preloads it into a server. */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

/* A file that is shared with the harness, which sets the delay and reads the count. */
static volatile struct {
    int64_t delay_us;
    int64_t count;
} *state = MAP_FAILED;

__attribute__((constructor)) static void map_state(void) {
    const char *path = getenv("FSYNC_DELAY_STATE");
    int file = path ? open(path, O_RDWR) : -1;
    if (file >= 0) {
        state = mmap(NULL, sizeof *state, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
        close(file);
    }
}

static int delayed(long result) {
    if (state == MAP_FAILED) {
        return result;
    }
    __atomic_fetch_add(&state->count, 1, __ATOMIC_RELAXED);
    int64_t delay_us = state->delay_us;
    struct timespec left = {delay_us / 1000000, delay_us % 1000000 * 1000};
    /* Unlike nanosleep, this function leaves the errno of the delayed call alone. */
    while (delay_us > 0 && clock_nanosleep(CLOCK_MONOTONIC, 0, &left, &left) == EINTR) {
    }
    return result;
}

int fsync(int file) {
    return delayed(syscall(SYS_fsync, file));
}

int fdatasync(int file) {
    return delayed(syscall(SYS_fdatasync, file));
}

int msync(void *address, size_t length, int flags) {
    long result = syscall(SYS_msync, address, length, flags);
    return flags & MS_SYNC ? delayed(result) : result;
}
