/* FsyncDelay compiles this file with a value for DELAY_US, and preloads it into a broker. */
#define _GNU_SOURCE
#include <errno.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static int delayed(long result) {
    struct timespec left = {DELAY_US / 1000000, DELAY_US % 1000000 * 1000};
    /* Unlike nanosleep, this function leaves the errno of the delayed call alone. */
    while (clock_nanosleep(CLOCK_MONOTONIC, 0, &left, &left) == EINTR) {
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
