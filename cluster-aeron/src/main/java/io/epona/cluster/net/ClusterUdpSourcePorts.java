package io.epona.cluster.net;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The local ports of a node's sending sockets, for a firewall that does not track connections.
 *
 * @param first 0 lets the system choose
 */
public record ClusterUdpSourcePorts(int first, int last) {
    /** Whatever the system chooses. */
    public static final ClusterUdpSourcePorts ANY = new ClusterUdpSourcePorts(0, 0);

    /** Enough for seven members that catch up at once, while closed sockets linger. */
    private static final int MIN_COUNT = 32;

    private static final int LAST_PORT = 65_535;

    /**
     * Reads a range such as {@code 7680-7711}; empty for {@link #ANY}.
     *
     * @throws IllegalArgumentException if it is none, or too small
     */
    public static ClusterUdpSourcePorts parse(String text) {
        if (text.isEmpty()) {
            return ANY;
        }
        Matcher range = Pattern.compile("(\\d{1,5}) *- *(\\d{1,5})").matcher(text);
        int first = range.matches() ? Integer.parseInt(range.group(1)) : 0;
        int last = range.matches() ? Integer.parseInt(range.group(2)) : 0;
        if (first < 1 || last > LAST_PORT || last - first + 1 < MIN_COUNT) {
            throw new IllegalArgumentException("not a range of at least " + MIN_COUNT + " ports: cluster.sourcePorts="
                    + text + " example=7680-7711");
        }
        return new ClusterUdpSourcePorts(first, last);
    }
}
