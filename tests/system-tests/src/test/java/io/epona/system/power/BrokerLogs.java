package io.epona.system.power;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Finds damage that the brokers have logged, and that a resync or a quarantine would hide from the clients. */
final class BrokerLogs {
    private static final List<String> DAMAGE = List.of("quarantined", "data that the cluster lacks", "damaged");
    private static final List<String> RESYNC = List.of("node resyncs", "resync begins");

    private final List<Machine> machines;
    private final Set<Machine> excused = new HashSet<>();
    private final Map<Machine, List<String>> excusedLines = new HashMap<>();

    BrokerLogs(List<Machine> machines) {
        this.machines = machines;
    }

    /** Lets a machine resync until the next {@link #check}. */
    void excuseResync(Machine machine) {
        excused.add(machine);
    }

    void check() {
        for (Machine machine : machines) {
            assertEquals(List.of(), lines(machine, DAMAGE), machine + " has found damage");
            List<String> resyncs = lines(machine, RESYNC);
            if (excused.remove(machine)) {
                excusedLines.put(machine, resyncs);
            }
            List<String> known = excusedLines.getOrDefault(machine, List.of());
            assertEquals(
                    List.of(),
                    resyncs.stream().filter(line -> !known.contains(line)).toList(),
                    machine + " resyncs without a cause");
        }
    }

    private static List<String> lines(Machine machine, List<String> texts) {
        return texts.stream()
                .flatMap(text -> machine.node().logged(text).stream())
                .toList();
    }
}
