package io.epona.server.doctor;

import io.epona.files.FileStatus;
import io.epona.journal.DurabilityLevel;
import io.epona.journal.FsyncLatencyProbe;
import io.epona.journal.disk.FileSystemDirectory;
import io.epona.server.shell.CommandErrorReporter;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** Checks the disk of the data directory: file system type, free space, permissions and fsync latency. */
final class DiskCheck {
    /** At this fsync latency, a synchronous producer is limited to 100 messages per second. */
    private static final long SLOW_SYNC_NS = TimeUnit.MILLISECONDS.toNanos(10);

    /** The disk counts as nearly full if it has room for fewer segments than this. */
    private static final int MIN_FREE_SEGMENTS = 8;

    private static final Pattern REMOTE = Pattern.compile("nfs\\d?|cifs|smb\\w*|9p|fuse\\..*");
    private static final String DISK = "disk";

    private DiskCheck() {}

    /** @param data the data directory, which need not exist yet */
    static void run(Path data, long segmentLength, DoctorReport report) {
        Path directory = data;
        report.addFact("dataDirectory", data.toString());
        try {
            directory = FileStatus.nearestExisting(data);
            FileSystemDirectory disk = new FileSystemDirectory(directory);
            String type = disk.type();
            report.addFact("fileSystem", type);
            checkType(type, directory, report);
            long free = disk.usableSpace();
            report.addFact("diskFreeBytes", free);
            if (free < MIN_FREE_SEGMENTS * segmentLength) {
                report.addFinding(
                        DISK, "is nearly full: directory=" + directory + " freeBytes=" + free, "free up disk space");
            }
            if (!FileStatus.isDirectory(directory) || !Files.isWritable(directory)) {
                reportNotWritable(directory, report);
                return;
            }
            checkSync(disk, type, report);
        } catch (AccessDeniedException _) {
            reportNotWritable(directory, report);
        } catch (IOException e) {
            report.addFinding(
                    DISK,
                    "has an I/O error: directory=" + directory + " cause=" + CommandErrorReporter.cause(e),
                    "check the system log");
        }
    }

    private static void reportNotWritable(Path directory, DoctorReport report) {
        report.addFinding(
                DISK,
                "is not writable by this user: directory=" + directory + " user=" + System.getProperty("user.name"),
                "run this command as the broker's user, and make that user the owner of the directory");
    }

    private static void checkType(String type, Path directory, DoctorReport report) {
        if (REMOTE.matcher(type).matches()) {
            report.addFinding(
                    DISK,
                    "is a network file system: directory=" + directory + " type=" + type,
                    "use a local disk, because file locks and fsync depend on the remote server");
        } else if (type.equals("overlay")) {
            report.addFinding(
                    DISK,
                    "is ephemeral container storage: directory=" + directory,
                    "mount a volume for the data directory");
        }
    }

    private static void checkSync(FileSystemDirectory disk, String type, DoctorReport report) throws IOException {
        long syncNs = FsyncLatencyProbe.measure(
                disk, "doctor-" + ProcessHandle.current().pid() + ".tmp");
        report.addFact("syncNs", syncNs);
        String warning = FsyncLatencyProbe.warning(DurabilityLevel.FSYNC, syncNs, type);
        if (warning != null) {
            report.addFinding(
                    DISK,
                    "loses data on power failure, " + warning + ": type=" + type + " syncNs=" + syncNs,
                    "move the data directory to persistent storage");
        } else if (syncNs > SLOW_SYNC_NS) {
            report.addFinding(
                    DISK,
                    "has a high fsync latency, which delays every confirmation: syncNs=" + syncNs,
                    "check for competing writers, or use a disk with power-loss protection");
        }
    }
}
