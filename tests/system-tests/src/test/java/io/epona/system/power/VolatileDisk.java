package io.epona.system.power;

import io.epona.harness.ChildProcess;
import io.epona.system.fault.SystemCommands;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A real file system on a loop device over {@code volatile-disk.c}, which describes the commands. It needs a process
 * with a mount namespace of its own, and lasts as long as that: the program exits with its parent, the mounts end with
 * the namespace, and the loop device frees itself once it is unmounted. Confined to one thread.
 */
final class VolatileDisk {
    private static final String SOURCE = "volatile-disk.c";
    private static final int SIZE_MIB = 1024;
    private static final long RESPONSE_TIMEOUT_S = 60;

    private final BlockingQueue<String> responses = new LinkedBlockingQueue<>();
    private final ChildProcess process;
    private final Path image;
    private final Path mountPoint;
    private final FileSystemType type;

    /** The counts cover the disk's whole life. */
    record Status(boolean isCut, long failedWrites, long droppedBytes) {}

    /** Formats a new disk, and mounts it. */
    VolatileDisk(Path program, Path mountPoint, FileSystemType type, int seed)
            throws IOException, InterruptedException {
        this.mountPoint = mountPoint;
        this.type = type;
        image = Files.createFile(mountPoint.resolveSibling(mountPoint.getFileName() + ".img"));
        String outerNamespace =
                "/proc/" + ProcessHandle.current().parent().orElseThrow().pid() + "/ns/mnt";
        ProcessBuilder builder =
                new ProcessBuilder(program.toString(), image.toString(), "" + SIZE_MIB, "" + seed, outerNamespace);
        process = ChildProcess.start(builder.redirectErrorStream(true), 0, responses::add);
        // The first response shows that the image is there.
        status();
        SystemCommands.run("sh", "-c", type.mkfs() + " \"$0\" && sync \"$0\"", image.toString());
        mount();
    }

    /** Compiles the program into a directory, and returns its path. */
    static Path compile(Path directory) throws IOException, InterruptedException {
        Path source = directory.resolve(SOURCE);
        Path program = directory.resolve("volatile-disk");
        try (InputStream text = VolatileDisk.class.getResourceAsStream(SOURCE)) {
            Files.copy(text, source);
        }
        SystemCommands.run(
                "cc", "-O2", "-D_FILE_OFFSET_BITS=64", "-pthread", "-o", "" + program, "" + source, "-lfuse3");
        return program;
    }

    Status status() {
        return execute("status");
    }

    void setFlushLatency(int latencyUs) {
        execute("latency " + latencyUs);
    }

    /** Fails one write that contains a text, after so many others that contain it. */
    void failWrite(String text, int skipCount) {
        execute("fail " + skipCount + " " + text);
    }

    /** Cancels the faults that have not struck yet, and lets requests that hang go on. */
    void heal() {
        execute("heal");
    }

    /** Cuts the power during the flush of a write that contains a text, after so many such flushes. */
    void cutPowerAt(String text, int skipCount) {
        execute("aim " + skipCount + " " + text);
    }

    /** From now on, requests hang. */
    void cutPower() {
        execute("cut");
    }

    /** Fails the requests that hang, and all later ones. Kill their processes first, or they would see the errors. */
    void failRequests() {
        execute("off");
    }

    int atomicWriteLength() {
        return type.atomicWriteLength();
    }

    /** Discards the page cache and a part of the disk's cache. No file may be open. */
    void restorePower(int survivalPercent, int pieceLength) throws IOException, InterruptedException {
        SystemCommands.run("umount", mountPoint.toString());
        execute("on " + survivalPercent + " " + pieceLength);
    }

    void mount() throws IOException, InterruptedException {
        SystemCommands.run("mount", "-o", "loop,noatime", image.toString(), mountPoint.toString());
    }

    private Status execute(String command) {
        String response;
        try {
            process.write(command + "\n");
            response = responses.poll(RESPONSE_TIMEOUT_S, TimeUnit.SECONDS);
        } catch (IOException e) {
            throw new UncheckedIOException("disk has exited: output=" + responses, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for the disk", e);
        }
        if (response == null || !response.matches("[01] \\d+ \\d+")) {
            throw new IllegalStateException("disk command failed: command=" + command + " response=" + response);
        }
        String[] fields = response.split(" ");
        return new Status(fields[0].equals("1"), Long.parseLong(fields[1]), Long.parseLong(fields[2]));
    }
}
