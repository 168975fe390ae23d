package io.epona.broker.admin.report;

import io.epona.broker.replica.ClusterView;
import io.epona.broker.runtime.report.Report;
import io.epona.broker.runtime.report.ReportPageBuilder;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Has a row for each member of the cluster, and none for a single broker. The columns from {@code reportedBy} on describe the
 * reporting node, and are the same in each row.
 */
final class ClusterReport implements Report {
    private static final List<String> COLUMNS = List.of(
            "node",
            "address",
            "role",
            "term",
            "logPosition",
            "silentMs",
            "supportedEffectsVersion",
            "effectsVersion",
            "encrypted",
            "alarm",
            "lagMs",
            "echoAgesMs",
            "clockOffsetMs",
            "reloadError",
            "reportedBy",
            "clusterId",
            "elections",
            "resyncs",
            "droppedDatagrams",
            "resyncCopiedBytes",
            "resyncTotalBytes");

    private final Supplier<Optional<ClusterView>> views;

    ClusterReport(Supplier<Optional<ClusterView>> views) {
        this.views = views;
    }

    @Override
    public List<String> columns() {
        return COLUMNS;
    }

    @Override
    public void fill(ReportPageBuilder page, String about, long after) {
        views.get().ifPresent(view -> fill(page, view, after));
    }

    private static void fill(ReportPageBuilder page, ClusterView view, long first) {
        for (long next = Math.max(0, first); next < view.members().size(); next++) {
            if (page.isFull()) {
                page.continueAfter(next);
                return;
            }
            add(page, view, view.members().get((int) next));
        }
    }

    private static void add(ReportPageBuilder page, ClusterView view, ClusterView.Member member) {
        ClusterView.Counters counters = view.counters();
        page.add(
                (long) member.node(),
                member.address(),
                member.role().label(),
                member.term(),
                member.logPosition(),
                member.silentMs(),
                (long) member.supportedEffectsVersion(),
                (long) member.activeEffectsVersion(),
                member.isEncrypted(),
                member.alarm(),
                member.lagMs(),
                member.echoAgesMs().entrySet().stream()
                        .map(age -> age.getKey() + "=" + age.getValue())
                        .collect(Collectors.joining(",")),
                view.clockOffsetMs(member),
                member.reloadError(),
                (long) view.node(),
                view.clusterId(),
                counters.elections(),
                counters.resyncs(),
                counters.droppedDatagrams(),
                counters.resyncCopiedBytes(),
                counters.resyncTotalBytes());
    }
}
