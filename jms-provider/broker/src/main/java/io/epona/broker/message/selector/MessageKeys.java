package io.epona.broker.message.selector;

import java.util.List;
import org.agrona.DirectBuffer;

/**
 * The {@linkplain IndexedFieldHashes hashes} of some fields of one message, which are decoded in a single pass.
 * Reusable.
 */
public final class MessageKeys {
    private final SelectorFieldReader reader;
    private final SelectorValue value = new SelectorValue();
    private final int[] fieldNumbers;
    private final long[] seeds;
    private final int[] keys;
    private int count;

    /** @param fields the names of header fields and properties */
    public MessageKeys(List<String> fields) {
        List<String> properties = fields.stream()
                .filter(field -> SelectorHeaderField.named(field) == null)
                .toList();
        reader = new SelectorFieldReader(properties);
        fieldNumbers =
                fields.stream().mapToInt(field -> numberOf(field, properties)).toArray();
        seeds = fields.stream().mapToLong(IndexedFieldHashes::seed).toArray();
        keys = new int[fields.size()];
    }

    private static int numberOf(String field, List<String> properties) {
        SelectorHeaderField header = SelectorHeaderField.named(field);
        return header == null ? SelectorHeaderField.count() + properties.indexOf(field) : header.ordinal();
    }

    /**
     * Reads an encoded message. An absent field has no key.
     *
     * @return false if the message is malformed. It may still match a selector that reads fewer of its fields
     */
    public boolean read(DirectBuffer buffer, int offset, int length) {
        count = 0;
        try {
            reader.wrap(buffer, offset, length);
            for (int i = 0; i < fieldNumbers.length; i++) {
                reader.load(fieldNumbers[i], value);
                if (!value.isNull()) {
                    keys[count++] = IndexedFieldHashes.of(seeds[i], value);
                }
            }
            return true;
        } catch (IndexOutOfBoundsException _) {
            return false;
        }
    }

    public int count() {
        return count;
    }

    public int get(int index) {
        return keys[index];
    }
}
