package io.epona.cluster.peer;

import io.epona.cluster.base.ChecksummedFile;
import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.MemberList;
import io.epona.cluster.base.Membership;
import io.epona.cluster.base.MembershipStore;
import io.epona.cluster.files.MemberListFile;
import io.epona.cluster.files.RecordedMembers;
import io.epona.files.FileStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds out whether the cluster of a stopped node goes on without it. */
public final class RunningMembers {
    private RunningMembers() {}

    /**
     * Asks the members that a node's files name. Blocks for up to 1.5 s for each that does not respond.
     *
     * @return the members that have their journals open, if those are a quorum. None if all members respond: the
     *     directory is then a copy, or its node is running
     */
    public static List<String> quorumWithout(Path data) throws IOException {
        MemberList members = members(data.resolve("cluster"));
        List<String> running = new ArrayList<>();
        boolean isAnyDown = false;
        for (MemberEndpoints member : members.addresses()) {
            Optional<NodeFormatVersions> format = PeerConnection.format(member);
            isAnyDown |= format.isEmpty();
            if (format.isPresent() && format.get().active() != NodeFormatVersions.NOT_OPEN) {
                running.add(member.text());
            }
        }
        return isAnyDown && running.size() >= members.quorum() ? running : List.of();
    }

    /**
     * Reads the member list from a node's files. It is empty if they are missing or damaged, which must not prevent a
     * recovery.
     */
    public static MemberList members(Path cluster) throws IOException {
        Path committed = MembershipStore.file(cluster);
        Optional<MemberList> members = FileStatus.exists(committed)
                ? ChecksummedFile.read(committed).map(Membership::parse).map(Membership::members)
                : MemberListFile.read(cluster).map(RecordedMembers::current);
        return members.orElse(new MemberList(List.of()));
    }
}
