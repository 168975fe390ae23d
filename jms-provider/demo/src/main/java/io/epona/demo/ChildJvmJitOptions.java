package io.epona.demo;

import java.lang.management.ManagementFactory;
import java.util.List;

/** Passes this JVM's choice of JIT compilers on to the JVMs that it starts. */
public final class ChildJvmJitOptions {
    private ChildJvmJitOptions() {}

    /** Empty unless this JVM was started with such an option. */
    public static List<String> inherited() {
        return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(argument -> argument.startsWith("-XX:TieredStopAtLevel="))
                .toList();
    }
}
