package io.epona.perf.machine;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Evicts files from Linux's page cache, and counts the reads that miss it. Neither needs root. */
public final class PageCache {
    private static final long DD_TIMEOUT_S = 60;
    private static final String READ_BYTES = "read_bytes: ";

    private PageCache() {}

    /** Evicts the files below a directory, which may be in use. Has no effect on tmpfs. */
    public static void evict(Path directory) throws IOException, InterruptedException {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
            for (Path entry : entries) {
                if (Files.isDirectory(entry)) {
                    evict(entry);
                } else if (Files.isRegularFile(entry)) {
                    evictFile(entry);
                }
            }
        }
    }

    /** Java has no {@code posix_fadvise}, but GNU dd calls it. It drops only clean pages. */
    private static void evictFile(Path file) throws IOException, InterruptedException {
        try (FileChannel channel = FileChannel.open(file)) {
            channel.force(false);
        } catch (NoSuchFileException _) {
            return;
        }
        Process dd = new ProcessBuilder("dd", "if=" + file, "iflag=nocache", "count=0").start();
        try {
            if (!dd.waitFor(DD_TIMEOUT_S, TimeUnit.SECONDS)) {
                throw new IOException("dd timed out: file=" + file);
            } else if (dd.exitValue() != 0 && Files.exists(file)) {
                String output = new String(dd.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
                throw new IOException(
                        "cannot evict a file, which needs GNU dd: file=" + file + " output=" + output.strip());
            }
        } finally {
            dd.destroyForcibly();
        }
    }

    /** The bytes that a process of this user has read from disks. */
    public static long missedBytes(long pid) throws IOException {
        return Files.readAllLines(Path.of("/proc", Long.toString(pid), "io")).stream()
                .filter(line -> line.startsWith(READ_BYTES))
                .mapToLong(line -> Long.parseLong(line.substring(READ_BYTES.length())))
                .sum();
    }
}
