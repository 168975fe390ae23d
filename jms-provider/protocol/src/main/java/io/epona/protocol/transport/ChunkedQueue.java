package io.epona.protocol.transport;

import java.util.Iterator;
import java.util.NoSuchElementException;

/**
 * A FIFO queue of small, single-use arrays. Storing young objects in a long-lived array costs the garbage collector
 * work for each reference; these arrays die young. Not thread-safe.
 */
public final class ChunkedQueue<E> implements Iterable<E> {
    private static final int PART_LENGTH = 62;

    /** Null until the first element is added. */
    private Part first;

    private Part last;
    private int head;
    private int tail = PART_LENGTH;
    private int size;

    private static final class Part {
        private final Object[] elements = new Object[PART_LENGTH];
        private Part next;
    }

    public int size() {
        return size;
    }

    public boolean isEmpty() {
        return size == 0;
    }

    public void add(E element) {
        if (tail == PART_LENGTH) {
            Part next = new Part();
            if (last == null) {
                first = next;
            } else {
                last.next = next;
            }
            last = next;
            tail = 0;
        }
        last.elements[tail++] = element;
        size++;
    }

    /** Returns the head without removing it, or null. */
    @SuppressWarnings("unchecked")
    public E peek() {
        if (size == 0) {
            return null;
        }
        if (head == PART_LENGTH) {
            Part used = first;
            first = used.next;
            // Unlink the used part. If it was tenured, it would keep all later parts alive through every young
            // collection.
            used.next = null;
            head = 0;
        }
        return (E) first.elements[head];
    }

    /** Removes and returns the head, or null. */
    public E poll() {
        E element = peek();
        if (element != null) {
            first.elements[head++] = null;
            size--;
        }
        return element;
    }

    /** Removes an element at any position, if present. */
    public void remove(E element) {
        for (int left = size; left > 0; left--) {
            E each = poll();
            if (each != element) {
                add(each);
            }
        }
    }

    public void clear() {
        first = null;
        last = null;
        head = 0;
        tail = PART_LENGTH;
        size = 0;
    }

    @Override
    public Iterator<E> iterator() {
        return new Iterator<>() {
            private Part part = first;
            private int at = head;
            private int left = size;

            @Override
            public boolean hasNext() {
                return left > 0;
            }

            @Override
            @SuppressWarnings("unchecked")
            public E next() {
                if (left-- <= 0) {
                    throw new NoSuchElementException("no more elements");
                }
                if (at == PART_LENGTH) {
                    part = part.next;
                    at = 0;
                }
                return (E) part.elements[at++];
            }
        };
    }
}
