package io.epona.broker.message.collections;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * Members that take turns, in a ring. A member that has nothing to do may <em>sleep</em>: it keeps its place, but
 * {@link #pass} skips it without a visit. So the order of the turns is the same as if nobody slept, and their cost
 * depends on the members that are awake.
 *
 * @param <T> the type of the members
 */
public final class RoundRobinLine<T extends RoundRobinLine.Member> {
    private static final Comparator<Member> BY_LABEL = (one, other) -> Long.compare(one.label, other.label);

    private Member first;
    private int size;
    /** The first member that has passed since {@link #beginLap}, or null. */
    private Member lapStart;
    /** The members that are awake, ordered by label. Null until one sleeps; there are no labels until then. */
    private List<Member> awake;

    /** The links of an object that can be in one line. */
    public static class Member {
        private Member previous;
        private Member next;
        /** Increases along the ring, and overflows once. */
        private long label;

        private boolean isAsleep;

        protected Member() {}

        public final boolean isInLine() {
            return next != null;
        }
    }

    public int size() {
        return size;
    }

    /** The member whose turn is next, which may be asleep; null if there is none. */
    @SuppressWarnings("unchecked")
    public T first() {
        return (T) first;
    }

    /** The line must not be empty. */
    @SuppressWarnings("unchecked")
    public T last() {
        return (T) first.previous;
    }

    /** Adds a member, which is awake. */
    public void addLast(T added) {
        Member member = added;
        assert !member.isInLine();
        member.previous = first == null ? member : first.previous;
        first = first == null ? member : first;
        member.next = first;
        member.previous.next = member;
        first.previous = member;
        size++;
        if (awake != null) {
            long halfGap = (first.label - member.previous.label) >>> 1;
            if (halfGap == 0) {
                relabel();
            } else {
                member.label = member.previous.label + halfGap;
                awake.add(-search(member) - 1, member);
            }
        }
    }

    private void relabel() {
        awake.clear();
        long step = Long.divideUnsigned(-1L, size);
        Member member = first;
        for (int i = 0; i < size; i++) {
            member.label = Long.MIN_VALUE + i * step;
            if (!member.isAsleep) {
                awake.add(member);
            }
            member = member.next;
        }
    }

    private int search(Member member) {
        return Collections.binarySearch(awake, member, BY_LABEL);
    }

    /** Removes a member of the line, and returns it. */
    public T remove(T removed) {
        Member member = removed;
        if (awake != null && !member.isAsleep) {
            awake.remove(search(member));
        }
        member.previous.next = member.next;
        member.next.previous = member.previous;
        if (--size == 0) {
            first = null;
            awake = null;
        } else if (first == member) {
            first = member.next;
        }
        lapStart = lapStart == member ? null : lapStart;
        member.previous = null;
        member.next = null;
        member.isAsleep = false;
        return removed;
    }

    /** Moves the first member to the end. */
    public void rotate() {
        first = first.next;
    }

    /** Rotates until this member of the line is the first. */
    public void rotateTo(T member) {
        first = member;
    }

    /** Begins a search for a member that has something to do. */
    public void beginLap() {
        lapStart = null;
    }

    /** Whether any member has passed since {@link #beginLap}. */
    public boolean hasPassed() {
        return lapStart != null;
    }

    /** Whether all members have passed or sleep. The line is then in the order in which the lap began. */
    public boolean isLapComplete() {
        return lapStart == first;
    }

    /** The first member gives up its turn. Rotates to the next one that is awake, but not beyond the end of the lap. */
    public void pass() {
        lapStart = lapStart == null ? first : lapStart;
        if (!first.next.isAsleep) {
            rotate();
        } else if (awake.isEmpty()) {
            first = lapStart;
        } else {
            int at = search(first);
            Member next = awake.get((at >= 0 ? at + 1 : -at - 1) % awake.size());
            long origin = first.label + 1;
            first = Long.compareUnsigned(next.label - origin, lapStart.label - origin) < 0 ? next : lapStart;
        }
    }

    /** Makes {@link #pass} skip a member until {@link #wake}. */
    public void skipUntilWoken(Member member) {
        if (size > 1 && member.isInLine() && !member.isAsleep) {
            if (awake == null) {
                awake = new ArrayList<>();
                relabel();
            }
            awake.remove(search(member));
            member.isAsleep = true;
        }
    }

    public void wake(Member member) {
        if (member.isAsleep) {
            member.isAsleep = false;
            awake.add(-search(member) - 1, member);
        }
    }
}
