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
 * @param floor the most recent Raft log of any member when the current list was adopted. A log that is at least as
 *     recent has every entry that was committed under earlier lists
 * @param term later than every term that had a leader under an earlier list
 * @param pledge the next list, for which this node has promised to stop using the current one; null if there is none
 */
public record RecordedMembers(
        List<MemberList> history, RaftLogExtent floor, long term, Standing standing, MemberList pledge) {
    private static final String NO_PLEDGE = "none";
    private static final Pattern TEXT =
            Pattern.compile("history=(\\S+)\nfloor=(-?\\d+)/(\\d+)\nterm=(-?\\d+)\nstanding=(\\w+)\npledge=(\\S+)\n");

    /** A node's status in the current list. */
    public enum Standing {
        /** The node is a member, and may vote. */
        ADMITTED,
        /**
         * The node is a member, but must not vote until its Raft log has been compared with
         * {@link RecordedMembers#floor}.
         */
        PENDING,
        /** The node is not a member: the current list has its number at another address, or not at all. */
        OUTSIDE
    }

    public RecordedMembers {
        history = List.copyOf(history);
    }

    /** Returns the initial record of a member whose cluster is not known to have had another list. */
    public static RecordedMembers first(MemberList list) {
        return new RecordedMembers(List.of(list), RaftLogExtent.EMPTY, RaftVoteFile.NONE, Standing.ADMITTED, null);
    }

    public MemberList current() {
        return history.getLast();
    }

    /** The number of member lists that the cluster has had, which grows with each change. */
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

    /** Returns a copy with another standing, and without a pledge. */
    public RecordedMembers with(Standing next) {
        return new RecordedMembers(history, floor, term, next, null);
    }

    /** @param list null to withdraw the pledge */
    public RecordedMembers pledgedTo(MemberList list) {
        return new RecordedMembers(history, floor, term, standing, list);
    }

    /** Returns a copy in which the pledged list is the current one, and the node awaits its admission. */
    public RecordedMembers adopted(RaftLogExtent nextFloor, long nextTerm) {
        return new RecordedMembers(
                Stream.concat(history.stream(), Stream.of(pledge)).toList(),
                new RaftLogExtent(nextFloor.lastTerm(), 0, nextFloor.end()),
                nextTerm,
                Standing.PENDING,
                null);
    }

    /** Encodes this record for the node's file and for other nodes. */
    public String text() {
        return "history=" + history.stream().map(MemberList::toString).collect(Collectors.joining(";"))
                + "\nfloor=" + floor.lastTerm() + "/" + floor.end()
                + "\nterm=" + term
                + "\nstanding=" + standing
                + "\npledge=" + (pledge == null ? NO_PLEDGE : pledge) + "\n";
    }

    /** Decodes the result of {@link #text}. Returns empty for any other text. */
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
        } catch (IllegalArgumentException | IndexOutOfBoundsException _) {
            return Optional.empty();
        }
    }
}
