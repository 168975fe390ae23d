/*
 * A disk in memory with a volatile write cache, as one FUSE file for a loop device. A write stays in the cache until a
 * flush, and a power loss keeps a random part of the cache.
 *
 * usage: volatile-disk FILE MIB SEED MOUNT_NAMESPACE
 *
 * It reads commands from its standard input, and exits when that ends. The response to each is a line with three
 * numbers: 1 if the power is cut, the writes that have failed, and the bytes that power losses have dropped.
 *
 *   status               does nothing else
 *   latency US           each flush takes this long
 *   fail SKIP TEXT       of the writes that contain TEXT, the one after the next SKIP fails
 *   heal                 cancels "fail", "aim" and "cut"
 *   aim SKIP [TEXT]      the power fails during the flush of a write that contains TEXT, after SKIP such flushes
 *   cut                  the power fails now; from then on, requests hang
 *   off                  requests fail instead, so that processes can exit and the file system can be unmounted
 *   on PERCENT PIECE     the power is back; each aligned PIECE bytes of a cached write have survived with this chance
 */
#define _GNU_SOURCE
#define FUSE_USE_VERSION 31
#include <errno.h>
#include <fcntl.h>
#include <fuse3/fuse.h>
#include <pthread.h>
#include <sched.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* ext4 checks its superblock of two sectors before it replays its journal, so the first block is never torn. */
enum { FIRST_BLOCK = 4096, MAX_LINE = 128 };

struct cached_write {
    struct cached_write *next;
    size_t offset, length;
    char bytes[];
};

/* Selects writes by their content. */
struct trigger {
    bool is_armed;
    long skip_count;
    char text[MAX_LINE];
};

/* One thread serves the kernel, and one the commands. The lock guards everything below it. */
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t power_changed = PTHREAD_COND_INITIALIZER;
static enum { ON, CUT, OFF } power;
static char *medium;
static size_t capacity;
static struct cached_write *cache, **cache_end = &cache;
static struct trigger write_failure, power_failure;
static bool is_aim_cached;
static long latency_us, failed_writes, dropped_bytes;

static size_t min(size_t a, size_t b) {
    return a < b ? a : b;
}

static bool matches(const struct trigger *trigger, const char *bytes, size_t length) {
    return trigger->is_armed && memmem(bytes, length, trigger->text, strlen(trigger->text));
}

/* Counts a match, and returns whether it is the one that the trigger waits for. */
static bool fires(struct trigger *trigger) {
    trigger->is_armed = trigger->skip_count-- > 0;
    return !trigger->is_armed;
}

/* Empties the cache. Each piece of each write reaches the medium with this chance. */
static void write_back(int percent, size_t piece) {
    while (cache) {
        struct cached_write *oldest = cache;
        for (size_t done = 0, length; done < oldest->length; done += length) {
            size_t offset = oldest->offset + done;
            size_t unit = offset < FIRST_BLOCK && piece < FIRST_BLOCK ? FIRST_BLOCK : piece;
            length = min(unit - offset % unit, oldest->length - done);
            if (percent == 100 || random() % 100 < percent) {
                memcpy(medium + offset, oldest->bytes + done, length);
            } else {
                dropped_bytes += length;
            }
        }
        cache = oldest->next;
        free(oldest);
    }
    cache_end = &cache;
    is_aim_cached = false;
}

/* Hangs while the power is cut, and then returns whether a request can be served. */
static bool await_power(void) {
    while (power == CUT) {
        pthread_cond_wait(&power_changed, &lock);
    }
    return power == ON;
}

static int read_bytes(char *target, size_t length, size_t offset) {
    if (offset >= capacity) {
        return 0;
    }
    length = min(length, capacity - offset);
    memcpy(target, medium + offset, length);
    for (struct cached_write *each = cache; each; each = each->next) {
        size_t start = each->offset > offset ? each->offset : offset;
        size_t end = min(each->offset + each->length, offset + length);
        if (start < end) {
            memcpy(target + (start - offset), each->bytes + (start - each->offset), end - start);
        }
    }
    return length;
}

static int write_bytes(const char *source, size_t length, size_t offset) {
    if (offset + length > capacity) {
        return -ENOSPC;
    }
    if (matches(&write_failure, source, length) && fires(&write_failure)) {
        failed_writes++;
        return -EIO;
    }
    struct cached_write *newest = malloc(sizeof *newest + length);
    if (!newest) {
        abort();
    }
    *newest = (struct cached_write) {.offset = offset, .length = length};
    memcpy(newest->bytes, source, length);
    *cache_end = newest;
    cache_end = &newest->next;
    is_aim_cached |= matches(&power_failure, source, length);
    return length;
}

