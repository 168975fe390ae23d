package io.epona.server.cluster;

import io.epona.broker.replica.ClusterView;
import io.epona.server.monitor.ClusterHealthFindings;
import io.epona.server.monitor.ClusterStatusRow;
import io.epona.server.text.CliTextTable;
import java.io.PrintWriter;
import java.util.Locale;

/** Prints the status of a cluster as a table. */
final class ClusterStatusTable {
    private ClusterStatusTable() {}

    static void print(ClusterView view, PrintWriter out) {
        out.println(
                view.leader().map(leader -> "node " + leader.node() + " leads").orElse("no node leads"));
        CliTextTable table = new CliTextTable("node", "address", "behind", "silent ms", "supports", "role", "term");
        for (ClusterView.Member member : view.members()) {
            int supported = member.supportedEffectsVersion();
            table.add(
                    member.node(),
                    member.address(),
                    view.lag(member),
                    member.silentMs(),
                    supported == 0 ? "unknown" : supported,
                    member.role().label(),
                    member.term() < 0 ? "unknown" : member.term());
        }
        table.print(out);
        ClusterStatusRow.activeEffectsVersion(view)
                .ifPresent(version -> out.println("effects version " + version + " is active"));
        ClusterHealthFindings.in(view).forEach(finding -> out.println(finding.line()));
    }

    static void printDisks(ClusterView view, PrintWriter out) {
        CliTextTable table = new CliTextTable("node", "free MiB", "fsync ms");
        for (ClusterView.Member member : view.members()) {
            ClusterView.Disk disk = view.diskOf(member);
            table.add(
                    member.node(),
                    disk.freeBytes() < 0 ? "unknown" : disk.freeBytes() >> 20,
                    disk.syncMicros() == 0 ? "unknown" : String.format(Locale.ROOT, "%.2f", disk.syncMicros() / 1e3));
        }
        table.print(out);
    }
}
