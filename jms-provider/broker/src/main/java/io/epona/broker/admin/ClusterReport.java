package io.epona.broker.admin;

import io.epona.broker.replica.ClusterView;
import io.epona.broker.report.Report;
import io.epona.broker.report.Sheet;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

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
    public void fill(Sheet sheet, String about, long after) {
        views.get().ifPresent(view -> fill(sheet, view, after));
    }

    private static void fill(Sheet sheet, ClusterView view, long first) {
        for (long next = Math.max(0, first); next < view.members().size(); next++) {
            if (sheet.isFull()) {
                sheet.goOnBehind(next);
                return;
            }
            add(sheet, view, view.members().get((int) next));
        }
    }

    private static void add(Sheet sheet, ClusterView view, ClusterView.Member member) {
        ClusterView.Counters counters = view.counters();
        sheet.add(
                (long) member.node(),
                member.address(),
                member.role().label(),
                member.term(),
                member.commitPosition(),
                member.silentMs(),
                (long) member.supportedEffectsVersion(),
                (long) member.activeEffectsVersion(),
                member.isEncrypted(),
                member.alarm(),
                (long) view.node(),
                view.clusterId(),
                counters.elections(),
                counters.resyncs(),
                counters.droppedDatagrams(),
                counters.resyncCopiedBytes(),
                counters.resyncTotalBytes());
    }
}
