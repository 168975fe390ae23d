package io.epona.system.fault;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** Draws the faults of a round. */
final class FaultPlan {
    static final List<Fault> CATALOG = Stream.of(
                    ProcessFaults.all(),
                    NetworkFaults.all(),
                    StorageFaults.all(),
                    FullDiskFaults.all(),
                    ClockFaults.all(),
                    List.of(ReloadFaults.BAD_RELOAD))
            .flatMap(List::stream)
            .toList();

    /** The short trial has one fault for each of these. */
    private static final List<String> SHORT = List.of(
            "clock-boot",
            "stuck-idle",
            "pause-leader",
            "partition",
            "one-way",
            "packet-loss",
            "torn-write",
            "flip",
            "truncate",
            "left-behind",
            "stale-disk",
            "full-disk",
            "full-majority",
            "full-backlog");

    private FaultPlan() {}

    /** The order does not depend on what the machine allows, so that a seed means the same everywhere. */
    static List<Fault> draw(FaultSettings settings, Random random) {
        List<Fault> plan = new ArrayList<>();
        do {
            List<Fault> cycle = new ArrayList<>();
            if (settings.kinds().isEmpty()) {
                SHORT.stream()
                        .map(FaultPlan::matching)
                        .forEach(choices -> cycle.add(choices.get(random.nextInt(choices.size()))));
            }
            settings.kinds().forEach(kind -> cycle.addAll(matching(kind)));
            Collections.shuffle(cycle, random);
            plan.addAll(cycle);
        } while (plan.size() < settings.faultCount());
        return settings.faultCount() == 0 ? plan : plan.subList(0, settings.faultCount());
    }

    static List<Fault> matching(String kind) {
        List<Fault> faults =
                CATALOG.stream().filter(fault -> fault.matches(kind)).toList();
        if (faults.isEmpty()) {
            throw new IllegalArgumentException("unknown kind of fault: kind=" + kind + " known="
                    + CATALOG.stream().map(Fault::name).toList());
        }
        return faults;
    }
}