static int flush(void) {
    if (power == ON && is_aim_cached && fires(&power_failure)) {
        power = CUT;
    }
    if (!await_power()) {
        return -EIO;
    }
    write_back(100, capacity);
    return 0;
}

static int on_read(const char *path, char *target, size_t length, off_t offset, struct fuse_file_info *file) {
    pthread_mutex_lock(&lock);
    int result = await_power() ? read_bytes(target, length, offset) : -EIO;
    pthread_mutex_unlock(&lock);
    return result;
}

static int on_write(const char *path, const char *source, size_t length, off_t offset, struct fuse_file_info *file) {
    pthread_mutex_lock(&lock);
    int result = await_power() ? write_bytes(source, length, offset) : -EIO;
    pthread_mutex_unlock(&lock);
    return result;
}

static int on_fsync(const char *path, int is_data_only, struct fuse_file_info *file) {
    pthread_mutex_lock(&lock);
    long delay_us = latency_us;
    pthread_mutex_unlock(&lock);
    usleep(delay_us);
    pthread_mutex_lock(&lock);
    int result = flush();
    pthread_mutex_unlock(&lock);
    return result;
}

static int on_open(const char *path, struct fuse_file_info *file) {
    /* A page cache below the loop device would survive the power loss. */
    file->direct_io = true;
    return 0;
}

static int on_getattr(const char *path, struct stat *status, struct fuse_file_info *file) {
    *status = (struct stat) {.st_mode = S_IFREG | 0600, .st_nlink = 1, .st_size = capacity};
    return 0;
}

static bool arm(struct trigger *trigger, const char *format, const char *line) {
    struct trigger parsed = {.is_armed = true};
    if (sscanf(line, format, &parsed.skip_count, parsed.text) < 1) {
        return false;
    }
    *trigger = parsed;
    return true;
}

/* Returns whether the line is a command. */
static bool execute(const char *line) {
    int percent;
    size_t piece;
    if (!strcmp(line, "heal\n")) {
        write_failure.is_armed = power_failure.is_armed = is_aim_cached = false;
        power = power == CUT ? ON : power;
    } else if (!strcmp(line, "cut\n")) {
        power = CUT;
    } else if (!strcmp(line, "off\n")) {
        power = OFF;
    } else if (sscanf(line, "on %d %zu", &percent, &piece) == 2) {
        write_back(percent, piece);
        power_failure.is_armed = false;
        power = ON;
    } else {
        return !strcmp(line, "status\n")
                || sscanf(line, "latency %ld", &latency_us) == 1
                || arm(&write_failure, "fail %ld %s", line)
                || arm(&power_failure, "aim %ld %s", line);
    }
    return true;
}

static void *serve_commands(void *unused) {
    char line[MAX_LINE];
    while (fgets(line, sizeof line, stdin)) {
        pthread_mutex_lock(&lock);
        if (!execute(line)) {
            fprintf(stderr, "unknown command: %s", line);
            _exit(2);
        }
        dprintf(STDOUT_FILENO, "%d %ld %ld\n", power == CUT, failed_writes, dropped_bytes);
        pthread_cond_broadcast(&power_changed);
        pthread_mutex_unlock(&lock);
    }
    _exit(0);
}

int main(int count, char **arguments) {
    if (count != 5) {
        fprintf(stderr, "usage: volatile-disk FILE MIB SEED MOUNT_NAMESPACE\n");
        return 2;
    }
    capacity = (size_t) atol(arguments[2]) << 20;
    medium = calloc(capacity, 1);
    srandom(atol(arguments[3]));

    struct fuse_operations operations = {
        .getattr = on_getattr, .open = on_open, .read = on_read, .write = on_write, .fsync = on_fsync};
    struct fuse_args options = FUSE_ARGS_INIT(1, arguments);
    struct fuse *fuse = fuse_new(&options, &operations, sizeof operations, NULL);
    if (!medium || !fuse || fuse_mount(fuse, arguments[1])) {
        perror("disk cannot be mounted");
        return 1;
    }
    /*
     * The last process that leaves a mount namespace unmounts its file systems. If that were this one, it would wait
     * forever for its own responses. So it moves to another namespace.
     */
    if (setns(open(arguments[4], O_RDONLY), CLONE_NEWNS)) {
        perror("mount namespace cannot be changed");
        return 1;
    }
    pthread_t commands;
    return pthread_create(&commands, NULL, serve_commands, NULL) || fuse_loop(fuse);
}
