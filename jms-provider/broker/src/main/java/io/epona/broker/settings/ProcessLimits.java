package io.epona.broker.settings;

import com.sun.management.UnixOperatingSystemMXBean;
import io.epona.files.FileStatus;
import io.epona.protocol.transport.SocketResourceBudgets;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The limits that the operating system and the JVM set for this process. Thread-safe; not public API. */
public final class ProcessLimits {
    private static final Pattern OPEN_FILES = Pattern.compile("Max open files +(\\d+)");

    private ProcessLimits() {}

    /** In bytes. */
    public static long maxDirectMemory() {
        return SocketResourceBudgets.maxDirectMemory();
    }

    /** {@link Integer#MAX_VALUE} if there is no limit or it is not known. */
    public static long maxOpenFiles() {
        try {
            // The management beans would lengthen every start.
            Matcher limit = OPEN_FILES.matcher(Files.readString(Path.of("/proc/self/limits")));
            return limit.find() ? Long.parseLong(limit.group(1)) : Integer.MAX_VALUE;
        } catch (IOException _) {
            return maxOpenFilesOfBean();
        }
    }

    private static long maxOpenFilesOfBean() {
        try {
            return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                            && unix.getMaxFileDescriptorCount() > 0
                    ? unix.getMaxFileDescriptorCount()
                    : Integer.MAX_VALUE;
        } catch (NoClassDefFoundError _) {
            // The runtime image has no management modules.
            return Integer.MAX_VALUE;
        }
    }

    /** 0 if it is not known. */
    static int openFileCount() {
        try {
            return FileStatus.list(Path.of("/dev/fd")).size();
        } catch (IOException _) {
            return 0;
        }
    }
}
