package io.epona.server.doctor;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Looks at what Linux allows a broker and has done to it. Of other systems it knows nothing. */
final class SystemCheck {
    /** What a broker has open besides its clients: libraries, segments, ports. It also leaves an eighth of the limit free. */
    private static final int OWN_FILES = 200;

    private static final long KIB = 1 << 10;
    private static final long MIB = 1 << 20;
    /** Less than that a JVM does not miss. */
    private static final long LITTLE_SWAP = 16 * MIB;

    private static final long LITTLE_MEMORY = 256 * MIB;
    /** Besides its heap, a JVM takes memory for code, threads and buffers. */
    private static final double HEAP_SHARE = 0.8;

    private static final double THROTTLED_SHARE = 0.05;
    private static final int FEW_PERIODS = 100;
    private static final String SLOW_CLOCKS = "hpet|acpi_pm|jiffies|refined-jiffies";
    private static final String CGROUPS = "sys/fs/cgroup";
    private static final String MEMORY = "memory";

    private final Path root;
    private final String process;
    private final Examination examination;

    /**
     * A check of a system.
     *
     * @param root of its files
     * @param process id of the broker, or {@code self}: this one then stands for it
     */
    SystemCheck(Path root, String process, Examination examination) {
        this.root = root;
        this.process = Files.isReadable(root.resolve("proc/" + process + "/limits")) ? process : "self";
        this.examination = examination;
    }

    /**
     * Notes what there is, and what is too little.
     *
     * @param connections how many clients the broker is to serve
     * @param heap how far its heap may grow
     */
    void run(int connections, long heap) {
        checkClock();
        checkFiles(connections);
        checkMemory(heap);
        checkProcessor();
    }

    private void checkClock() {
        String source = text("sys/devices/system/clocksource/clocksource0/current_clocksource");
        examination.note("clockSource", source.isEmpty() ? null : source.strip());
        if (source.strip().matches(SLOW_CLOCKS)) {
            examination.add(
                    "clock",
                    "is slow to read: source=" + source.strip(),
                    "have the kernel use tsc, or the clock of the virtual machine");
        }
        Path synchronizing = root.resolve("run/systemd/timesync");
        if (Files.isDirectory(synchronizing) && !Files.exists(synchronizing.resolve("synchronized"))) {
            examination.add(
                    "clock",
                    "has not been set by a time server: expiry and delays of messages go by it",
                    "see timedatectl timesync-status");
        }
    }

    private void checkFiles(int connections) {
        Long limit = number("proc/" + process + "/limits", "Max open files +(\\d+)");
        examination.note("openFilesLimit", limit);
        if (limit != null && limit - limit / 8 < connections + OWN_FILES) {
            examination.add(
                    "open files",
                    "are too few for limits.connections: limit=" + limit + " connections=" + connections,
                    "raise it, by ulimit -n or LimitNOFILE= of the service, or lower limits.connections");
        }
    }

    private void checkMemory(long heap) {
        Long total = kib("proc/meminfo", "MemTotal");
        Long available = kib("proc/meminfo", "MemAvailable");
        examination.note("memoryBytes", total);
        examination.note("memoryAvailableBytes", available);
        examination.note("heapLimitBytes", heap);
        if (available != null && available < LITTLE_MEMORY) {
            examination.add(MEMORY, "is nearly used up: availableBytes=" + available, "see what takes it");
        }
        Long limit = null;
        long killed = 0;
        for (Path group : groups(MEMORY)) {
            Long own = number(group + "/memory.max", "(\\d+)");
            Long former = own == null ? number(group + "/memory.limit_in_bytes", "(\\d+)") : own;
            if (former != null && total != null && former < total && (limit == null || former < limit)) {
                limit = former;
            }
            Long kills = number(group + "/memory.events", "(?m)^oom_kill (\\d+)");
            killed = Math.max(killed, kills == null ? 0 : kills);
        }
        examination.note("memoryLimitBytes", limit);
        if (limit != null && heap > HEAP_SHARE * limit) {
            examination.add(
                    MEMORY,
                    "allowed is little more than the heap, so that the system may kill the broker: limitBytes=" + limit
                            + " heapLimitBytes=" + heap,
                    "lower -Xmx in EPONA_JAVA_OPTS, or allow more");
        }
        if (killed > 0) {
            examination.add(
                    MEMORY,
                    "has run out, and the system has killed processes: count=" + killed,
                    "allow more, or lower -Xmx in EPONA_JAVA_OPTS");
        }
        checkSwap();
    }

    private void checkSwap() {
        examination.note("swapBytes", kib("proc/meminfo", "SwapTotal"));
        Long swapped = kib("proc/" + process + "/status", "VmSwap");
        if (swapped != null && swapped > LITTLE_SWAP) {
            examination.add(
                    "swap",
                    "has parts of the broker, which stands still when it needs them: bytes=" + swapped,
                    "free memory, then swapoff -a, or set vm.swappiness=1");
        }
    }

    private void checkProcessor() {
        examination.note("processors", (long) Runtime.getRuntime().availableProcessors());
        for (Path group : groups("cpu")) {
            Long periods = number(group + "/cpu.stat", "(?m)^nr_periods (\\d+)");
            Long throttled = number(group + "/cpu.stat", "(?m)^nr_throttled (\\d+)");
            if (periods != null
                    && throttled != null
                    && throttled > FEW_PERIODS
                    && throttled > THROTTLED_SHARE * periods) {
                examination.add(
                        "processor",
                        "is taken away from the broker time and again: throttled=" + throttled + " periods=" + periods,
                        "raise its quota, such as CPUQuota= of the service or the limit of the container");
                return;
            }
        }
    }

    /** The control groups that a controller has the process in, its own first. */
    private List<Path> groups(String controller) {
        List<Path> groups = new ArrayList<>();
        for (String line : text("proc/" + process + "/cgroup").split("\n")) {
            String[] parts = line.split(":", 3);
            boolean isCommon = parts.length == 3 && parts[1].isEmpty();
            if (isCommon || parts.length == 3 && List.of(parts[1].split(",")).contains(controller)) {
                Path top = Path.of(isCommon ? CGROUPS : CGROUPS + "/" + controller);
                Path group = top.resolve(parts[2].replaceFirst("^/+", "")).normalize();
                while (group != null && group.startsWith(top)) {
                    groups.add(group);
                    group = group.getParent();
                }
            }
        }
        return groups;
    }

    private Long kib(String file, String name) {
        Long found = number(file, "(?m)^" + name + ":\\s+(\\d+) kB");
        return found == null ? null : found * KIB;
    }

    /** The number that a pattern finds in a file; null if there is none, or none that fits. */
    private Long number(String file, String pattern) {
        Matcher matcher = Pattern.compile(pattern).matcher(text(file));
        boolean isFound = matcher.find()
                && matcher.group(1).length() < Long.toString(Long.MAX_VALUE).length();
        return isFound ? Long.valueOf(matcher.group(1)) : null;
    }

    /** Empty if the file is not there or not for this user. */
    private String text(String file) {
        try {
            return Files.readString(root.resolve(file));
        } catch (IOException e) {
            return "";
        }
    }
}
