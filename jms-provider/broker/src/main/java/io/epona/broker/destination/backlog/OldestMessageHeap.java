package io.epona.broker.destination.backlog;

import java.util.Arrays;

/** A binary heap of message numbers, the earliest arrival on top; of equal arrivals, the lowest number. */
final class OldestMessageHeap {
    private static final int INITIAL_CAPACITY = 4;

    private long[] arrivals = new long[INITIAL_CAPACITY];
    private long[] numbers = new long[INITIAL_CAPACITY];
    private int size;

    /** Whether the first message arrived before the second. */
    static boolean isBefore(long arrival, long number, long otherArrival, long otherNumber) {
        return arrival < otherArrival || arrival == otherArrival && number < otherNumber;
    }

    int size() {
        return size;
    }

    long firstArrival() {
        return arrivals[0];
    }

    long firstNumber() {
        return numbers[0];
    }

    void add(long arrival, long number) {
        if (size == numbers.length) {
            resize(2 * size);
        }
        int child = size++;
        while (child > 0) {
            int parent = (child - 1) / 2;
            if (!isBefore(arrival, number, arrivals[parent], numbers[parent])) {
                break;
            }
            put(child, arrivals[parent], numbers[parent]);
            child = parent;
        }
        put(child, arrival, number);
    }

    void removeFirst() {
        size--;
        long arrival = arrivals[size];
        long number = numbers[size];
        int parent = 0;
        while (2 * parent + 1 < size) {
            int child = 2 * parent + 1;
            if (child + 1 < size
                    && isBefore(arrivals[child + 1], numbers[child + 1], arrivals[child], numbers[child])) {
                child++;
            }
            if (!isBefore(arrivals[child], numbers[child], arrival, number)) {
                break;
            }
            put(parent, arrivals[child], numbers[child]);
            parent = child;
        }
        put(parent, arrival, number);
    }

    private void put(int index, long arrival, long number) {
        arrivals[index] = arrival;
        numbers[index] = number;
    }

    private void resize(int capacity) {
        arrivals = Arrays.copyOf(arrivals, capacity);
        numbers = Arrays.copyOf(numbers, capacity);
    }
}
