package io.epona.broker.destination.backlog;

import java.util.Arrays;

/** A binary heap of message numbers, the earliest arrival on top; of equal arrivals, the lowest number. */
final class OldestMessageHeap {
    private static final int INITIAL_CAPACITY = 4;

    private long[] arrivalsUs = new long[INITIAL_CAPACITY];
    private long[] numbers = new long[INITIAL_CAPACITY];
    private int size;

    /** Whether the first message arrived before the second. */
    static boolean isBefore(long arrivalUs, long number, long otherArrivalUs, long otherNumber) {
        return arrivalUs < otherArrivalUs || arrivalUs == otherArrivalUs && number < otherNumber;
    }

    int size() {
        return size;
    }

    long firstArrivalUs() {
        return arrivalsUs[0];
    }

    long firstNumber() {
        return numbers[0];
    }

    void add(long arrivalUs, long number) {
        if (size == numbers.length) {
            resize(2 * size);
        }
        int child = size++;
        while (child > 0) {
            int parent = (child - 1) / 2;
            if (!isBefore(arrivalUs, number, arrivalsUs[parent], numbers[parent])) {
                break;
            }
            put(child, arrivalsUs[parent], numbers[parent]);
            child = parent;
        }
        put(child, arrivalUs, number);
    }

    void removeFirst() {
        size--;
        long arrivalUs = arrivalsUs[size];
        long number = numbers[size];
        int parent = 0;
        while (2 * parent + 1 < size) {
            int child = 2 * parent + 1;
            if (child + 1 < size
                    && isBefore(arrivalsUs[child + 1], numbers[child + 1], arrivalsUs[child], numbers[child])) {
                child++;
            }
            if (!isBefore(arrivalsUs[child], numbers[child], arrivalUs, number)) {
                break;
            }
            put(parent, arrivalsUs[child], numbers[child]);
            parent = child;
        }
        put(parent, arrivalUs, number);
    }

    private void put(int index, long arrivalUs, long number) {
        arrivalsUs[index] = arrivalUs;
        numbers[index] = number;
    }

    private void resize(int capacity) {
        arrivalsUs = Arrays.copyOf(arrivalsUs, capacity);
        numbers = Arrays.copyOf(numbers, capacity);
    }
}
