package io.epona.broker.replica;

import java.util.ArrayDeque;

/**
 * Where batches end in this node's log, of some of them: positions differ from node to node, and places do not, so the leader
 * names a place when it drops the start of the log. Not thread-safe.
 */
final class LogMarks {
    private final ArrayDeque<Mark> marks = new ArrayDeque<>();
    private final int spacing;

    private record Mark(Place place, long position) {}

    /** @param spacing so much of the log lies between two marks, at least */
    LogMarks(int spacing) {
        this.spacing = spacing;
    }

    /** A batch ends there, behind all others. */
    void add(Place place, long position) {
        if (place.equals(Place.START)) {
            // The journal has become the initial state of a new cluster.
            marks.clear();
        } else if (marks.isEmpty() || position - marks.getLast().position() >= spacing) {
            marks.addLast(new Mark(place, position));
        }
    }

    /** The last batch that is known to end before a position, {@link Place#START} if none is. */
    Place lastBefore(long position) {
        Place found = Place.START;
        for (Mark mark : marks) {
            if (mark.position() >= position) {
                break;
            }
            found = mark.place();
        }
        return found;
    }

    /** Where the last batch ends that is known and not behind a place; -1 if there is none. Those before are forgotten. */
    long takeUpTo(Place place) {
        long position = -1;
        while (!marks.isEmpty() && marks.getFirst().place().compareTo(place) <= 0) {
            position = marks.removeFirst().position();
        }
        return position;
    }
}
