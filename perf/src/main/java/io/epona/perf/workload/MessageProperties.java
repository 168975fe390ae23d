package io.epona.perf.workload;

import java.util.stream.IntStream;

/**
 * The application properties of a workload's messages: alternately a short string and a long. Each value differs from
 * that of the previous message. Immutable.
 */
public final class MessageProperties {
    private static final int TEXT_COUNT = 64;

    private final String[] names;
    private final String[] texts =
            IntStream.range(0, TEXT_COUNT).mapToObj(each -> "value-" + each).toArray(String[]::new);

    /** The properties of a workload. */
    public MessageProperties(BenchmarkWorkload workload) {
        names = IntStream.range(0, workload.messageSettings().properties())
                .mapToObj(index -> "field" + index)
                .toArray(String[]::new);
    }

    /** The number of properties of each message. */
    public int count() {
        return names.length;
    }

    /** The name of the property with this index. */
    public String name(int index) {
        return names[index];
    }

    /** Whether the property's value is {@link #text}, and not {@link #number}. */
    public boolean isText(int index) {
        return index % 2 == 0;
    }

    /** The value of a string property. */
    public String text(int index, long sequence) {
        return texts[(int) (number(index, sequence) % TEXT_COUNT)];
    }

    /** The value of a long property. */
    public long number(int index, long sequence) {
        return sequence + index;
    }
}
