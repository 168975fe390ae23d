package io.epona.server.doctor;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks the state, clock, resource limits, memory pressure and CPU throttling of a broker's process. Linux only. */
final class SystemCheck {
    /**
     * File descriptors that a broker needs apart from client sockets: libraries, segments and listening ports. The
     * broker also keeps an eighth of the limit in reserve.
     */
    private static final int RESERVED_DESCRIPTORS = 200;

    private static final long KIB = 1 << 10;
    private static final long MIB = 1 << 20;
    /** Swap usage up to this size does not affect a JVM. */
    private static final long SWAP_THRESHOLD = 16 * MIB;

    private static final long MIN_AVAILABLE_MEMORY = 256 * MIB;
    /** A JVM needs memory outside its heap for code, threads and buffers. */
    private static final double HEAP_SHARE = 0.8;

    private static final double THROTTLED_SHARE = 0.05;
    private static final int MIN_THROTTLED_PERIODS = 100;
    private static final String SLOW_CLOCKS = "hpet|acpi_pm|jiffies|refined-jiffies";
    private static final String CGROUPS = "sys/fs/cgroup";
    private static final String MEMORY = "memory";

    private final Path root;
    private final String process;
    private final DoctorReport report;

    /**
     * Creates a check.
     *
     * @param root the root of the file system that contains {@code proc} and {@code sys}
     * @param process the broker's process ID, or {@code self} to check this process in its place
     */
    SystemCheck(Path root, String process, DoctorReport report) {
        this.root = root;
        this.process = Files.isReadable(root.resolve("proc/" + process + "/limits")) ? process : "self";
        this.report = report;
    }

    /**
     * Adds the system's facts and findings to the report.
     *
     * @param connections the configured connection limit
     * @param heap the maximum heap size
     */
    void run(int connections, long heap) {
        checkState();
        checkClock();
        checkFiles(connections);
        checkMemory(heap);
        checkProcessor();
    }

    private void checkState() {
        if (text("proc/" + process + "/status").lines().anyMatch(line -> line.matches("State:\\s+T .*"))) {
            report.addFinding(
                    "process", "is frozen by a signal such as SIGSTOP: pid=" + process, "kill -CONT " + process);
        }
    }

    private void checkClock() {
        String source = text("sys/devices/system/clocksource/clocksource0/current_clocksource");
        report.addFact("clockSource", source.isEmpty() ? null : source.strip());
        if (source.strip().matches(SLOW_CLOCKS)) {
            report.addFinding(
                    "clock",
                    "source is slow: source=" + source.strip(),
                    "configure the kernel to use tsc or the hypervisor's clock source");
        }
        Path synchronizing = root.resolve("run/systemd/timesync");
        if (Files.isReadable(synchronizing) && !Files.isReadable(synchronizing.resolve("synchronized"))) {
            report.addFinding(
                    "clock",
                    "is not synchronized with a time server, which affects message expiry and delivery delays",
                    "check timedatectl timesync-status");
        }
    }

    private void checkFiles(int connections) {
        Long limit = number("proc/" + process + "/limits", "Max open files +(\\d+)");
        report.addFact("openFilesLimit", limit);
        if (limit != null && limit - limit / 8 < connections + RESERVED_DESCRIPTORS) {
            report.addFinding(
                    "open files",
                    "limit is too low for limits.connections: limit=" + limit + " connections=" + connections,
                    "raise it with ulimit -n or the service's LimitNOFILE=, or lower limits.connections");
        }
    }

    private void checkMemory(long heap) {
        Long total = kib("proc/meminfo", "MemTotal");
        Long available = kib("proc/meminfo", "MemAvailable");
        report.addFact("memoryBytes", total);
        report.addFact("memoryAvailableBytes", available);
        report.addFact("heapLimitBytes", heap);
        if (available != null && available < MIN_AVAILABLE_MEMORY) {
            report.addFinding(
                    MEMORY, "is nearly exhausted: availableBytes=" + available, "check which processes use it");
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
        report.addFact("memoryLimitBytes", limit);
        if (limit != null && heap > HEAP_SHARE * limit) {
            report.addFinding(
                    MEMORY,
                    "limit is too close to the heap size, so the OOM killer may stop the broker: limitBytes=" + limit
                            + " heapLimitBytes=" + heap,
                    "lower -Xmx in EPONA_JAVA_OPTS, or raise the memory limit");
        }
        if (killed > 0) {
            report.addFinding(
                    MEMORY,
                    "was exhausted, and the OOM killer stopped processes: count=" + killed,
                    "raise the memory limit, or lower -Xmx in EPONA_JAVA_OPTS");
        }
        checkSwap();
    }

    private void checkSwap() {
        report.addFact("swapBytes", kib("proc/meminfo", "SwapTotal"));
        Long swapped = kib("proc/" + process + "/status", "VmSwap");
        if (swapped != null && swapped > SWAP_THRESHOLD) {
            report.addFinding(
                    "swap",
                    "holds pages of the broker, which stalls when it accesses them: bytes=" + swapped,
                    "free up memory, then run swapoff -a or set vm.swappiness=1");
        }
    }

    private void checkProcessor() {
        report.addFact("processors", (long) Runtime.getRuntime().availableProcessors());
        for (Path group : groups("cpu")) {
            Long periods = number(group + "/cpu.stat", "(?m)^nr_periods (\\d+)");
            Long throttled = number(group + "/cpu.stat", "(?m)^nr_throttled (\\d+)");
            if (periods != null
                    && throttled != null
                    && throttled > MIN_THROTTLED_PERIODS
                    && throttled > THROTTLED_SHARE * periods) {
                report.addFinding(
                        "processor",
                        "is frequently throttled: throttled=" + throttled + " periods=" + periods,
                        "raise the CPU quota, such as the service's CPUQuota= or the container's limit");
                return;
            }
        }
    }

    /** Returns the process's cgroup for a controller, followed by its ancestors. */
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

    /**
     * Returns the number that the pattern captures in a file, or null if there is no match or it is too large for a
     * long.
     */
    private Long number(String file, String pattern) {
        Matcher matcher = Pattern.compile(pattern).matcher(text(file));
        boolean isFound = matcher.find()
                && matcher.group(1).length() < Long.toString(Long.MAX_VALUE).length();
        return isFound ? Long.valueOf(matcher.group(1)) : null;
    }

    /** Returns the file's content, or an empty string if it is missing or unreadable. */
    private String text(String file) {
        try {
            return Files.readString(root.resolve(file));
        } catch (IOException _) {
            return "";
        }
    }
}
