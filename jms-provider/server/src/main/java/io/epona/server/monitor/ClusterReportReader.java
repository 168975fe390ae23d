package io.epona.server.monitor;

import io.epona.broker.replica.ClusterView;
import io.epona.broker.replica.ClusterView.Role;
import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.report.ClusterMemberRow;
import io.epona.protocol.report.ReportType;
import io.epona.server.shell.BrokerReports;
import jakarta.jms.JMSException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Reads the leader's view of its cluster from the report {@code cluster}. */
public final class ClusterReportReader {
    private ClusterReportReader() {}

    /** Blocks. Empty for a single broker. */
    public static Optional<ClusterView> read(EponaAdmin admin) throws JMSException {
        return of(BrokerReports.list(admin, ReportType.CLUSTER, ""));
    }

    /** Empty without rows. */
    public static Optional<ClusterView> of(List<ClusterMemberRow> rows) {
        return rows.isEmpty() ? Optional.empty() : Optional.of(view(rows));
    }

    private static ClusterView view(List<ClusterMemberRow> rows) {
        ClusterMemberRow first = rows.getFirst();
        return new ClusterView(
                first.reportedBy(),
                first.clusterId(),
                rows.stream().map(ClusterReportReader::member).toList(),
                new ClusterView.Counters(
                        first.elections(),
                        first.resyncs(),
                        first.droppedDatagrams(),
                        first.resyncCopiedBytes(),
                        first.resyncTotalBytes()),
                rows.stream().collect(Collectors.toMap(ClusterMemberRow::node, ClusterMemberRow::clockOffsetMs)),
                rows.stream().collect(Collectors.toMap(ClusterMemberRow::node, ClusterReportReader::fitness)),
                rows.stream()
                        .filter(ClusterMemberRow::hasDisk)
                        .collect(Collectors.toMap(ClusterMemberRow::node, ClusterReportReader::disk)),
                rows.stream()
                        .filter(row -> !row.sendErrors().isEmpty())
                        .collect(Collectors.toMap(ClusterMemberRow::node, ClusterMemberRow::sendErrors)));
    }

    private static ClusterView.Disk disk(ClusterMemberRow row) {
        return new ClusterView.Disk(row.diskFreeBytes(), row.syncMicros(), row.failingJobs());
    }

    private static ClusterView.Fitness fitness(ClusterMemberRow row) {
        return new ClusterView.Fitness(row.listenError(), row.otherAccess(), row.hasOtherFiles(), row.inexactCopies());
    }

    private static ClusterView.Member member(ClusterMemberRow row) {
        return new ClusterView.Member(
                row.node(),
                row.address(),
                role(row.role()),
                row.term(),
                row.logPosition(),
                row.silentMs(),
                row.supportedEffectsVersion(),
                row.effectsVersion(),
                row.isEncrypted(),
                row.alarm(),
                row.lagMs(),
                Arrays.stream(row.echoAgesMs().split(","))
                        .filter(age -> !age.isEmpty())
                        .map(age -> age.split("="))
                        .collect(Collectors.toMap(age -> Integer.valueOf(age[0]), age -> Long.valueOf(age[1]))),
                row.reloadError());
    }

    /** A role that a later release has added must not count towards the quorum. */
    private static Role role(String label) {
        return Arrays.stream(Role.values())
                .filter(role -> role.label().equals(label))
                .findFirst()
                .orElse(Role.STARTING);
    }
}
