package io.epona.server.doctor;

import io.epona.journal.DurabilityLevel;
import io.epona.journal.SyncProbe;
import io.epona.journal.disk.DirectoryDisk;
import io.epona.server.shell.ErrorLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** Checks the disk of the data directory: file system type, free space, permissions and fsync latency. */
final class DiskCheck {
    /** At this fsync latency, a synchronous producer is limited to 100 messages per second. */
    private static final long SLOW_NS = TimeUnit.MILLISECONDS.toNanos(10);

    /** The disk counts as nearly full if it has room for fewer segments than this. */
    private static final int FEW_SEGMENTS = 8;

    private static final Pattern REMOTE = Pattern.compile("nfs\\d?|cifs|smb\\w*|9p|fuse\\..*");
    private static final String DISK = "disk";

    private DiskCheck() {}

    /** @param data the data directory, which need not exist yet */
    static void run(Path data, long segmentLength, Examination examination) {
        Path directory = data;
        while (!Files.exists(directory)) {
            directory = directory.getParent();
        }
        examination.note("dataDirectory", data.toString());
        DirectoryDisk disk = new DirectoryDisk(directory);
        try {
            String type = disk.type();
            examination.note("fileSystem", type);
            checkType(type, directory, examination);
            long free = disk.usableSpace();
            examination.note("diskFreeBytes", free);
            if (free < FEW_SEGMENTS * segmentLength) {
                examination.add(DISK, "is nearly full: directory=" + directory + " freeBytes=" + free, "free up disk space");
            }
            if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
                examination.add(
                        DISK,
                        "is not writable by this user: directory=" + directory + " user="
                                + System.getProperty("user.name"),
                        "run this command as the broker's user, and make that user the owner of the directory");
                return;
            }
            checkSync(disk, type, examination);
        } catch (IOException e) {
            examination.add(
                    DISK,
                    "has an I/O error: directory=" + directory + " cause=" + ErrorLine.cause(e),
                    "check the system log");
        }
    }

    private static void checkType(String type, Path directory, Examination examination) {
        if (REMOTE.matcher(type).matches()) {
            examination.add(
                    DISK,
                    "is a network file system: directory=" + directory + " type=" + type,
                    "use a local disk, because file locks and fsync depend on the remote server");
        } else if (type.equals("overlay")) {
            examination.add(
                    DISK,
                    "is ephemeral container storage: directory=" + directory,
                    "mount a volume for the data directory");
        }
    }

    private static void checkSync(DirectoryDisk disk, String type, Examination examination) throws IOException {
        long syncNs =
                SyncProbe.measure(disk, "doctor-" + ProcessHandle.current().pid() + ".tmp");
        examination.note("syncNs", syncNs);
        String warning = SyncProbe.warning(DurabilityLevel.FSYNC, syncNs, type);
        if (warning != null) {
            examination.add(
                    DISK,
                    "loses data on power failure, " + warning + ": type=" + type + " syncNs=" + syncNs,
                    "move the data directory to persistent storage");
        } else if (syncNs > SLOW_NS) {
            examination.add(
                    DISK,
                    "has a high fsync latency, which delays every confirmation: syncNs=" + syncNs,
                    "check for competing writers, or use a disk with power-loss protection");
        }
    }
}
