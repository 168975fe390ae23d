package io.epona.broker.admin.report;

import io.epona.broker.replica.ClusterView;
import io.epona.broker.runtime.report.Report;
import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.protocol.report.ClusterMemberRow;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Reports a row for each member of the cluster, and none for a single broker. */
public final class ClusterReport implements Report<ClusterMemberRow> {
    private final Supplier<Optional<ClusterView>> views;

    ClusterReport(Supplier<Optional<ClusterView>> views) {
        this.views = views;
    }

    @Override
    public void fill(ReportPageBuilder<ClusterMemberRow> page, String about, long after) {
        views.get().ifPresent(view -> fill(page, view, after));
    }

    private static void fill(ReportPageBuilder<ClusterMemberRow> page, ClusterView view, long first) {
        for (long next = Math.max(0, first); next < view.members().size(); next++) {
            if (page.isFull()) {
                page.continueAfter(next);
                return;
            }
            page.add(row(view, view.members().get((int) next)));
        }
    }

    /** The whole report, which needs no core. */
    public static List<ClusterMemberRow> rows(ClusterView view) {
        return view.members().stream().map(member -> row(view, member)).toList();
    }

    private static ClusterMemberRow row(ClusterView view, ClusterView.Member member) {
        ClusterView.Counters counters = view.counters();
        ClusterView.Fitness fitness = view.fitnessOf(member);
        ClusterView.Disk disk = view.diskOf(member);
        return new ClusterMemberRow(
                member.node(),
                member.address(),
                member.role().label(),
                member.term(),
                member.logPosition(),
                member.silentMs(),
                member.supportedEffectsVersion(),
                member.activeEffectsVersion(),
                member.isEncrypted(),
                member.alarm(),
                member.lagMs(),
                member.echoAgesMs().entrySet().stream()
                        .map(age -> age.getKey() + "=" + age.getValue())
                        .collect(Collectors.joining(",")),
                view.clockOffsetMs(member),
                member.reloadError(),
                view.node(),
                view.clusterId(),
                counters.elections(),
                counters.resyncs(),
                counters.droppedDatagrams(),
                counters.resyncCopiedBytes(),
                counters.resyncTotalBytes(),
                fitness.listenError(),
                fitness.otherAccess(),
                fitness.hasOtherFiles(),
                fitness.inexactCopies(),
                !disk.equals(ClusterView.Disk.UNKNOWN),
                Math.max(0, disk.freeBytes()),
                disk.syncMicros(),
                disk.failingJobs(),
                view.sendErrors().getOrDefault(member.node(), ""));
    }
}
