package io.epona.cluster.base;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A value of {@code cluster.members}: the addresses of the nodes, by their numbers. */
public record MemberList(List<MemberEndpoints> addresses) {
    /** The size of the smallest cluster. */
    public static final int MIN_SIZE = 3;

    /** The field of {@link MemberEndpoints#describe} with the consensus endpoint. */
    private static final int CONSENSUS_FIELD = 2;

    private static final Pattern MEMBER_SEPARATOR = Pattern.compile("\\|");

    public MemberList {
        addresses = List.copyOf(addresses);
    }

    /**
     * Reads the form of {@link NodeSettings#describe}, in which nodes of all releases report their list.
     *
     * @throws IllegalArgumentException if it is not in that form
     */
    public static MemberList ofDescription(String description) {
        try {
            return new MemberList(MEMBER_SEPARATOR
                    .splitAsStream(description)
                    .map(member -> MemberEndpoints.ofConsensusEndpoint(member.split(",")[CONSENSUS_FIELD]))
                    .toList());
        } catch (IndexOutOfBoundsException e) {
            throw new IllegalArgumentException("member list is unreadable: members=" + description, e);
        }
    }

    /** Reads the result of {@link #toString}. */
    public static MemberList parse(String text) {
        return new MemberList(Stream.of(text.split(","))
                .map(member -> {
                    int colon = member.lastIndexOf(':');
                    return new MemberEndpoints(
                            member.substring(0, colon), Integer.parseInt(member.substring(colon + 1)));
                })
                .toList());
    }

    public int size() {
        return addresses.size();
    }

    public int quorum() {
        return size() / 2 + 1;
    }

    public MemberEndpoints address(int node) {
        return addresses.get(node);
    }

    public boolean has(int node, MemberEndpoints address) {
        return node < size() && address(node).equals(address);
    }

    /** Whether the members that are not in the other list are a quorum of this one. */
    public boolean hasQuorumWithout(MemberList other) {
        return addresses.stream()
                        .filter(address -> !other.addresses.contains(address))
                        .count()
                >= quorum();
    }

    /** The members with numbers below this count. */
    public MemberList first(int count) {
        return new MemberList(addresses.subList(0, count));
    }

    /** Returns the list in the syntax of Aeron's cluster members. */
    public String describe() {
        return describe(IntStream.range(0, size()).boxed().toList());
    }

    /** Like {@link #describe()}, for the members with these numbers. */
    public String describe(List<Integer> nodes) {
        return nodes.stream().map(node -> address(node).describe(node)).collect(Collectors.joining("|"));
    }

    /** Returns the list in the syntax of {@code cluster.members}. */
    @Override
    public String toString() {
        return addresses.stream().map(MemberEndpoints::text).collect(Collectors.joining(","));
    }
}
