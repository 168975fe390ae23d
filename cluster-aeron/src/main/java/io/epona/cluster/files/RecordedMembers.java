package io.epona.cluster.files;

import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.MemberList;
import io.epona.cluster.log.RaftLogExtent;
import io.epona.cluster.log.RaftVoteFile;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A node's durable record of its cluster's member list.
 *
 * @param history every list that the cluster has had, the current one last
 * @param floor the most recent log when the current list was adopted; one as recent has all that earlier lists have committed
 * @param term later than every term that had a leader under an earlier list
 * @param pledge the list for which this node has left the current one; null if there is none
 */
public record RecordedMembers(
        List<MemberList> history, RaftLogExtent floor, long term, Standing standing, MemberList pledge) {
    private static final String NO_PLEDGE = "none";
    private static final Pattern TEXT =
            Pattern.compile("history=(\\S+)\nfloor=(-?\\d+)/(\\d+)\nterm=(-?\\d+)\nstanding=(\\w+)\npledge=(\\S+)\n");

    /** A node's status in the current list. */
    public enum Standing {
        /** It may vote. */
        ADMITTED,
        /** It is a member, but must not vote before its log was compared with the floor. */
        PENDING,
        /** The node is not a member: the current list has its number at another address, or not at all. */
        OUTSIDE
    }

    public RecordedMembers {
        history = List.copyOf(history);
    }

    /** Of a member of a cluster that is not known to have had another list. */
    public static RecordedMembers first(MemberList list) {
        return new RecordedMembers(List.of(list), RaftLogExtent.EMPTY, RaftVoteFile.NONE, Standing.ADMITTED, null);
    }

    public MemberList current() {
        return history.get(history.size() - 1);
    }

    /** Grows with each change. */
    public int generation() {
        return history.size();
    }

    /** Whether the node may start Aeron with this list, without asking another node. */
    public boolean admits(MemberList list) {
        return standing == Standing.ADMITTED && pledge == null && current().equals(list);
    }

    /** Whether this number or this address was ever in a list, so that a node there may have a record of its own. */
    public boolean hasHad(int node, MemberEndpoints address) {
        return history.stream()
                .anyMatch(list -> node < list.size() || list.addresses().contains(address));
    }

    /** Without a pledge. */
    public RecordedMembers with(Standing next) {
        return new RecordedMembers(history, floor, term, next, null);
    }

    /** @param list null to withdraw the pledge */
    public RecordedMembers pledgedTo(MemberList list) {
        return new RecordedMembers(history, floor, term, standing, list);
    }

    /** With the pledged list as the current one. */
    public RecordedMembers adopted(RaftLogExtent nextFloor, long nextTerm) {
        return new RecordedMembers(
                Stream.concat(history.stream(), Stream.of(pledge)).toList(),
                new RaftLogExtent(nextFloor.lastTerm(), 0, nextFloor.end()),
                nextTerm,
                Standing.PENDING,
                null);
    }

    /** The form on disk and between nodes. */
    public String text() {
        return "history=" + history.stream().map(MemberList::toString).collect(Collectors.joining(";"))
                + "\nfloor=" + floor.lastTerm() + "/" + floor.end()
                + "\nterm=" + term
                + "\nstanding=" + standing
                + "\npledge=" + (pledge == null ? NO_PLEDGE : pledge) + "\n";
    }

    /** Empty unless it is the result of {@link #text}. */
    public static Optional<RecordedMembers> parse(String text) {
        Matcher found = TEXT.matcher(text);
        if (!found.matches()) {
            return Optional.empty();
        }
        try {
            return Optional.of(new RecordedMembers(
                    Stream.of(found.group(1).split(";", -1))
                            .map(MemberList::parse)
                            .toList(),
                    new RaftLogExtent(Long.parseLong(found.group(2)), 0, Long.parseLong(found.group(3))),
                    Long.parseLong(found.group(4)),
                    Standing.valueOf(found.group(5)),
                    found.group(6).equals(NO_PLEDGE) ? null : MemberList.parse(found.group(6))));
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            return Optional.empty();
        }
    }
}
