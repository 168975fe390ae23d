package io.epona.server.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks of a broker's environment that read Linux system files. */
class SystemCheckTest {
    private static final long GIB = 1L << 30;

    @TempDir
    private Path root;

    private void write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), text);
    }

    private List<String> subjects(int connections, long heap) {
        DoctorReport examination = new DoctorReport();
        new SystemCheck(root, "17", examination).run(connections, heap);
        return examination.findings().stream().map(finding -> finding.subject()).toList();
    }

    @Test
    void shouldReportNothingWhenUnknownOrFine() throws IOException {
        assertEquals(List.of(), subjects(10_000, GIB));

        write("proc/17/limits", "Max open files            11657                11657                files\n");
        write("proc/17/cgroup", "0::/system.slice/epona.service\n");
        write("proc/17/status", "State:\tS (sleeping)\nVmSwap:\t       0 kB\n");
        write("proc/meminfo", "MemTotal:       8388608 kB\nMemAvailable:    4194304 kB\nSwapTotal:  0 kB\n");
        write("sys/fs/cgroup/system.slice/epona.service/memory.max", "max\n");
        write("sys/fs/cgroup/system.slice/epona.service/memory.events", "oom 0\noom_kill 0\n");

        assertEquals(List.of(), subjects(10_000, GIB));
        assertEquals(List.of("open files"), subjects(10_001, GIB));
    }

    @Test
    void shouldDetectAFrozenBroker() throws IOException {
        write("proc/17/limits", "");
        write("proc/17/status", "Name:\tjava\nState:\tT (stopped)\n");

        assertEquals(List.of("process"), subjects(10_000, GIB));
    }

    @Test
    void shouldDetectSystemLimitsOnTheBroker() throws IOException {
        write("sys/devices/system/clocksource/clocksource0/current_clocksource", "hpet\n");
        write("proc/17/limits", "Max open files            1024                 1024                 files\n");
        write("proc/17/cgroup", "0::/system.slice/epona.service\n");
        write("proc/17/status", "VmSwap:\t   65536 kB\n");
        write("proc/meminfo", "MemTotal:       8388608 kB\nMemAvailable:    4194304 kB\nSwapTotal:  1048576 kB\n");
        write("sys/fs/cgroup/system.slice/memory.max", GIB + "\n");
        write("sys/fs/cgroup/system.slice/epona.service/memory.max", "max\n");
        write("sys/fs/cgroup/system.slice/epona.service/memory.events", "oom 2\noom_kill 2\n");
        write("sys/fs/cgroup/system.slice/epona.service/cpu.stat", "nr_periods 1000\nnr_throttled 400\n");

        assertEquals(List.of("clock", "open files", "memory", "memory", "swap", "processor"), subjects(10_000, GIB));
    }
}
